# SPDX-License-Identifier: MIT
# A stand-in for the official management image, with its user, paths and defaults. See .ci/engine.
ARG BASE
FROM $BASE
ENV PATH=/usr/lib/rabbitmq/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/var/lib/rabbitmq LANG=C.UTF-8 RUNNING_UNDER_SYSTEMD=true
WORKDIR /etc/rabbitmq/conf.d
RUN printf '%s\n' 'loopback_users.guest = false' 'log.console = true' >10-defaults.conf && \
    echo '[rabbitmq_management].' >../enabled_plugins && \
    find /var/lib/rabbitmq -mindepth 1 -delete && chown -R rabbitmq: /etc/rabbitmq /var/lib/rabbitmq
# Since 4.3 the official build refuses transient queues that are not exclusive, and Debian's permits them.
RUN if dpkg --compare-versions "$(dpkg-query -W rabbitmq-server | cut -f 2)" ge 4.3; then \
    echo 'deprecated_features.permit.transient_nonexcl_queues = false' >>10-defaults.conf; fi
# Only Debian links erl_call into the PATH.
RUN rm /usr/bin/erl_call
WORKDIR /
VOLUME /var/lib/rabbitmq
CMD ["setpriv", "--reuid=rabbitmq", "--regid=rabbitmq", "--init-groups", "rabbitmq-server"]
