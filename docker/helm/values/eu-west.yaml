# helm install eu-west docker/helm/tributary -f docker/helm/values/eu-west.yaml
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
    - broker-1.eu-west.example
    - broker-2.eu-west.example
    - broker-3.eu-west.example

# kubectl create secret generic stream-eu-west --from-file=SECRETS/stream/eu-west
security:
  enabled: true
  secret: stream-eu-west
  tls:
    keystore: keystore
    truststore: truststore
  passwords:
    NODE_PASSWORD: node-password
    ADMIN_PASSWORD: admin-password
    MONITOR_PASSWORD: monitor-password
    BIDDER_PASSWORD: bidder-password
    LINK_FROM_CENTRAL_PASSWORD: link-password-from-central
    LINK_TO_CENTRAL_PASSWORD: link-password-to-central

# The chart overrides the listeners, addresses, racks and directories in these.
files:
  - name: eu-west.yaml
    text: |
      # The cluster eu-west. All its brokers read this file, and the first three are its controllers, too.
      # `tributary platform render` wrote it; docs/deploy/platform.md explains it.
      region: eu-west
      cluster.id: zfbC5evvQHaKBOaiUoe-pQ
      process.roles: broker,controller
      controller.listener.names: CONTROLLER
      # Marathon and Kubernetes replace these addresses by names of their own.
      controller.quorum.bootstrap.servers:
        - broker-1.eu-west.example:9093
        - broker-2.eu-west.example:9093
        - broker-3.eu-west.example:9093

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
      log.retention.ms: 3d

      # The cluster creates what is missing, and never deletes anything because of a file.
      topics:
        bids: {partitions: 6}
        orders: {partitions: 6}
        payments: {partitions: 6}

      # Each link copies from another cluster, and runs in the brokers here. It logs in if the variable with its password is set.
      links:
        central:
          bootstrap: [broker-1.central.example:9092, broker-2.central.example:9092, broker-3.central.example:9092]
          credentials: '${LINK_CREDENTIALS:-}${LINK_FROM_CENTRAL_PASSWORD:+central}'
          cluster_id: zkI22hzmRUC6jbqWt1R2VA
          failback: ['eu-west[.]orders', 'eu-west[.]payments']
  - name: eu-west-closed.yaml
    text: |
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
