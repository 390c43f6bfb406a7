# The central cluster: three brokers, one in each zone, which are its controllers, too. All three read this file. The links at the
# end copy from the seven regions. docs/regions.md explains it.
region: central
cluster.id: zkI22hzmRUC6jbqWt1R2VA
process.roles: broker,controller
controller.listener.names: CONTROLLER
controller.quorum.bootstrap.servers:
  - broker-1.central.example:9093
  - broker-2.central.example:9093
  - broker-3.central.example:9093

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

# What the regions send is kept for a month.
log.dirs: ${MESOS_SANDBOX:-/var/lib/tributary}/data/logs
log.retention.ms: 30d

# The archive keeps a copy of every topic in the bucket ARCHIVE_BUCKET, with the keys of the machine's role. Without that variable
# nothing is archived, and the log says so. docs/object-stores.md shows other stores and keys.
tributary.archive:
  s3: {bucket: '${ARCHIVE_BUCKET:-}', prefix: kafka/, credentials: role}
  topics: '${ARCHIVE_BUCKET:+.*}'
  # Parquet files of each hour, for Spark and Hive.
  hourly:
    topics: '${ARCHIVE_BUCKET:+bids|.*[.](orders|payments)}'
    format: parquet
    layout: hive

# A link copies from one other cluster. It runs in the brokers here, each copying the partitions it leads: the regions need to know
# nothing of it but be reachable. Of each region come
#   wins     of its bids those that won, into one topic `bids` for all regions, each exactly once
#   whole    orders and payments as they are, offsets included, into topics like eu-west.orders, which only the link writes to;
#            where the consumer groups billing-… stand in them comes along
links:
  ap-northeast:
    bootstrap: [broker-1.ap-northeast.example:9092, broker-2.ap-northeast.example:9092, broker-3.ap-northeast.example:9092]
    credentials: '${LINK_CREDENTIALS:-}'
    groups: billing-.*
    flows:
      - {name: wins, topics: bids, mode: gather, into: bids, filter: 'json("/event") == "win"'}
      - {name: whole, topics: [orders, payments], mode: mirror, into: '{link}.{topic}'}
  ap-south:
    bootstrap: [broker-1.ap-south.example:9092, broker-2.ap-south.example:9092, broker-3.ap-south.example:9092]
    credentials: '${LINK_CREDENTIALS:-}'
    groups: billing-.*
    flows:
      - {name: wins, topics: bids, mode: gather, into: bids, filter: 'json("/event") == "win"'}
      - {name: whole, topics: [orders, payments], mode: mirror, into: '{link}.{topic}'}
  eu-central:
    bootstrap: [broker-1.eu-central.example:9092, broker-2.eu-central.example:9092, broker-3.eu-central.example:9092]
    credentials: '${LINK_CREDENTIALS:-}'
    groups: billing-.*
    flows:
      - {name: wins, topics: bids, mode: gather, into: bids, filter: 'json("/event") == "win"'}
      - {name: whole, topics: [orders, payments], mode: mirror, into: '{link}.{topic}'}
  eu-west:
    bootstrap: [broker-1.eu-west.example:9092, broker-2.eu-west.example:9092, broker-3.eu-west.example:9092]
    credentials: '${LINK_CREDENTIALS:-}'
    groups: billing-.*
    flows:
      - {name: wins, topics: bids, mode: gather, into: bids, filter: 'json("/event") == "win"'}
      - {name: whole, topics: [orders, payments], mode: mirror, into: '{link}.{topic}'}
  sa-east:
    bootstrap: [broker-1.sa-east.example:9092, broker-2.sa-east.example:9092, broker-3.sa-east.example:9092]
    credentials: '${LINK_CREDENTIALS:-}'
    groups: billing-.*
    flows:
      - {name: wins, topics: bids, mode: gather, into: bids, filter: 'json("/event") == "win"'}
      - {name: whole, topics: [orders, payments], mode: mirror, into: '{link}.{topic}'}
  us-east:
    bootstrap: [broker-1.us-east.example:9092, broker-2.us-east.example:9092, broker-3.us-east.example:9092]
    credentials: '${LINK_CREDENTIALS:-}'
    groups: billing-.*
    flows:
      - {name: wins, topics: bids, mode: gather, into: bids, filter: 'json("/event") == "win"'}
      - {name: whole, topics: [orders, payments], mode: mirror, into: '{link}.{topic}'}
  us-west:
    bootstrap: [broker-1.us-west.example:9092, broker-2.us-west.example:9092, broker-3.us-west.example:9092]
    credentials: '${LINK_CREDENTIALS:-}'
    groups: billing-.*
    flows:
      - {name: wins, topics: bids, mode: gather, into: bids, filter: 'json("/event") == "win"'}
      - {name: whole, topics: [orders, payments], mode: mirror, into: '{link}.{topic}'}
