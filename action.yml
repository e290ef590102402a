# SPDX-License-Identifier: MIT
name: Wait for RabbitMQ
description: Build rmq-tools, put the programs on the PATH of the steps that follow, and wait until the broker is ready
inputs:
  url:
    description: the broker's address; by default the job's AMQP_URL, or else amqp://guest:guest@localhost
  timeout:
    description: how long to wait, 90 or 2m for instance
    default: 2m
runs:
  using: composite
  steps:
    - run: '"$GITHUB_ACTION_PATH/scripts/action" "$TIMEOUT"'
      shell: bash
      env:
        RMQ_ACTION_URL: ${{ inputs.url }}
        TIMEOUT: ${{ inputs.timeout }}
