# Closes the cluster central: TLS and SCRAM on all listeners, access rules, and HTTPS on the admin port. Give it as a second
# --config after central.yaml. `tributary platform render` wrote it; docs/deploy/platform.md explains the variables.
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
  billing: {password: '${BILLING_PASSWORD}'}
  link-to-ap-northeast: {password: '${LINK_TO_AP_NORTHEAST_PASSWORD}'}
  link-to-ap-south: {password: '${LINK_TO_AP_SOUTH_PASSWORD}'}
  link-to-eu-central: {password: '${LINK_TO_EU_CENTRAL_PASSWORD}'}
  link-to-eu-west: {password: '${LINK_TO_EU_WEST_PASSWORD}'}
  link-to-sa-east: {password: '${LINK_TO_SA_EAST_PASSWORD}'}
  link-to-us-east: {password: '${LINK_TO_US_EAST_PASSWORD}'}
  link-to-us-west: {password: '${LINK_TO_US_WEST_PASSWORD}'}

acls:
  - {principal: User:billing, operations: [read], topic: '*'}
  - {principal: User:billing, operations: [read], group: billing-, pattern: prefixed}
  - {principal: User:link-to-ap-northeast, operations: [describe_configs], cluster: true}
  - {principal: User:link-to-ap-northeast, operations: [read, describe_configs], topic: ap-northeast.orders}
  - {principal: User:link-to-ap-northeast, operations: [read, describe_configs], topic: ap-northeast.payments}
  - {principal: User:link-to-ap-northeast, operations: [describe], group: billing-, pattern: prefixed}
  - {principal: User:link-to-ap-south, operations: [describe_configs], cluster: true}
  - {principal: User:link-to-ap-south, operations: [read, describe_configs], topic: ap-south.orders}
  - {principal: User:link-to-ap-south, operations: [read, describe_configs], topic: ap-south.payments}
  - {principal: User:link-to-ap-south, operations: [describe], group: billing-, pattern: prefixed}
  - {principal: User:link-to-eu-central, operations: [describe_configs], cluster: true}
  - {principal: User:link-to-eu-central, operations: [read, describe_configs], topic: eu-central.orders}
  - {principal: User:link-to-eu-central, operations: [read, describe_configs], topic: eu-central.payments}
  - {principal: User:link-to-eu-central, operations: [describe], group: billing-, pattern: prefixed}
  - {principal: User:link-to-eu-west, operations: [describe_configs], cluster: true}
  - {principal: User:link-to-eu-west, operations: [read, describe_configs], topic: eu-west.orders}
  - {principal: User:link-to-eu-west, operations: [read, describe_configs], topic: eu-west.payments}
  - {principal: User:link-to-eu-west, operations: [describe], group: billing-, pattern: prefixed}
  - {principal: User:link-to-sa-east, operations: [describe_configs], cluster: true}
  - {principal: User:link-to-sa-east, operations: [read, describe_configs], topic: sa-east.orders}
  - {principal: User:link-to-sa-east, operations: [read, describe_configs], topic: sa-east.payments}
  - {principal: User:link-to-sa-east, operations: [describe], group: billing-, pattern: prefixed}
  - {principal: User:link-to-us-east, operations: [describe_configs], cluster: true}
  - {principal: User:link-to-us-east, operations: [read, describe_configs], topic: us-east.orders}
  - {principal: User:link-to-us-east, operations: [read, describe_configs], topic: us-east.payments}
  - {principal: User:link-to-us-east, operations: [describe], group: billing-, pattern: prefixed}
  - {principal: User:link-to-us-west, operations: [describe_configs], cluster: true}
  - {principal: User:link-to-us-west, operations: [read, describe_configs], topic: us-west.orders}
  - {principal: User:link-to-us-west, operations: [read, describe_configs], topic: us-west.payments}
  - {principal: User:link-to-us-west, operations: [describe], group: billing-, pattern: prefixed}

