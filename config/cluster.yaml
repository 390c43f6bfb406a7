# A cluster of three brokers on one machine: `make cluster`. All three read this file; NODE is 1, 2 or 3.
# The ports are below 32768, where Linux's range of ephemeral ports begins.
region: local
process.roles: broker,controller
controller.listener.names: CONTROLLER
controller.quorum.bootstrap.servers: [127.0.0.1:19193, 127.0.0.1:19293, 127.0.0.1:19393]
listeners:
  - {name: CLIENTS, host: 127.0.0.1, port: '19${NODE}92'}
  - {name: CONTROLLER, host: 127.0.0.1, port: '19${NODE}93'}
admin.listen: 127.0.0.1:19${NODE}44

# Each topic has a replica in every rack, so the cluster stays available if one broker is lost.
broker.rack: rack-${NODE}
default.replication.factor: 3
min.insync.replicas: 2

log.dirs: data.cluster/${NODE}
