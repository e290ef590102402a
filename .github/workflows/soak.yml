# SPDX-License-Identifier: MIT
# The searches that take too long for every change: weekly, and by hand before a release.
name: soak
on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: soak

jobs:
  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    env:
      BROKER_BACKEND: private # installs rabbitmq-server, which the cluster tests need
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # for the comparison with the previous release
      - run: scripts/test --soak
