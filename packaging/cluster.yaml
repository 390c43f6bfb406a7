# The configuration of the service tributaryd: one node that only this machine can reach.
# Apply changes with `systemctl reload tributaryd`; the log names settings that need a restart.
#
# To serve other machines, set `listeners` to PLAINTEXT://:9092 and `advertised.listeners` to the address that clients use.
# Whoever reaches the port may read and write all data.
# Examples for clusters: /usr/share/doc/tributary/examples. All settings: tributaryd(8).
node.id: ${NODE_ID:-1}
listeners: PLAINTEXT://127.0.0.1:9092
# Before you open this port to the network, set admin.users.view and admin.users.operate.
admin.listen: 127.0.0.1:9644
log.dirs: /var/lib/tributary/data

# A cluster of one cannot keep more than one copy.
offsets.topic.replication.factor: 1
transaction.state.log.replication.factor: 1
transaction.state.log.min.isr: 1
share.coordinator.state.topic.replication.factor: 1
share.coordinator.state.topic.min.isr: 1
