# Looks for known vulnerabilities every week, in the lock file and in an image on the newest base. A release takes that base, too.
name: vulnerabilities

on:
  schedule:
    - cron: '17 5 * * 1'
  workflow_dispatch:

permissions: {}

env:
  # renovate: datasource=go depName=github.com/google/osv-scanner/v2
  OSV_SCANNER_VERSION: v2.6.0
  # The scanner may need a newer Go than the runner has.
  GOTOOLCHAIN: auto

# An explicit shell turns on pipefail.
defaults:
  run:
    shell: bash

jobs:
  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Lock file
        run: go run "github.com/google/osv-scanner/v2/cmd/osv-scanner@$OSV_SCANNER_VERSION" scan source --lockfile package-lock.json
      - name: Image on the newest base
        if: ${{ !cancelled() }}
        run: |
          docker build --pull --tag audit-policy-operator:scan .
          go run "github.com/google/osv-scanner/v2/cmd/osv-scanner@$OSV_SCANNER_VERSION" scan image audit-policy-operator:scan
