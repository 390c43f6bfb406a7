# In the manner of Bitnami's image: three nodes with logins on all listeners, and an authorizer.
x-node: &node
  KAFKA_KRAFT_CLUSTER_ID: abcdefghijklmnopqrstuv
  KAFKA_CFG_PROCESS_ROLES: controller,broker
  KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: 0@kafka-0:9093,1@kafka-1:9093,2@kafka-2:9093
  KAFKA_CFG_LISTENERS: INTERNAL://:9092,CONTROLLER://:9093,CLIENT://:9094
  KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT,CLIENT:SASL_PLAINTEXT
  KAFKA_CFG_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CFG_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL: PLAIN
  KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: SCRAM-SHA-256
  KAFKA_CFG_AUTHORIZER_CLASS_NAME: org.apache.kafka.metadata.authorizer.StandardAuthorizer
  KAFKA_CFG_SUPER_USERS: User:controllers;User:brokers;User:admin
  KAFKA_CFG_LOG_RETENTION_HOURS: 3
  KAFKA_CONTROLLER_USER: controllers
  KAFKA_CONTROLLER_PASSWORD: first
  KAFKA_INTER_BROKER_USER: brokers
  KAFKA_INTER_BROKER_PASSWORD: second
  KAFKA_CLIENT_USERS: admin,guest
  KAFKA_CLIENT_PASSWORDS: third,fourth
services:
  kafka-0:
    image: tributary
    ports: ['9092:9094']
    volumes: ['data-0:/bitnami/kafka']
    environment: {<<: *node, KAFKA_CFG_NODE_ID: 0, KAFKA_CFG_ADVERTISED_LISTENERS: 'INTERNAL://:9092,CLIENT://localhost:9092'}
  kafka-1:
    image: tributary
    ports: ['9192:9094']
    volumes: ['data-1:/bitnami/kafka']
    environment: {<<: *node, KAFKA_CFG_NODE_ID: 1, KAFKA_CFG_ADVERTISED_LISTENERS: 'INTERNAL://:9092,CLIENT://localhost:9192'}
  kafka-2:
    image: tributary
    ports: ['9292:9094']
    volumes: ['data-2:/bitnami/kafka']
    environment: {<<: *node, KAFKA_CFG_NODE_ID: 2, KAFKA_CFG_ADVERTISED_LISTENERS: 'INTERNAL://:9092,CLIENT://localhost:9292'}
volumes: {data-0: {}, data-1: {}, data-2: {}}
