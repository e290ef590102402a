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
      - run: scripts/github-namespaces
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      - run: scripts/github-toolchain
      - run: scripts/test --soak -E soak_fuzz

  # Ubuntu lacks clang-22, so the soak job cannot fuzz.
  fuzz:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container:
      image: debian:13.8-slim@sha256:8aa5a7bf5a1955bddbe7d74fcdd0b91ab30e74362a8b73af672b0481b35b44a0
      options: --cap-add SYS_PTRACE # for the search for leaks
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      - run: scripts/github-toolchain gcc cmake
      - run: scripts/fuzz 600

  full:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: debian:12.15-slim@sha256:734a72b3d6142a71993b4bc580ca01d8ca687f77a2c422d96a961d3376b179bc
      options: --privileged # for the namespaces of the fresh roots and of the private engine
      volumes: [/tmp] # the engine cannot keep its images on the container's own file system
    env:
      HOME: /root # GitHub's belongs to another user
      LANG: C.UTF-8
      GIT_CONFIG_COUNT: 1 # so does the workspace
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
    steps:
      # The image has no git, so the first checkout has only the files. .ci/root needs the history too.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      - run: scripts/github-toolchain gcc cmake
      - run: scripts/bootstrap git ca-certificates
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # for the comparison with the previous release
      - run: .ci/run --full

  units:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: debian:13.8-slim@sha256:8aa5a7bf5a1955bddbe7d74fcdd0b91ab30e74362a8b73af672b0481b35b44a0
      options: --privileged # for the namespaces and the cgroup of a booted system
    env:
      HOME: /root # GitHub's belongs to another user
      LANG: C.UTF-8
      GIT_CONFIG_COUNT: 1 # so does the workspace
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
    steps:
      # The image has no git, so the first checkout has only the files. .ci/root needs the commit too.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      - run: scripts/bootstrap git ca-certificates
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: packaging/check-units

  # Two of these cases need Debian's archive or root, so the soak job skips them. Debian 12 has the keys of Debian 11.
  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: debian:12.15-slim@sha256:734a72b3d6142a71993b4bc580ca01d8ca687f77a2c422d96a961d3376b179bc
      options: --privileged # for the namespaces of a fresh root
    env:
      HOME: /root # GitHub's belongs to another user
      LANG: C.UTF-8
      RMQ_REQUIRE_PACKAGES: 1
      GIT_CONFIG_COUNT: 1 # so does the workspace
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
    steps:
      # The image has no git, so the first checkout has only the files. .ci/root needs the commit too.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      - run: scripts/github-toolchain
      - run: scripts/bootstrap git ca-certificates
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: scripts/test --soak -R tools_packages

  # This image has no digest, because its purpose is the newest glibc and RabbitMQ.
  testing:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:testing-slim
      options: --cap-add SYS_PTRACE # some tests trace the programs, which are not dumpable
    env:
      HOME: /root # GitHub's belongs to another user
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      - run: scripts/github-toolchain cmake node
      - run: scripts/test --all
