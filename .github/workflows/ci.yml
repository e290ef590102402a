# SPDX-License-Identifier: MIT
# The tests, on Debian with the RabbitMQ that it has, and on Ubuntu beside images of RabbitMQ; a few on macOS.
# The dev preset runs all tests on each broker, and the other presets run the wide tier and the slow unit tests.
#
# What others made is named by its hash: an action by the commit of its tag, an image by the digest that
# `docker buildx imagetools inspect NAME:TAG` prints.
name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  debian:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: ${{ matrix.image }}
      options: --cap-add SYS_PTRACE # some tests trace the programs, which are not dumpable
    strategy:
      fail-fast: false
      matrix:
        image:
          - debian:12.15-slim@sha256:734a72b3d6142a71993b4bc580ca01d8ca687f77a2c422d96a961d3376b179bc
          - debian:13.8-slim@sha256:8aa5a7bf5a1955bddbe7d74fcdd0b91ab30e74362a8b73af672b0481b35b44a0
        preset: [dev, release, clang]
        include:
          - tier: --wide
          - preset: dev
            tier: --all
    env:
      HOME: /root # GitHub's belongs to somebody else
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      - run: scripts/github-toolchain
      - run: scripts/test ${{ matrix.tier }} --preset ${{ matrix.preset }}
      - run: scripts/test -L unit -L slow --preset ${{ matrix.preset }}
        if: matrix.tier == '--wide'

  lint:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    container: debian:12.15-slim@sha256:734a72b3d6142a71993b4bc580ca01d8ca687f77a2c422d96a961d3376b179bc
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      - run: scripts/github-toolchain gcc cmake
      - run: scripts/lint

  rabbitmq:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        tag:
          - 3.13.7-management@sha256:e582c0bc7766f3342496d8485efb5a1df782b5ce3886ad017e2eaae442311f69
          - 4.0.9-management@sha256:c405df63e4fb4fb5e2dfa2177dc367914f5f288b3b6b9ed959cfcc69908742c5
          - 4.3.8-management@sha256:f86495bb946ec52c4fa1a115ac88c31c9b999b453f3da3835f6efa25f3578a02
    env:
      BROKER_BACKEND: docker
      RABBITMQ_TAG: ${{ matrix.tag }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # for the comparison with the previous release
      - run: scripts/github-namespaces
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      - run: scripts/github-toolchain
      - run: scripts/test --all

  # The default of docker-compose.yml. Like there, the tag has no digest, so it follows patch releases.
  default-rabbitmq:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      BROKER_BACKEND: docker
      RABBITMQ_TAG: 4.4-management
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # for the comparison with the previous release
      - run: scripts/github-namespaces
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      - run: scripts/github-toolchain
      - run: scripts/test --all

  macos:
    runs-on: macos-15
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: scripts/smoke --homebrew

  action:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    services:
      rabbitmq:
        image: rabbitmq:4.3.8-management@sha256:f86495bb946ec52c4fa1a115ac88c31c9b999b453f3da3835f6efa25f3578a02
        ports: ["5672:5672"]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./