# The logins of the links. Each is sent only to its hosts.
tributary.credentials:
  ap-northeast:
    hosts:
      - broker-1.ap-northeast.example
      - broker-2.ap-northeast.example
      - broker-3.ap-northeast.example
      - '*.marathon.mesos'
      - stream-ap-northeast.marathon.l4lb.thisdcos.directory
      - '*.default.svc.cluster.local'
      - '*.stream.svc.cluster.local'
    security.protocol: SASL_SSL
    ssl.truststore.location: '${TLS_TRUSTSTORE}'
    sasl.mechanism: SCRAM-SHA-512
    sasl.username: link-to-central
    sasl.password: '${LINK_FROM_AP_NORTHEAST_PASSWORD}'
  ap-south:
    hosts:
      - broker-1.ap-south.example
      - broker-2.ap-south.example
      - broker-3.ap-south.example
      - '*.marathon.mesos'
      - stream-ap-south.marathon.l4lb.thisdcos.directory
      - '*.default.svc.cluster.local'
      - '*.stream.svc.cluster.local'
    security.protocol: SASL_SSL
    ssl.truststore.location: '${TLS_TRUSTSTORE}'
    sasl.mechanism: SCRAM-SHA-512
    sasl.username: link-to-central
    sasl.password: '${LINK_FROM_AP_SOUTH_PASSWORD}'
  eu-central:
    hosts:
      - broker-1.eu-central.example
      - broker-2.eu-central.example
      - broker-3.eu-central.example
      - '*.marathon.mesos'
      - stream-eu-central.marathon.l4lb.thisdcos.directory
      - '*.default.svc.cluster.local'
      - '*.stream.svc.cluster.local'
    security.protocol: SASL_SSL
    ssl.truststore.location: '${TLS_TRUSTSTORE}'
    sasl.mechanism: SCRAM-SHA-512
    sasl.username: link-to-central
    sasl.password: '${LINK_FROM_EU_CENTRAL_PASSWORD}'
  eu-west:
    hosts:
      - broker-1.eu-west.example
      - broker-2.eu-west.example
      - broker-3.eu-west.example
      - '*.marathon.mesos'
      - stream-eu-west.marathon.l4lb.thisdcos.directory
      - '*.default.svc.cluster.local'
      - '*.stream.svc.cluster.local'
    security.protocol: SASL_SSL
    ssl.truststore.location: '${TLS_TRUSTSTORE}'
    sasl.mechanism: SCRAM-SHA-512
    sasl.username: link-to-central
    sasl.password: '${LINK_FROM_EU_WEST_PASSWORD}'
  sa-east:
    hosts:
      - broker-1.sa-east.example
      - broker-2.sa-east.example
      - broker-3.sa-east.example
      - '*.marathon.mesos'
      - stream-sa-east.marathon.l4lb.thisdcos.directory
      - '*.default.svc.cluster.local'
      - '*.stream.svc.cluster.local'
    security.protocol: SASL_SSL
    ssl.truststore.location: '${TLS_TRUSTSTORE}'
    sasl.mechanism: SCRAM-SHA-512
    sasl.username: link-to-central
    sasl.password: '${LINK_FROM_SA_EAST_PASSWORD}'
  us-east:
    hosts:
      - broker-1.us-east.example
      - broker-2.us-east.example
      - broker-3.us-east.example
      - '*.marathon.mesos'
      - stream-us-east.marathon.l4lb.thisdcos.directory
      - '*.default.svc.cluster.local'
      - '*.stream.svc.cluster.local'
    security.protocol: SASL_SSL
    ssl.truststore.location: '${TLS_TRUSTSTORE}'
    sasl.mechanism: SCRAM-SHA-512
    sasl.username: link-to-central
    sasl.password: '${LINK_FROM_US_EAST_PASSWORD}'
  us-west:
    hosts:
      - broker-1.us-west.example
      - broker-2.us-west.example
      - broker-3.us-west.example
      - '*.marathon.mesos'
      - stream-us-west.marathon.l4lb.thisdcos.directory
      - '*.default.svc.cluster.local'
      - '*.stream.svc.cluster.local'
    security.protocol: SASL_SSL
    ssl.truststore.location: '${TLS_TRUSTSTORE}'
    sasl.mechanism: SCRAM-SHA-512
    sasl.username: link-to-central
    sasl.password: '${LINK_FROM_US_WEST_PASSWORD}'
