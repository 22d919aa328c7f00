name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions: {}

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

# An explicit shell turns on pipefail.
defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        stage: [lint, core, rest, disturbances, gitops]
    env:
      STAGE: ${{ matrix.stage }}
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the upgrade tests build the last release
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .nvmrc
      # Builds the real kube-apiserver, etcd and helm that the tests run against.
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: '1.27'
          cache: false # all jobs would share one key, and the quickest compiles nothing
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: |
            ~/.cache/audit-policy-operator
            ~/go/pkg/mod
          key: tools-${{ matrix.stage }}-${{ hashFiles('test/**/go.sum', 'test/**/*.lock', 'test/fixtures/released/last-release.json') }}
      - if: matrix.stage != 'gitops'
        run: .ci/run "$STAGE"
      - if: matrix.stage == 'gitops'
        run: |
          npm ci --no-progress
          node test/long/gitops.ts --scenario gitops gitops-kcm

  macos:
    runs-on: macos-15
    timeout-minutes: 15
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .nvmrc
      - name: Install, and run the program
        run: |
          npm ci --no-progress
          tools/run.sh validate examples/policies/k0rdent-minimal.yaml

  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Build, and run as a Pod would
        run: |
          docker build --tag audit-policy-operator:ci .
          docker run --rm --read-only --network none --cap-drop ALL --security-opt no-new-privileges audit-policy-operator:ci --version
      - name: Try it on kind, by the commands of CONTRIBUTING.md
        run: tools/run-guide.sh CONTRIBUTING.md 'Try it on kind'

  # Publishes the page that checks a policy in the browser. tools/release/README.md lists the repository setting that this needs.
  page:
    needs: [test, image]
    if: github.event_name == 'push' && github.ref == 'refs/heads/main'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
      pages: write # publishes the page
      id-token: write # proves to Pages that this workflow made it
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .nvmrc
      - name: Build
        run: |
          npm ci --ignore-scripts --no-progress
          node tools/build-page.mjs site
          mv site/page.html site/index.html
      - uses: actions/upload-pages-artifact@184611a949513b20f61dfa428290541c8711cfdf # v5.0.1
        with:
          path: site
      - id: deploy
        uses: actions/deploy-pages@368f82528645a54fb793d4d04e342629a3f51346 # v5.0.1
