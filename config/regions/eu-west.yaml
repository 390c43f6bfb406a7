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
