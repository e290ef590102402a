# SPDX-License-Identifier: MIT
# The programs and nothing else, for a user who is nobody: a step of CI, a Job of Kubernetes, a worker's base.
#
#	docker build -t rmq-tools .
#	docker run --rm -e AMQP_URL=amqp://guest:guest@broker rmq-tools send -q orders hello
#
# The base can come from a registry of your own: --build-arg BASE=registry.example/debian:13
ARG BASE=debian:trixie-slim

FROM ${BASE} AS build
RUN apt-get update && apt-get install -y --no-install-recommends \
	gcc libc6-dev cmake ninja-build pkg-config librabbitmq-dev libjansson-dev libbsd-dev libssl-dev \
	zlib1g-dev libcurl4-openssl-dev
COPY . /src
RUN cmake -S /src --preset release -B /build -DCMAKE_INSTALL_PREFIX=/usr \
	-DMANPAGES=OFF -DUNITS=OFF -DBUILD_TESTING=OFF && \
	cmake --build /build && DESTDIR=/out cmake --install /build --strip && rm -r /out/usr/share

FROM ${BASE}
LABEL org.opencontainers.image.title="rmq-tools" \
	org.opencontainers.image.description="RabbitMQ from the shell, with confirms and acknowledgements" \
	org.opencontainers.image.licenses="MIT"
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates libssl3 libcurl4 zlib1g && \
	rm -rf /var/lib/apt/lists/* /var/cache/apt/*
COPY --from=build /out /
USER 65534:65534
CMD ["rmq"]
