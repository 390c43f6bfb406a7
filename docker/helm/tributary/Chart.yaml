apiVersion: v2
name: tributary
description: A cluster of Tributary, a Kafka-compatible message broker
type: application
version: 0.3.0
appVersion: 0.3.0
kubeVersion: '>=1.30.0-0'
keywords: [kafka, streaming]
