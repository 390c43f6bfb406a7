#!yaml
# For the machines of a cluster. `tributary platform render` wrote it; docs/deploy/salt.md explains it.
tributary:
  version: '0.3.0'
  config:
    - salt://regions/eu-west.yaml
    - salt://closed/eu-west-closed.yaml
  zones:
    broker-1.eu-west.example: eu-west-1a
    broker-2.eu-west.example: eu-west-1b
    broker-3.eu-west.example: eu-west-1c
  secret_variables:
    NODE_PASSWORD: stream:eu-west:node-password
    ADMIN_PASSWORD: stream:eu-west:admin-password
    MONITOR_PASSWORD: stream:eu-west:monitor-password
    BIDDER_PASSWORD: stream:eu-west:bidder-password
    LINK_FROM_CENTRAL_PASSWORD: stream:eu-west:link-password-from-central
    LINK_TO_CENTRAL_PASSWORD: stream:eu-west:link-password-to-central
  secret_files:
    TLS_KEYSTORE: stream:eu-west:keystore
    TLS_TRUSTSTORE: stream:eu-west:truststore
