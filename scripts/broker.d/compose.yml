# What scripts/broker adds to docker-compose.yml.
services:
  rabbitmq:
    ports:
      - "127.0.0.1:${RABBITMQ_ERLANG_PORT}:25672" # for erl_call, which needs the node's cookie
    environment:
      # Makes the node the container's first process, which receives the signals of `pause` and `resume`.
      RUNNING_UNDER_SYSTEMD: "true"
      RABBITMQ_LOG: notice # or the log would have four lines for each connection
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: +stbt u ${BROKER_ERL_ARGS:-}
      RABBITMQ_CTL_ERL_ARGS: +S 1 +sbwt none +sbwtdcpu none +sbwtdio none
    # Each check costs about a second of CPU time, and scripts/broker waits for the port itself.
    healthcheck:
      interval: 24h # compose 1 cannot disable a check of another file
