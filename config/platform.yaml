# Seven regions and a central cluster. `tributary platform render config/platform.yaml --dir .` generates the files for the brokers,
# Marathon, Helm, Salt and Prometheus. docs/deploy/platform.md explains each field. Replace the names that end in .example.
name: stream
image: registry.example/tributary
version: 0.3.0
artifacts: https://artifacts.example

clusters:
  ap-northeast:
    kind: edge
    id: ZKlwCVRsQwiQYoAuFUpSEg
    region: aws/ap-northeast-1
    zones: [ap-northeast-1a, ap-northeast-1c, ap-northeast-1d]
  ap-south:
    kind: edge
    id: YGbkTUmzQYCNrpNS7FUXhQ
    region: aws/ap-south-1
    zones: [ap-south-1a, ap-south-1b, ap-south-1c]
  eu-central:
    kind: edge
    id: 5y2XIAhGRYO_XXZHLQI9zQ
    region: aws/eu-central-1
    zones: [eu-central-1a, eu-central-1b, eu-central-1c]
  eu-west:
    kind: edge
    id: zfbC5evvQHaKBOaiUoe-pQ
    region: aws/eu-west-1
    zones: [eu-west-1a, eu-west-1b, eu-west-1c]
  sa-east:
    kind: edge
    id: 4_k01F5PSpORmYV0yHE8CA
    region: aws/sa-east-1
    zones: [sa-east-1a, sa-east-1b, sa-east-1c]
  us-east:
    kind: edge
    id: iWZ8a4FORhij5MzSfhVmnw
    region: aws/us-east-1
    zones: [us-east-1a, us-east-1b, us-east-1c]
  us-west:
    kind: edge
    id: PHbW4MvQRMiAnx5cRaJImg
    region: aws/us-west-2
    zones: [us-west-2a, us-west-2b, us-west-2c]
  central:
    kind: centre
    id: zkI22hzmRUC6jbqWt1R2VA
    region: aws/us-east-2
    zones: [us-east-2a, us-east-2b, us-east-2c]

# Defaults for each kind of cluster. A cluster can override any field.
kinds:
  edge:
    size: {brokers: 3, cpus: 4, memory: 8GiB, disk: 500GiB}
    hosts: broker-{n}.{cluster}.example
    # The central cluster copies records within seconds. It can be disconnected for three days before it misses any.
    settings: {log.retention.ms: 3d}
    topics:
      bids: {partitions: 6}
      orders: {partitions: 6}
      payments: {partitions: 6}
    users: [bidder]
    acls:
      - {principal: 'User:bidder', operations: [write], topic: [bids, orders, payments]}
    quotas:
      - {user: bidder, producer_byte_rate: 50MiB}
  centre:
    size: {brokers: 3, cpus: 4, memory: 8GiB, disk: 500GiB}
    hosts: broker-{n}.{cluster}.example
    settings: {log.retention.ms: 30d}
    # Hourly Parquet files, for Spark and Hive.
    archive:
      hourly: {topics: '${ARCHIVE_BUCKET:+bids|.*[.](orders|payments)}', format: parquet, layout: hive}
    topics:
      bids: {partitions: 6}  # with a bucket, `config: {tributary.table: records}` keeps an Iceberg table of it
    users: [billing]
    acls:
      - {principal: 'User:billing', operations: [read], topic: '*'}
      - {principal: 'User:billing', operations: [read], group: billing-, pattern: prefixed}

links:
  - from: edge
    to: central
    groups: billing-.*
    flows:
      # Aggregates the winning bids of all regions into one topic, each exactly once.
      - {name: wins, topics: bids, mode: gather, into: bids, filter: 'json("/event") == "win"'}
      # Exact copies with the same offsets, such as eu-west.orders.
      - {name: whole, topics: [orders, payments], mode: mirror, into: '{link}.{topic}'}

# The archive is a copy of every topic in an object store, written with the credentials of the machine's role. As written, it is enabled
# only on brokers that have the variable ARCHIVE_BUCKET. To enable it everywhere, write your bucket here and set `topics: .*`.
archive:
  s3: {bucket: '${ARCHIVE_BUCKET:-}', prefix: kafka/, credentials: role}
  topics: '${ARCHIVE_BUCKET:+.*}'

# The names of the secrets in your secret store, never their values. `tributary platform secrets` creates them.
secrets:
  folder: stream/{cluster}
  keystore: keystore
  truststore: truststore
  passwords:
    node: node-password
    admin: admin-password
    monitor: monitor-password
    link: link-password
    bidder: bidder-password
    billing: billing-password
