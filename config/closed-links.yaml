# The login of the centre at regions that are closed. Give it after closed.yaml, and set LINK_CREDENTIALS=regions, so that the links
# of the centre's file use it. It is sent only to the hosts in REGION_HOSTS.
tributary.credentials.regions:
  hosts: ${REGION_HOSTS}
  security.protocol: SASL_SSL
  ssl.truststore.location: ${TLS_TRUSTSTORE}
  sasl.mechanism: SCRAM-SHA-512
  sasl.jaas.config: >-
    org.apache.kafka.common.security.scram.ScramLoginModule required username="centre" password="${LINK_PASSWORD}";
