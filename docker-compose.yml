# RabbitMQ for trying the tools and for the tests, reachable from this machine alone.
#
#   docker compose up -d --wait
#   docker compose down -v
#
# RABBITMQ_TAG chooses the image (with another version, `down -v` first: the data stays behind),
# RABBITMQ_PORT and RABBITMQ_MGMT_PORT the ports here. docker-compose.tls.yml adds a TLS listener.
# The images tagged "management" start the plugin that `queue list` and `exchange list` read.
# If you change either port, set AMQP_MANAGEMENT_URL as well as AMQP_URL.
services:
  rabbitmq:
    image: rabbitmq:${RABBITMQ_TAG:-4.4-management}
    # The node is named after the host, and its data after the node. With a dot in it, rabbitmqctl
    # would need long names.
    hostname: rabbitmq
    ports:
      - "127.0.0.1:${RABBITMQ_PORT:-5672}:5672"
      - "127.0.0.1:${RABBITMQ_MGMT_PORT:-15672}:15672"
    healthcheck:
      # The check runs as root. Before the broker has made its cookie, the check would make one that
      # the broker cannot read, and the broker would die of it.
      test:
        - CMD-SHELL
        - test -s /var/lib/rabbitmq/.erlang.cookie && rabbitmq-diagnostics -q check_port_connectivity
      interval: 5s
      timeout: 20s
      retries: 60
