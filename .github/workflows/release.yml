# A tag v1.2.3 publishes the image, charts and plugin of version 1.2.3. Everything is signed without keys, by the identity of this workflow;
# SECURITY.md says how to verify it.
name: release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+*']

permissions: {}

concurrency:
  group: release-${{ github.ref }}
  cancel-in-progress: false

defaults:
  run:
    shell: bash

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    outputs:
      version: ${{ steps.version.outputs.version }}
      image: ${{ steps.version.outputs.image }}
      charts: ${{ steps.version.outputs.charts }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the upgrade tests build the last release
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .nvmrc
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: '1.27'
          cache: false # a release must pass with empty caches
      - name: The tag is the version of program and chart
        id: version
        run: |
          version=$(jq -r .version package.json)
          test "$GITHUB_REF_NAME" = "v$version"
          test "$(yq .version charts/audit-policy-operator/Chart.yaml)" = "$version"
          test "$(yq .appVersion charts/audit-policy-operator/Chart.yaml)" = "$version"
          {
            echo "version=$version"
            echo "image=ghcr.io/${GITHUB_REPOSITORY,,}"
            echo "charts=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"
          } >> "$GITHUB_OUTPUT"
      - run: .ci/run

  long-tests:
    uses: ./.github/workflows/long-tests.yml
    permissions:
      contents: read

  # Each platform builds and tries its own executable. Node.js does not support single executables on Intel Macs.
  executable:
    needs: check
    strategy:
      matrix:
        include:
          - { runner: ubuntu-24.04, platform: linux-amd64 }
          - { runner: ubuntu-24.04-arm, platform: linux-arm64 }
          - { runner: macos-15, platform: darwin-arm64 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .nvmrc
      - run: npm ci --ignore-scripts --no-progress
      - run: OFFICIAL_NODE=$(command -v node) tools/release/build.sh "$RUNNER_TEMP/release" executable
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: executable-${{ matrix.platform }}
          path: ${{ runner.temp }}/release/files/*-${{ matrix.platform }}.tar.gz
          if-no-files-found: error

  build:
    needs: [check, executable]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
    env:
      IMAGE: ${{ needs.check.outputs.image }}
      RELEASES: ${{ github.server_url }}/${{ github.repository }}/releases
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .nvmrc
      - run: npm ci --ignore-scripts --no-progress
      - uses: docker/setup-buildx-action@f87e5991a6d7451dcb8d9637bfbc97413f497069 # v4.4.1
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          pattern: executable-*
          path: ${{ runner.temp }}/release/files
          merge-multiple: true
      - run: OFFICIAL_NODE=$(command -v node) tools/release/build.sh "$RUNNER_TEMP/release" image packages charts index
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: release
          path: ${{ runner.temp }}/release
          if-no-files-found: error

  # The only job that can write. It builds nothing, and can be run again after a failure.
  publish:
    needs: [check, long-tests, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write # creates the release
      packages: write # pushes the image and the charts
      id-token: write # signs them, and authenticates to npm, as this workflow
      attestations: write
    env:
      CHARTS: ${{ needs.check.outputs.charts }}
      IMAGE: ${{ needs.check.outputs.image }}
      VERSION: ${{ needs.check.outputs.version }}
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: release
      - uses: docker/login-action@8aa5831fb8d48d8f76594c7ddde61ae58019f550 # v4.8.0
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ secrets.GITHUB_TOKEN }}
      - uses: sigstore/cosign-installer@881c63bd87e38389154debd8331404ce7ca8a3ab # v4.1.4
      # Trusted publishing needs npm 11.5.1 or newer, which comes with Node.js 26.
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      # This comes first, because npm checks the trusted publisher only when it publishes.
      - name: Publish the npm package
        env:
          NPM_CONFIG_TAG: ${{ contains(env.VERSION, '-') && 'next' || 'latest' }}
        run: |
          package=./files/audit-policy-operator-$VERSION.tgz
          # npm accepts a version only once, so skip a package that was published by hand or by an earlier attempt.
          # While npm scans a new version, it hides that version, and this step fails.
          if [ "$(npm view "audit-policy-operator@$VERSION" dist.shasum)  -" != "$(sha1sum < "$package")" ]; then npm publish "$package"; fi
      - name: Attest the files
        uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        with:
          subject-path: |
            files/*
            charts/*
      - name: Sign the files
        run: cosign sign-blob --yes --bundle files/SHA256SUMS.sigstore.json files/SHA256SUMS
      - name: Push and sign the image
        id: image
        run: |
          pinned=$(cat image.txt)
          skopeo copy --all --preserve-digests oci-archive:image.tar "docker://$IMAGE:$VERSION"
          cosign sign --yes --recursive "$pinned"
          echo "digest=${pinned#*@}" >> "$GITHUB_OUTPUT"
      # The attestations stay on GitHub. In the registry, they would update the same referrers tag as cosign, which can lose a signature.
      - name: Attest the image
        uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        with:
          subject-name: ${{ env.IMAGE }}
          subject-digest: ${{ steps.image.outputs.digest }}
      - name: Push and sign the charts
        id: charts
        run: |
          for file in charts/*.tgz; do
            name=$(basename "$file" "-$VERSION.tgz")
            helm push "$file" "oci://$CHARTS" 2>&1 | tee push.log
            digest=$(grep -oP '^Digest: \Ksha256:[0-9a-f]{64}$' push.log)
            cosign sign --yes "$CHARTS/$name@$digest"
            echo "$name=$digest" >> "$GITHUB_OUTPUT"
          done
      - name: Attest the operator's chart
        uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        with:
          subject-name: ${{ env.CHARTS }}/audit-policy-operator
          subject-digest: ${{ steps.charts.outputs.audit-policy-operator }}
      - name: Publish the release
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          IS_PRERELEASE: ${{ contains(env.VERSION, '-') }}
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --title "$GITHUB_REF_NAME" --notes-file notes.md --prerelease="$IS_PRERELEASE" files/*
