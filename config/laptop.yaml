# One node for clients on this machine only. It needs no other service and keeps its data in ./data.
node.id: 1
listeners: PLAINTEXT://127.0.0.1:9092
log.dirs: ./data
admin.listen: 127.0.0.1:9644

auto.create.topics.enable: true
num.partitions: 1
default.replication.factor: 1

# A single node can hold only one replica of each partition.
offsets.topic.replication.factor: 1
transaction.state.log.replication.factor: 1
transaction.state.log.min.isr: 1
share.coordinator.state.topic.replication.factor: 1
share.coordinator.state.topic.min.isr: 1
