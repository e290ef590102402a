# SPDX-License-Identifier: MIT
# The static rmq and its links, for a user who is nobody: a step of CI, a Job of Kubernetes, a worker's base.
#
#	docker build -t rmq-tools .
#	docker run --rm -v rmq-state:/state -e AMQP_URL=amqp://guest:guest@broker rmq-tools send -q orders hello
#
# Backups go into the volume /state. Name it as above, because --rm deletes a volume that has no name.
# Any other image can take the file: COPY --from=rmq-tools /usr/bin/rmq /usr/local/bin/
# If the mirror lacks curl's source package, rmq is linked dynamically instead, and works only in this image.
# The base can come from a registry of your own: --build-arg BASE=registry.example/debian:13
# So can the image MICROMAMBA, whose program installs a newer compiler and CMake than Debian has.
ARG BASE=debian:trixie-slim
ARG MICROMAMBA=mambaorg/micromamba:2

FROM ${MICROMAMBA} AS micromamba

FROM ${BASE} AS build
COPY --from=micromamba /bin/micromamba /usr/local/bin/
COPY . /src
RUN /src/packaging/build-image /out

FROM ${BASE}
LABEL org.opencontainers.image.title="rmq-tools" \
	org.opencontainers.image.description="RabbitMQ from the shell, with confirms and acknowledgements" \
	org.opencontainers.image.licenses="MIT"
COPY --from=build /out /usr
RUN if [ -d /usr/lib/rmq-tools ]; then libraries='libssl3 libcurl4'; fi && \
	apt-get update && apt-get install -y --no-install-recommends ca-certificates $libraries && \
	rm -rf /var/lib/apt/lists/* /var/cache/apt/*
RUN rmq unpack /usr && install -d -m 1777 /state
ENV XDG_STATE_HOME=/state
VOLUME /state
USER 65534:65534
CMD ["rmq"]
