# A region of the demo (make demo): three brokers near JFK airport. All three read this file; NODE is 1, 2 or 3.
# They form their own cluster, like the brokers of config/cluster.yaml.
process.roles: broker,controller
controller.listener.names: CONTROLLER
controller.quorum.bootstrap.servers: [127.0.0.1:11193, 127.0.0.1:11293, 127.0.0.1:11393]
listeners:
  - {name: CLIENTS, host: 127.0.0.1, port: '11${NODE}92'}
  - {name: CONTROLLER, host: 127.0.0.1, port: '11${NODE}93'}
admin.listen: 127.0.0.1:11${NODE}94
log.dirs: ./build/demo/jfk-${NODE}

# Each broker has a replica of every topic, so the cluster tolerates the failure of one broker.
broker.rack: rack-${NODE}
default.replication.factor: 3
min.insync.replicas: 2
num.partitions: 4
