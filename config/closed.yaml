# Secures a new cluster: TLS and SCRAM on all listeners, ACLs, and HTTPS on the admin port. Pass this file after one from
# config/regions: tributaryd --config eu-west.yaml --config closed.yaml. docs/deploy/deployment.md explains the variables.
listener.security.protocol.map: CLIENTS:SASL_SSL,INTERNAL:SASL_SSL,CONTROLLER:SASL_SSL
ssl.keystore.location: ${TLS_KEYSTORE}
ssl.truststore.location: ${TLS_TRUSTSTORE}
admin:
  anonymous.role: none
  users: {view: '${ADMIN_VIEWERS:-}', operate: '${ADMIN_OPERATORS:-}'}
  ssl.keystore.location: ${TLS_KEYSTORE}

# The nodes authenticate as `node`. Use `admin` to create the other users and their ACLs.
sasl:
  enabled.mechanisms: SCRAM-SHA-512
  mechanism.inter.broker.protocol: SCRAM-SHA-512
  mechanism.controller.protocol: SCRAM-SHA-512
  scram.initial.users: node="${NODE_PASSWORD}" admin="${ADMIN_PASSWORD}"
listener.name:
  clients.scram-sha-512.sasl.jaas.config: >-
    org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="${NODE_PASSWORD}";
  internal.scram-sha-512.sasl.jaas.config: >-
    org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="${NODE_PASSWORD}";
  controller.scram-sha-512.sasl.jaas.config: >-
    org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="${NODE_PASSWORD}";

authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users: User:node;User:admin
