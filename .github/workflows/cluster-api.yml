# Runs the cluster charts and the operator under the real Cluster API every week, and the model of histories. Both take too long for every commit.
name: cluster-api

on:
  schedule:
    - cron: '43 3 * * 2'
  workflow_dispatch:

permissions: {}

# An explicit shell turns on pipefail.
defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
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
          cache-dependency-path: test/cluster-api/go.sum
      # Ubuntu 24.04 restricts user namespaces, and the test needs one for its network namespace.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm ci --no-progress
      - run: npm run test:long -- --only cluster-api --no-skip
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: logs
          path: /tmp/audit-policy-cluster-api-*/*.log
  rollout-model:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .nvmrc
      - run: npm ci --no-progress
      - run: npm run test:long -- --only rollout-model --seed 1 --no-skip
