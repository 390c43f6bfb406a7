# The cluster of region sa-east: three brokers, one in each zone, which are its controllers, too. All three read this file.
# docs/regions.md explains it.
region: sa-east
cluster.id: 4_k01F5PSpORmYV0yHE8CA
process.roles: broker,controller
controller.listener.names: CONTROLLER
controller.quorum.bootstrap.servers:
  - broker-1.sa-east.example:9093
  - broker-2.sa-east.example:9093
  - broker-3.sa-east.example:9093

# Marathon hands out ports; elsewhere the numbers here hold. What others are told of them follows from its HOST and ports, or is
# this machine's name.
listeners:
  - {name: CLIENTS, port: '${PORT_CLIENTS:-9092}'}
  - {name: INTERNAL, port: '${PORT_INTERNAL:-9192}'}
  - {name: CONTROLLER, port: '${PORT_CONTROLLER:-9093}'}
inter.broker.listener.name: INTERNAL
# Only the probes need no login. The variables have NAME:PASSWORD for each user, and the file with key and certificate for HTTPS.
admin:
  listen: 0.0.0.0:${PORT_ADMIN:-9644}
  anonymous.role: none
  users: {view: '${ADMIN_VIEWERS:-}', operate: '${ADMIN_OPERATORS:-}'}
  ssl.keystore.location: ${ADMIN_KEYSTORE:-}

# Copies of a partition stand in different zones, and consumers read the one in theirs. The machine knows the zone.
rack.discovery: require
replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector

# acks=all is answered when two zones have the record, so one zone may be lost without a pause.
default.replication.factor: 3
min.insync.replicas: 2
auto.create.topics.enable: false

# The centre copies within seconds; three days is how long it may be cut off before anything is lost to it.
log.dirs: ${MESOS_SANDBOX:-/var/lib/tributary}/data/logs
log.retention.ms: 3d

# The archive keeps a copy of every topic in the bucket ARCHIVE_BUCKET, with the keys of the machine's role. Without that variable
# nothing is archived, and the log says so. docs/object-stores.md shows other stores and keys.
tributary.archive:
  s3: {bucket: '${ARCHIVE_BUCKET:-}', prefix: kafka/, credentials: role}
  topics: '${ARCHIVE_BUCKET:+.*}'
