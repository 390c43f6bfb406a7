#!yaml
# For the machines of a cluster. `tributary platform render` wrote it; docs/deploy/salt.md explains it.
tributary:
  version: '0.3.0'
  config:
    - salt://regions/sa-east.yaml
    - salt://closed/sa-east-closed.yaml
  zones:
    broker-1.sa-east.example: sa-east-1a
    broker-2.sa-east.example: sa-east-1b
    broker-3.sa-east.example: sa-east-1c
  secret_variables:
    NODE_PASSWORD: stream:sa-east:node-password
    ADMIN_PASSWORD: stream:sa-east:admin-password
    MONITOR_PASSWORD: stream:sa-east:monitor-password
    BIDDER_PASSWORD: stream:sa-east:bidder-password
    LINK_FROM_CENTRAL_PASSWORD: stream:sa-east:link-password-from-central
    LINK_TO_CENTRAL_PASSWORD: stream:sa-east:link-password-to-central
  secret_files:
    TLS_KEYSTORE: stream:sa-east:keystore
    TLS_TRUSTSTORE: stream:sa-east:truststore
