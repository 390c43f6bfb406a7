# The Kafka Streams service of `make demo NAME=streams`, and Kafka Connect: docs/deploy/services.md. In the root of the tree:
#   docker/services/prepare build/services
#   docker build -f docker/services/Dockerfile -t tributary-services:0.3.0 build/services
FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends openjdk-17-jre-headless \
 && rm -rf /var/lib/apt/lists/* && mkdir /opt/plugins
COPY jars /opt/jars
COPY classes /opt/classes
USER 900:900
EXPOSE 8080
ENTRYPOINT ["java", "-XX:+ExitOnOutOfMemoryError", "-Dlog4j2.level=WARN", "-cp", "/opt/classes:/opt/jars/*", "Service"]
