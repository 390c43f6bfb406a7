#!yaml
# For the machines of a cluster. `tributary platform render` wrote it; docs/deploy/salt.md explains it.
tributary:
  version: '0.3.0'
  config:
    - salt://regions/ap-south.yaml
    - salt://closed/ap-south-closed.yaml
  zones:
    broker-1.ap-south.example: ap-south-1a
    broker-2.ap-south.example: ap-south-1b
    broker-3.ap-south.example: ap-south-1c
  secret_variables:
    NODE_PASSWORD: stream:ap-south:node-password
    ADMIN_PASSWORD: stream:ap-south:admin-password
    MONITOR_PASSWORD: stream:ap-south:monitor-password
    BIDDER_PASSWORD: stream:ap-south:bidder-password
    LINK_FROM_CENTRAL_PASSWORD: stream:ap-south:link-password-from-central
    LINK_TO_CENTRAL_PASSWORD: stream:ap-south:link-password-to-central
  secret_files:
    TLS_KEYSTORE: stream:ap-south:keystore
    TLS_TRUSTSTORE: stream:ap-south:truststore
