# Three brokers as one cluster on one machine, without TLS or logins. In the root of the tree:
#   docker compose -f docker/compose.yaml up --wait
#   docker compose -f docker/compose.yaml exec broker-1 tributary cluster health
# Programs on this machine connect to 127.0.0.1:19192, and other containers to broker-1:9092. `down` keeps the data; `down -v` deletes it.
# The console at http://127.0.0.1:19144/ needs a login: export ADMIN_OPERATORS=NAME:PASSWORD before `up`.
# The first `up` compiles the image. After `make programs` on Debian 12, the variable PROGRAMS=build/release/bin saves that time.
name: tributary

x-broker: &broker
  build:
    context: ..
    dockerfile: docker/Dockerfile
    args: {PROGRAMS: '${PROGRAMS:-}'}
  command: [--config, /etc/tributary/cluster.yaml]
  configs: [{source: cluster, target: /etc/tributary/cluster.yaml}]
  healthcheck:
    test: [CMD, curl, --silent, --fail-with-body, 'http://127.0.0.1:9644/servingz']
    interval: 2s
    start_period: 5m
  restart: unless-stopped
  stop_grace_period: 330s

services:
  broker-1:
    <<: *broker
    environment: {NODE: '1', ADMIN_OPERATORS: '${ADMIN_OPERATORS:-}'}
    ports: ['127.0.0.1:19192:9095', '127.0.0.1:19144:9644']
    volumes: ['broker-1:/var/lib/tributary']
  broker-2:
    <<: *broker
    environment: {NODE: '2', ADMIN_OPERATORS: '${ADMIN_OPERATORS:-}'}
    ports: ['127.0.0.1:19292:9095', '127.0.0.1:19244:9644']
    volumes: ['broker-2:/var/lib/tributary']
  broker-3:
    <<: *broker
    environment: {NODE: '3', ADMIN_OPERATORS: '${ADMIN_OPERATORS:-}'}
    ports: ['127.0.0.1:19392:9095', '127.0.0.1:19344:9644']
    volumes: ['broker-3:/var/lib/tributary']

volumes: {broker-1: {}, broker-2: {}, broker-3: {}}

configs:
  cluster:
    # $$ leaves a variable to the broker.
    content: |
      node.id: $${NODE}
      process.roles: broker,controller
      controller.listener.names: CONTROLLER
      controller.quorum.bootstrap.servers: [broker-1:9093, broker-2:9093, broker-3:9093]
      listeners:
        - {name: CLIENTS, port: 9092}
        - {name: CONTROLLER, port: 9093}
        - {name: OUTSIDE, port: 9095}
      advertised.listeners:
        - {name: CLIENTS, host: 'broker-$${NODE}', port: 9092}
        - {name: CONTROLLER, host: 'broker-$${NODE}', port: 9093}
        - {name: OUTSIDE, host: 127.0.0.1, port: '19$${NODE}92'}
      inter.broker.listener.name: CLIENTS
      admin: {listen: '0.0.0.0:9644', anonymous.role: view, users.operate: '$${ADMIN_OPERATORS:-}'}
      broker.rack: rack-$${NODE}
      default.replication.factor: 3
      min.insync.replicas: 2
      log.dirs: /var/lib/tributary/data/logs
