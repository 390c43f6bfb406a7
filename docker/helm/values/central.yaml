# helm install central docker/helm/tributary -f docker/helm/values/central.yaml
# `tributary platform render` wrote this file; docs/deploy/kubernetes.md explains it.
image:
  repository: registry.example/tributary
  tag: '0.3.0'
replicas: 3
resources:
  requests: {cpu: 4, memory: 8Gi}
  limits: {memory: 8Gi}
persistence: {size: 500Gi}
zones: {minimum: 3}

# Turn it on if clients or links come from outside this Kubernetes cluster, and point each host at its load balancer.
external:
  enabled: false
  type: LoadBalancer
  hosts:
    - broker-1.central.example
    - broker-2.central.example
    - broker-3.central.example

# kubectl create secret generic stream-central --from-file=SECRETS/stream/central
security:
  enabled: true
  secret: stream-central
  tls:
    keystore: keystore
    truststore: truststore
  passwords:
    NODE_PASSWORD: node-password
    ADMIN_PASSWORD: admin-password
    MONITOR_PASSWORD: monitor-password
    BILLING_PASSWORD: billing-password
    LINK_TO_AP_NORTHEAST_PASSWORD: link-password-to-ap-northeast
    LINK_TO_AP_SOUTH_PASSWORD: link-password-to-ap-south
    LINK_TO_EU_CENTRAL_PASSWORD: link-password-to-eu-central
    LINK_TO_EU_WEST_PASSWORD: link-password-to-eu-west
    LINK_TO_SA_EAST_PASSWORD: link-password-to-sa-east
    LINK_TO_US_EAST_PASSWORD: link-password-to-us-east
    LINK_TO_US_WEST_PASSWORD: link-password-to-us-west
    LINK_FROM_AP_NORTHEAST_PASSWORD: link-password-from-ap-northeast
    LINK_FROM_AP_SOUTH_PASSWORD: link-password-from-ap-south
    LINK_FROM_EU_CENTRAL_PASSWORD: link-password-from-eu-central
    LINK_FROM_EU_WEST_PASSWORD: link-password-from-eu-west
    LINK_FROM_SA_EAST_PASSWORD: link-password-from-sa-east
    LINK_FROM_US_EAST_PASSWORD: link-password-from-us-east
    LINK_FROM_US_WEST_PASSWORD: link-password-from-us-west

