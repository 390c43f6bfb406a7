# tributaryd and tributary on Debian 12, from a build on Debian 12. In the root of the tree, after `make build`:
#   docker build -f docker/Dockerfile -t tributary:0.2.0 .        (or buildah bud, with the same arguments)
#   docker run -p 9092:9092 -p 9644:9644 -v tributary:/var/lib/tributary tributary:0.2.0
# Clients on other machines need its address: add -e HOST=ADDRESS. Metrics and commands on port 9644 need a login: add
# --env-file FILE, with ADMIN_VIEWERS=NAME:PASSWORD and ADMIN_OPERATORS=NAME:PASSWORD in it.
FROM docker.io/library/debian:bookworm-slim AS stripped
RUN apt-get update && apt-get install -y --no-install-recommends binutils
COPY build/release/bin/tributaryd build/release/bin/tributary /stripped/
RUN strip /stripped/*

FROM docker.io/library/debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends ca-certificates tzdata libcctz2 libcurl4 libfmt9 libisal2 liblz4-1 libprometheus-cpp-core1.0 \
      libpugixml1v5 librdkafka1 libre2-9 librocksdb7.8 libsimdjson14 libsnappy1v5 libspdlog1.10 libssl3 libyaml-cpp0.7 libzstd1 zlib1g \
 && rm -rf /var/lib/apt/lists/* \
 && useradd --system --uid 900 tributary && install -d -o tributary /var/lib/tributary
COPY --from=stripped /stripped/ /usr/local/bin/
COPY config/one-node.yaml /etc/tributary/
USER tributary
ENV HOST=localhost
VOLUME /var/lib/tributary
EXPOSE 9092 9644
ENTRYPOINT ["tributaryd"]
CMD ["--config", "/etc/tributary/one-node.yaml"]
