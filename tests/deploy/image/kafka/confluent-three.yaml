# In the manner of confluentinc/cp-kafka: three nodes with both roles, volumes, and variables for Java and for Confluent's additions.
x-node: &node
  CLUSTER_ID: MkU3OEVBNTcwNTJENDM2Qk
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:29093,2@kafka-2:29093,3@kafka-3:29093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: PLAINTEXT
  KAFKA_LOG_RETENTION_HOURS: 3
  KAFKA_JMX_PORT: 9101
  KAFKA_HEAP_OPTS: -Xmx512m
  KAFKA_CONFLUENT_SUPPORT_METRICS_ENABLE: 'false'
services:
  kafka-1:
    image: tributary
    hostname: kafka-1
    ports: ['9092:9092']
    volumes: ['data-1:/var/lib/kafka/data']
    environment:
      <<: *node
      KAFKA_NODE_ID: 1
      KAFKA_LISTENERS: PLAINTEXT://kafka-1:29092,CONTROLLER://kafka-1:29093,PLAINTEXT_HOST://0.0.0.0:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-1:29092,PLAINTEXT_HOST://localhost:9092
  kafka-2:
    image: tributary
    hostname: kafka-2
    ports: ['9192:9092']
    volumes: ['data-2:/var/lib/kafka/data']
    environment:
      <<: *node
      KAFKA_NODE_ID: 2
      KAFKA_LISTENERS: PLAINTEXT://kafka-2:29092,CONTROLLER://kafka-2:29093,PLAINTEXT_HOST://0.0.0.0:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-2:29092,PLAINTEXT_HOST://localhost:9192
  kafka-3:
    image: tributary
    hostname: kafka-3
    ports: ['9292:9092']
    volumes: ['data-3:/var/lib/kafka/data']
    environment:
      <<: *node
      KAFKA_NODE_ID: 3
      KAFKA_LISTENERS: PLAINTEXT://kafka-3:29092,CONTROLLER://kafka-3:29093,PLAINTEXT_HOST://0.0.0.0:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-3:29092,PLAINTEXT_HOST://localhost:9292
volumes: {data-1: {}, data-2: {}, data-3: {}}
