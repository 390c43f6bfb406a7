apiVersion: v2
name: tributary-service
description: A Kafka Streams service or Kafka Connect beside a cluster of Tributary
type: application
version: 0.3.0
appVersion: 0.3.0
kubeVersion: '>=1.30.0-0'
