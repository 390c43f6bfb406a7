#!yaml
# For the machines of a cluster. `tributary platform render` wrote it; docs/deploy/salt.md explains it.
tributary:
  version: '0.3.0'
  config:
    - salt://regions/us-west.yaml
    - salt://closed/us-west-closed.yaml
  zones:
    broker-1.us-west.example: us-west-2a
    broker-2.us-west.example: us-west-2b
    broker-3.us-west.example: us-west-2c
  secret_variables:
    NODE_PASSWORD: stream:us-west:node-password
    ADMIN_PASSWORD: stream:us-west:admin-password
    MONITOR_PASSWORD: stream:us-west:monitor-password
    BIDDER_PASSWORD: stream:us-west:bidder-password
    LINK_FROM_CENTRAL_PASSWORD: stream:us-west:link-password-from-central
    LINK_TO_CENTRAL_PASSWORD: stream:us-west:link-password-to-central
  secret_files:
    TLS_KEYSTORE: stream:us-west:keystore
    TLS_TRUSTSTORE: stream:us-west:truststore
