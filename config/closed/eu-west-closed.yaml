# Closes the cluster eu-west: TLS and SCRAM on all listeners, access rules, and HTTPS on the admin port. Give it as a second
# --config after eu-west.yaml. `tributary platform render` wrote it; docs/deploy/platform.md explains the variables.
listener.security.protocol.map: CLIENTS:SASL_SSL,INTERNAL:SASL_SSL,CONTROLLER:SASL_SSL
ssl.keystore.location: ${TLS_KEYSTORE}
ssl.truststore.location: ${TLS_TRUSTSTORE}
admin.ssl.keystore.location: ${TLS_KEYSTORE}
admin.users.view: monitor:${MONITOR_PASSWORD} ${ADMIN_VIEWERS:-}
admin.users.operate: admin:${ADMIN_PASSWORD} ${ADMIN_OPERATORS:-}

# The brokers log in as `node`, or as `node2` after a change of their password. Operators log in as `admin`.
authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users: User:node;User:node2;User:admin
sasl.enabled.mechanisms: SCRAM-SHA-512
sasl.mechanism.inter.broker.protocol: SCRAM-SHA-512
sasl.mechanism.controller.protocol: SCRAM-SHA-512
sasl.scram.initial.users: node="${NODE_PASSWORD}" admin="${ADMIN_PASSWORD}"
listener.name.clients.scram-sha-512.sasl.jaas.config: >-
  org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="${NODE_PASSWORD}";
listener.name.internal.scram-sha-512.sasl.jaas.config: >-
  org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="${NODE_PASSWORD}";
listener.name.controller.scram-sha-512.sasl.jaas.config: >-
  org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="${NODE_PASSWORD}";

users:
  bidder: {password: '${BIDDER_PASSWORD}'}
  link-to-central: {password: '${LINK_TO_CENTRAL_PASSWORD}'}

acls:
  - {principal: User:bidder, operations: [write], topic: [bids, orders, payments]}
  - {principal: User:link-to-central, operations: [describe_configs], cluster: true}
  - {principal: User:link-to-central, operations: [describe, describe_configs], group: billing-, pattern: prefixed}
  - {principal: User:link-to-central, operations: [read, describe_configs], topic: bids}
  - {principal: User:link-to-central, operations: [read, describe_configs], topic: orders}
  - {principal: User:link-to-central, operations: [read, describe_configs], topic: payments}

quotas:
  - {user: bidder, producer_byte_rate: 50MiB}

# The logins of the links. Each is sent only to its hosts.
tributary.credentials:
  central:
    hosts:
      - broker-1.central.example
      - broker-2.central.example
      - broker-3.central.example
      - '*.marathon.mesos'
      - stream-central.marathon.l4lb.thisdcos.directory
      - '*.default.svc.cluster.local'
      - '*.stream.svc.cluster.local'
    security.protocol: SASL_SSL
    ssl.truststore.location: '${TLS_TRUSTSTORE}'
    sasl.mechanism: SCRAM-SHA-512
    sasl.username: link-to-eu-west
    sasl.password: '${LINK_FROM_CENTRAL_PASSWORD}'
