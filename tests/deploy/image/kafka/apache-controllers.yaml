# In the manner of apache/kafka: a controller of its own and three brokers, without volumes, host names or a folder for the logs.
x-node: &node
  CLUSTER_ID: q1Sh-9_ISia_zwGINzRvyQ
  KAFKA_CONTROLLER_QUORUM_VOTERS: 9@controller:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
  KAFKA_LOG_RETENTION_HOURS: 3
x-broker: &broker
  <<: *node
  KAFKA_PROCESS_ROLES: broker
  KAFKA_LISTENERS: INSIDE://:19092,FROM_HOST://:9092
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,INSIDE:PLAINTEXT,FROM_HOST:PLAINTEXT
services:
  controller:
    image: tributary
    environment: {<<: *node, KAFKA_NODE_ID: 9, KAFKA_PROCESS_ROLES: controller, KAFKA_LISTENERS: 'CONTROLLER://:9093'}
  kafka-1:
    image: tributary
    ports: ['9092:9092']
    environment: {<<: *broker, KAFKA_NODE_ID: 1, KAFKA_ADVERTISED_LISTENERS: 'INSIDE://kafka-1:19092,FROM_HOST://localhost:9092'}
  kafka-2:
    image: tributary
    ports: ['9192:9092']
    environment: {<<: *broker, KAFKA_NODE_ID: 2, KAFKA_ADVERTISED_LISTENERS: 'INSIDE://kafka-2:19092,FROM_HOST://localhost:9192'}
  kafka-3:
    image: tributary
    ports: ['9292:9092']
    environment: {<<: *broker, KAFKA_NODE_ID: 3, KAFKA_ADVERTISED_LISTENERS: 'INSIDE://kafka-3:19092,FROM_HOST://localhost:9292'}
