# tributaryd and tributary on Debian 12. In the root of the tree:
#   docker build -f docker/Dockerfile -t tributary:0.3.0 .
#   docker run -p 9092:9092 -p 9644:9644 -v tributary:/var/lib/tributary tributary:0.3.0
# The build runs `make optimized`. If you have done that on Debian 12, --build-arg PROGRAMS=build/optimized saves the time.
# PROGRAMS=build/release/bin takes the programs of `make run`, which are not hardened and only partly optimized.
# Mesos pulls only Docker's format: use `buildah bud --format docker`, or add --provenance=false --output type=image,oci-mediatypes=false.
# Clients on other machines need its address: add -e HOST=ADDRESS. The console and metrics on port 9644 need a login: add
# --env-file FILE, with ADMIN_VIEWERS=NAME:PASSWORD and ADMIN_OPERATORS=NAME:PASSWORD in it.
# It also takes the KAFKA_* variables of Kafka's images; see docs/start/kafka-image.md.
FROM debian:bookworm-slim AS programs
RUN apt-get update && apt-get install -y --no-install-recommends binutils
ARG PROGRAMS=""
WORKDIR /source
COPY .ci/install .ci/
RUN [ -n "$PROGRAMS" ] || .ci/install llvm
COPY . .
RUN if [ -z "$PROGRAMS" ]; then rm -rf build && make optimized; fi \
 && cd "${PROGRAMS:-build/optimized}" && install -D --strip -t /programs tributaryd tributary

FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends ca-certificates curl tzdata libcctz2 libcurl4 libfmt9 libgssapi-krb5-2 libisal2 liblz4-1 \
      libprometheus-cpp-core1.0 libpugixml1v5 librdkafka1 libre2-9 librocksdb7.8 libsimdjson14 libsnappy1v5 libspdlog1.10 libssl3 \
      libyaml-cpp0.7 libzstd1 zlib1g jq \
 && rm -rf /var/lib/apt/lists/* \
 && groupadd --system --gid 900 tributary && useradd --system --uid 900 --gid 900 tributary \
 && install -d -o tributary -g tributary /var/lib/tributary
# The folders and start scripts of Kafka's images, which Compose files and Testcontainers name. Any user may get a new volume there.
RUN install -d -m 1777 /var/lib/kafka /var/lib/kafka/data /bitnami /bitnami/kafka /tmp/kafka-logs /tmp/kraft-combined-logs \
 && for script in /etc/kafka/docker/run /etc/confluent/docker/run /etc/confluent/docker/launch /opt/bitnami/scripts/kafka/run.sh; do \
      mkdir -p "${script%/*}" && ln -s /usr/local/bin/tributary-entrypoint "$script" || exit; \
    done
COPY docker/entrypoint /usr/local/bin/tributary-entrypoint
COPY --from=programs /programs/ /usr/local/bin/
COPY config/one-node.yaml config/dcos.yaml config/closed.yaml /etc/tributary/
COPY packaging/debian/copyright /usr/share/doc/tributary/
# A number, so that Kubernetes can tell that it is not root.
USER 900:900
ENV HOST=localhost
VOLUME /var/lib/tributary
EXPOSE 9092 9644
ENTRYPOINT ["tributary-entrypoint"]
CMD ["/etc/kafka/docker/run"]
