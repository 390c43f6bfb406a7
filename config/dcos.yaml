# A broker of the DC/OS package in docker/universe. The image contains this file; the package's options add the rest with --set.
process.roles: broker,controller
controller.listener.names: CONTROLLER
listeners:
  - {name: CLIENTS, port: '${PORT_CLIENTS}'}
  - {name: INTERNAL, port: '${PORT_INTERNAL}'}
  - {name: CONTROLLER, port: '${PORT_CONTROLLER}'}
inter.broker.listener.name: INTERNAL
admin:
  listen: 0.0.0.0:${PORT_ADMIN}
  anonymous.role: none
  users: {view: '${ADMIN_VIEWERS:-}', operate: '${ADMIN_OPERATORS:-}'}
replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
log.dirs: ${MESOS_SANDBOX}/data/logs
