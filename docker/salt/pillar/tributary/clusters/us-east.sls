#!yaml
# For the machines of a cluster. `tributary platform render` wrote it; docs/deploy/salt.md explains it.
tributary:
  version: '0.3.0'
  config:
    - salt://regions/us-east.yaml
    - salt://closed/us-east-closed.yaml
  zones:
    broker-1.us-east.example: us-east-1a
    broker-2.us-east.example: us-east-1b
    broker-3.us-east.example: us-east-1c
  secret_variables:
    NODE_PASSWORD: stream:us-east:node-password
    ADMIN_PASSWORD: stream:us-east:admin-password
    MONITOR_PASSWORD: stream:us-east:monitor-password
    BIDDER_PASSWORD: stream:us-east:bidder-password
    LINK_FROM_CENTRAL_PASSWORD: stream:us-east:link-password-from-central
    LINK_TO_CENTRAL_PASSWORD: stream:us-east:link-password-to-central
  secret_files:
    TLS_KEYSTORE: stream:us-east:keystore
    TLS_TRUSTSTORE: stream:us-east:truststore
