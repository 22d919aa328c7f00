# A tag v1.2.3 publishes image, chart and CLI of version 1.2.3. Everything is signed without keys, by the identity of this workflow;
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
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .nvmrc
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: '1.26'
          cache-dependency-path: test/**/go.sum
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

  image:
    needs: check
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write # pushes the image
      id-token: write # signs it as this workflow
      attestations: write
      artifact-metadata: write # records where the attested artifact is
    outputs:
      digest: ${{ steps.build.outputs.digest }}
    env:
      IMAGE: ${{ needs.check.outputs.image }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: docker/setup-buildx-action@37fe631027851001ddb9b187196cc803df7f5f0e # v4.3.0
      - uses: docker/login-action@4907a6ddec9925e35a0a9e82d7399ccc52663121 # v4.1.0
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ secrets.GITHUB_TOKEN }}
      - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2
      - name: Pin the base images as they are now
        id: bases
        run: |
          tag() { sed -n "s/^ARG $1_TAG=//p" Dockerfile; }
          digest() { docker buildx imagetools inspect "$1" --format '{{json .Manifest}}' | jq -er .digest; }
          base=$(sed -n 's/^FROM \(gcr.io[^:]*\):.*/\1/p' Dockerfile)
          node_digest=$(digest "docker.io/library/node:$(tag NODE)")
          base_digest=$(digest "$base:$(tag BASE)")
          {
            echo "node=$node_digest"
            echo "base=$base_digest"
          } >> "$GITHUB_OUTPUT"
      - name: Build and push
        id: build
        uses: docker/build-push-action@53b7df96c91f9c12dcc8a07bcb9ccacbed38856a # v7.3.0
        with:
          context: .
          platforms: linux/amd64,linux/arm64
          push: true
          sbom: true
          provenance: mode=max
          tags: ${{ env.IMAGE }}:${{ needs.check.outputs.version }}
          build-args: |
            NODE_DIGEST=${{ steps.bases.outputs.node }}
            BASE_DIGEST=${{ steps.bases.outputs.base }}
            VERSION=${{ needs.check.outputs.version }}
            REVISION=${{ github.sha }}
          annotations: |
            index:org.opencontainers.image.source=${{ github.server_url }}/${{ github.repository }}
      - name: Provenance
        uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-name: ${{ env.IMAGE }}
          subject-digest: ${{ steps.build.outputs.digest }}
          push-to-registry: true
      - name: Sign
        env:
          DIGEST: ${{ steps.build.outputs.digest }}
        run: cosign sign --yes --recursive "$IMAGE@$DIGEST"

  chart:
    needs: [check, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      packages: write # pushes the chart
      id-token: write # signs it as this workflow
      attestations: write
      artifact-metadata: write # records where the attested artifact is
    env:
      CHARTS: ${{ needs.check.outputs.charts }}
      IMAGE: ${{ needs.check.outputs.image }}
      DIGEST: ${{ needs.image.outputs.digest }}
      VERSION: ${{ needs.check.outputs.version }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: docker/login-action@4907a6ddec9925e35a0a9e82d7399ccc52663121 # v4.1.0
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ secrets.GITHUB_TOKEN }}
      - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2
      - name: The chart names the image by digest
        run: yq -i '.image.repository = strenv(IMAGE) | .image.digest = strenv(DIGEST)' charts/audit-policy-operator/values.yaml
      - name: Package and push
        id: push
        run: |
          helm lint --strict charts/audit-policy-operator
          helm package charts/audit-policy-operator
          helm push "audit-policy-operator-$VERSION.tgz" "oci://$CHARTS" 2>&1 | tee push.log
          digest=$(sed -n 's/^Digest: \(sha256:[0-9a-f]\{64\}\)$/\1/p' push.log)
          test -n "$digest"
          echo "digest=$digest" >> "$GITHUB_OUTPUT"
      - name: Provenance
        uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-name: ${{ env.CHARTS }}/audit-policy-operator
          subject-digest: ${{ steps.push.outputs.digest }}
          push-to-registry: true
      - name: Sign
        env:
          CHART_DIGEST: ${{ steps.push.outputs.digest }}
        run: cosign sign --yes "$CHARTS/audit-policy-operator@$CHART_DIGEST"

  # Each platform makes its own program, which needs no Node.js, and tries it. macOS signs it there.
  executable:
    needs: check
    strategy:
      matrix:
        include:
          - { runner: ubuntu-24.04, platform: linux-amd64 }
          - { runner: ubuntu-24.04-arm, platform: linux-arm64 }
          - { runner: macos-15-intel, platform: darwin-amd64 }
          - { runner: macos-15, platform: darwin-arm64 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    permissions:
      contents: read
    env:
      ARCHIVE: audit-policy-operator-${{ needs.check.outputs.version }}-${{ matrix.platform }}.tar.gz
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .nvmrc
      - name: Make the program, and run it without Node.js
        run: |
          npm ci --ignore-scripts --no-progress
          node build.mjs
          mkdir out
          tools/release/executable.sh out/audit-policy-operator
          env -i out/audit-policy-operator validate examples/recording
          cp LICENSE dist/THIRD_PARTY_LICENSES.txt out
          cp "$(dirname "$(node --print process.execPath)")/../LICENSE" out/NODE_LICENSE
          tar -czf "$ARCHIVE" -C out .
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: ${{ matrix.platform }}
          path: ${{ env.ARCHIVE }}

  cli:
    needs: [check, image, chart, executable]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write # makes the release and its files
      id-token: write # signs them as this workflow
      attestations: write
    env:
      VERSION: ${{ needs.check.outputs.version }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .nvmrc
      - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2
      - name: Bundle, the same bytes from the same commit
        run: |
          npm ci --ignore-scripts --no-progress
          node build.mjs
          mkdir out
          tar --sort=name --mtime="@$(git log -1 --format=%ct)" --owner=0 --group=0 --numeric-owner \
            -c bin dist/audit-policy-operator.mjs dist/THIRD_PARTY_LICENSES.txt LICENSE | gzip -n > "out/audit-policy-operator-$VERSION.tar.gz"
          node tools/build-page.mjs out
          mv out/page.html "out/audit-policy-page-$VERSION.html"
          node tools/release/sbom.ts "$VERSION" dist/THIRD_PARTY_LICENSES.txt > "out/audit-policy-operator-$VERSION.spdx.json"
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          path: out
          merge-multiple: true
      - name: krew manifest
        env:
          RELEASES: ${{ github.server_url }}/${{ github.repository }}/releases
        run: |
          node tools/release/krew.ts "$VERSION" "$RELEASES" "out/audit-policy-operator-$VERSION"-*-*.tar.gz > out/audit-policy.yaml
          (cd out && sha256sum -- * > SHA256SUMS)
      - name: Provenance
        uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-path: out/*
      - name: Sign
        run: cosign sign-blob --yes --bundle out/SHA256SUMS.sigstore.json out/SHA256SUMS
      - name: Release
        env:
          GH_TOKEN: ${{ secrets.GITHUB_TOKEN }}
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --title "$GITHUB_REF_NAME" --notes-file CHANGELOG.md out/*
