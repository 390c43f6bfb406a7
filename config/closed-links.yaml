# The credentials with which the central cluster authenticates to secured regional clusters. Pass this file after closed.yaml, and set
# LINK_CREDENTIALS=regions so that the central cluster's links use them. They are sent only to the hosts in REGION_HOSTS.
tributary.credentials.regions:
  hosts: ${REGION_HOSTS}
  security.protocol: SASL_SSL
  ssl.truststore.location: ${TLS_TRUSTSTORE}
  sasl.mechanism: SCRAM-SHA-512
  sasl.jaas.config: >-
    org.apache.kafka.common.security.scram.ScramLoginModule required username="centre" password="${LINK_PASSWORD}";
