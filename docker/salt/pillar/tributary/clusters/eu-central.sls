#!yaml
# For the machines of a cluster. `tributary platform render` wrote it; docs/deploy/salt.md explains it.
tributary:
  version: '0.3.0'
  config:
    - salt://regions/eu-central.yaml
    - salt://closed/eu-central-closed.yaml
  zones:
    broker-1.eu-central.example: eu-central-1a
    broker-2.eu-central.example: eu-central-1b
    broker-3.eu-central.example: eu-central-1c
  secret_variables:
    NODE_PASSWORD: stream:eu-central:node-password
    ADMIN_PASSWORD: stream:eu-central:admin-password
    MONITOR_PASSWORD: stream:eu-central:monitor-password
    BIDDER_PASSWORD: stream:eu-central:bidder-password
    LINK_FROM_CENTRAL_PASSWORD: stream:eu-central:link-password-from-central
    LINK_TO_CENTRAL_PASSWORD: stream:eu-central:link-password-to-central
  secret_files:
    TLS_KEYSTORE: stream:eu-central:keystore
    TLS_TRUSTSTORE: stream:eu-central:truststore