# The chart overrides the listeners, addresses, racks and directories in these.
files:
  - name: central.yaml
    text: |
      # The cluster central. All its brokers read this file, and the first three are its controllers, too.
      # `tributary platform render` wrote it; docs/deploy/platform.md explains it.
      region: central
      cluster.id: zkI22hzmRUC6jbqWt1R2VA
      process.roles: broker,controller
      controller.listener.names: CONTROLLER
      # Marathon and Kubernetes replace these addresses by names of their own.
      controller.quorum.bootstrap.servers:
        - broker-1.central.example:9093
        - broker-2.central.example:9093
        - broker-3.central.example:9093

      # Marathon hands out the ports, and gives the HOST that the broker advertises. Elsewhere it advertises the name of its machine.
      listeners:
        - {name: CLIENTS, port: '${PORT_CLIENTS:-9092}'}
        - {name: INTERNAL, port: '${PORT_INTERNAL:-9192}'}
        - {name: CONTROLLER, port: '${PORT_CONTROLLER:-9093}'}
      inter.broker.listener.name: INTERNAL

      # Only the probes need no login. The variables have NAME:PASSWORD for each user, and the file with key and certificate for HTTPS.
      admin.listen: 0.0.0.0:${PORT_ADMIN:-9644}
      admin.anonymous.role: none
      admin.users.view: ${ADMIN_VIEWERS:-}
      admin.users.operate: ${ADMIN_OPERATORS:-}
      admin.ssl.keystore.location: ${ADMIN_KEYSTORE:-}

      # The replicas of a partition stand in different zones, and consumers read the one in theirs. The machine knows its zone.
      rack.discovery: require
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector

      # A write with acks=all needs min.insync.replicas zones.
      default.replication.factor: 3
      min.insync.replicas: 2
      auto.create.topics.enable: false
      log.dirs: ${MESOS_SANDBOX:-/var/lib/tributary}/data/logs

      # The archive and the settings of the description.
      tributary.archive.s3.bucket: '${ARCHIVE_BUCKET:-}'
      tributary.archive.s3.prefix: kafka/
      tributary.archive.s3.credentials: role
      tributary.archive.topics: '${ARCHIVE_BUCKET:+.*}'
      log.retention.ms: 30d
      tributary.archive.hourly.topics: '${ARCHIVE_BUCKET:+bids|.*[.](orders|payments)}'
      tributary.archive.hourly.format: parquet
      tributary.archive.hourly.layout: hive

      # The cluster creates what is missing, and never deletes anything because of a file.
      topics:
        bids: {partitions: 6}

      # Each link copies from another cluster, and runs in the brokers here. It logs in if the variable with its password is set.
      links:
        ap-northeast:
          bootstrap: [broker-1.ap-northeast.example:9092, broker-2.ap-northeast.example:9092, broker-3.ap-northeast.example:9092]
          credentials: '${LINK_CREDENTIALS:-}${LINK_FROM_AP_NORTHEAST_PASSWORD:+ap-northeast}'
          cluster_id: ZKlwCVRsQwiQYoAuFUpSEg
          groups: billing-.*
          flows:
            - {name: wins, topics: bids, mode: gather, into: bids, filter: 'json("/event") == "win"'}
            - {name: whole, topics: [orders, payments], mode: mirror, into: '{link}.{topic}'}
        ap-south:
          bootstrap: [broker-1.ap-south.example:9092, broker-2.ap-south.example:9092, broker-3.ap-south.example:9092]
          credentials: '${LINK_CREDENTIALS:-}${LINK_FROM_AP_SOUTH_PASSWORD:+ap-south}'
          cluster_id: YGbkTUmzQYCNrpNS7FUXhQ
          groups: billing-.*
          flows:
            - {name: wins, topics: bids, mode: gather, into: bids, filter: 'json("/event") == "win"'}
            - {name: whole, topics: [orders, payments], mode: mirror, into: '{link}.{topic}'}
        eu-central:
          bootstrap: [broker-1.eu-central.example:9092, broker-2.eu-central.example:9092, broker-3.eu-central.example:9092]
          credentials: '${LINK_CREDENTIALS:-}${LINK_FROM_EU_CENTRAL_PASSWORD:+eu-central}'
          cluster_id: '5y2XIAhGRYO_XXZHLQI9zQ'
          groups: billing-.*
          flows:
            - {name: wins, topics: bids, mode: gather, into: bids, filter: 'json("/event") == "win"'}
            - {name: whole, topics: [orders, payments], mode: mirror, into: '{link}.{topic}'}
        eu-west:
          bootstrap: [broker-1.eu-west.example:9092, broker-2.eu-west.example:9092, broker-3.eu-west.example:9092]
          credentials: '${LINK_CREDENTIALS:-}${LINK_FROM_EU_WEST_PASSWORD:+eu-west}'
          cluster_id: zfbC5evvQHaKBOaiUoe-pQ
          groups: billing-.*
          flows:
            - {name: wins, topics: bids, mode: gather, into: bids, filter: 'json("/event") == "win"'}
            - {name: whole, topics: [orders, payments], mode: mirror, into: '{link}.{topic}'}
        sa-east:
          bootstrap: [broker-1.sa-east.example:9092, broker-2.sa-east.example:9092, broker-3.sa-east.example:9092]
          credentials: '${LINK_CREDENTIALS:-}${LINK_FROM_SA_EAST_PASSWORD:+sa-east}'
          cluster_id: '4_k01F5PSpORmYV0yHE8CA'
          groups: billing-.*
          flows:
            - {name: wins, topics: bids, mode: gather, into: bids, filter: 'json("/event") == "win"'}
            - {name: whole, topics: [orders, payments], mode: mirror, into: '{link}.{topic}'}
        us-east:
          bootstrap: [broker-1.us-east.example:9092, broker-2.us-east.example:9092, broker-3.us-east.example:9092]
          credentials: '${LINK_CREDENTIALS:-}${LINK_FROM_US_EAST_PASSWORD:+us-east}'
          cluster_id: iWZ8a4FORhij5MzSfhVmnw
          groups: billing-.*
          flows:
            - {name: wins, topics: bids, mode: gather, into: bids, filter: 'json("/event") == "win"'}
            - {name: whole, topics: [orders, payments], mode: mirror, into: '{link}.{topic}'}
        us-west:
          bootstrap: [broker-1.us-west.example:9092, broker-2.us-west.example:9092, broker-3.us-west.example:9092]
          credentials: '${LINK_CREDENTIALS:-}${LINK_FROM_US_WEST_PASSWORD:+us-west}'
          cluster_id: PHbW4MvQRMiAnx5cRaJImg
          groups: billing-.*
          flows:
            - {name: wins, topics: bids, mode: gather, into: bids, filter: 'json("/event") == "win"'}
            - {name: whole, topics: [orders, payments], mode: mirror, into: '{link}.{topic}'}
  - name: central-closed.yaml
    text: |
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
