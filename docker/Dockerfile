# tributaryd and tributary on Debian 12. In the root of the tree:
#   docker build -f docker/Dockerfile -t tributary:0.3.0 .
#   docker run -p 9092:9092 -p 9644:9644 -v tributary:/var/lib/tributary tributary:0.3.0
# The build runs `make optimized`. If you have done that on Debian 12, --build-arg PROGRAMS=build/optimized saves the time.
# PROGRAMS=build/release/bin takes the programs of `make run`, which are not hardened and only partly optimized.
# If the programs' compiler has its own C++ library, the image gets that too.
# Mesos pulls only Docker's format: use `buildah bud --format docker`, or add --provenance=false --output type=image,oci-mediatypes=false.
# Clients on other machines need its address: add -e HOST=ADDRESS. The console and metrics on port 9644 need a login: add
# --env-file FILE, with ADMIN_VIEWERS=NAME:PASSWORD and ADMIN_OPERATORS=NAME:PASSWORD in it.
# It also takes the KAFKA_* variables of Kafka's images; see docs/start/kafka-image.md.
FROM debian:bookworm-slim AS programs
RUN apt-get update && apt-get install -y --no-install-recommends binutils
ARG PROGRAMS=""
WORKDIR /source
COPY .ci/install .ci/
COPY cmake/find-compiler cmake/
RUN [ -n "$PROGRAMS" ] || .ci/install llvm
COPY . .
RUN if [ -z "$PROGRAMS" ]; then rm -rf build && make optimized; fi \
 && cd "${PROGRAMS:-build/optimized}" && install -D --strip -t /programs tributaryd tributary \
 && mkdir /libraries && for own in lib/tributary ../lib/tributary; do [ ! -d $own ] || install --strip -t /libraries $own/* || exit; done

FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends ca-certificates curl tzdata libcctz2 libcurl4 libfmt9 libgssapi-krb5-2 libisal2 liblz4-1 \
      libprometheus-cpp-core1.0 libpugixml1v5 librdkafka1 libre2-9 librocksdb7.8 libsimdjson14 libsnappy1v5 libspdlog1.10 libssl3 \
      libyaml-cpp0.7 libzstd1 zlib1g jq \
 && rm -rf /var/lib/apt/lists/* \
 && groupadd --system --gid 900 tributary && useradd --system --uid 900 --gid 900 tributary
# A new volume gets the mode of its folder in the image. Any user may write there; what the broker creates is closed to others.
RUN install -d -m 1777 /var/lib/tributary /var/lib/tributary/data /var/lib/kafka /var/lib/kafka/data \
      /bitnami /bitnami/kafka /bitnami/kafka/data /data /kafka /opt/kafka/data \
      /tmp/kafka-logs /tmp/kraft-combined-logs /tmp/kraft-broker-logs /tmp/kraft-controller-logs
# The start scripts of Kafka's images, which Compose files and Testcontainers run or edit. They expect sh to be bash.
RUN for script in /etc/kafka/docker/run /etc/kafka/docker/launch /etc/confluent/docker/run /etc/confluent/docker/launch \
      /opt/bitnami/scripts/kafka/entrypoint.sh /opt/bitnami/scripts/kafka/run.sh /entrypoint.sh /run.sh; do \
      mkdir -p "$(dirname "$script")" && ln -s /usr/local/bin/tributary-entrypoint "$script" || exit; \
    done \
 && for script in bash-config configure ensure formatted; do echo '#!/bin/bash' > "/etc/confluent/docker/$script"; done \
 && chown -R 900:0 /etc/confluent/docker && chmod -R 775 /etc/confluent/docker \
 && ln -s kafka-storage /usr/local/bin/kafka-storage.sh && ln -s /bin/bash /usr/local/bin/sh
COPY docker/entrypoint /usr/local/bin/tributary-entrypoint
COPY docker/kafka-storage /usr/local/bin/
COPY --from=programs /programs/ /usr/local/bin/
COPY --from=programs /libraries/ /usr/local/lib/tributary/
COPY config/one-node.yaml config/dcos.yaml config/closed.yaml /etc/tributary/
COPY packaging/debian/copyright /usr/share/doc/tributary/
# A number, so that Kubernetes can tell that it is not root.
USER 900:900
# With TRIBUTARY_IN_IMAGE, the daemon listens on all addresses by default, and looks for the volume that is meant for its data.
ENV HOST=localhost TRIBUTARY_IN_IMAGE=yes
VOLUME /var/lib/tributary
EXPOSE 9092 9644
ENTRYPOINT ["tributary-entrypoint"]
CMD ["/etc/kafka/docker/run"]
