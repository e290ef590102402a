# SPDX-License-Identifier: MIT
name: Wait for RabbitMQ
description: Build rmq-tools, put the programs on later steps' PATH (expect hides Tcl's), and wait for the broker
inputs:
  url:
    description: >-
      the broker to wait for; by default the job's AMQP_URL, or else amqp://guest:guest@localhost.
      Later steps do not get this input, so set AMQP_URL for them
  timeout:
    description: how long to wait, 90 or 2m for instance
    default: 2m
runs:
  using: composite
  steps:
    - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
      if: runner.os == 'Linux' && env.MAMBA_EXE == '' # an earlier use of that action sets it
      with:
        init-shell: none
    - run: '"$GITHUB_ACTION_PATH/scripts/action" "$TIMEOUT"'
      shell: bash
      env:
        RMQ_ACTION_URL: ${{ inputs.url }}
        TIMEOUT: ${{ inputs.timeout }}
