#!yaml
# For the machines of a cluster. `tributary platform render` wrote it; docs/deploy/salt.md explains it.
tributary:
  version: '0.3.0'
  config:
    - salt://regions/ap-northeast.yaml
    - salt://closed/ap-northeast-closed.yaml
  zones:
    broker-1.ap-northeast.example: ap-northeast-1a
    broker-2.ap-northeast.example: ap-northeast-1c
    broker-3.ap-northeast.example: ap-northeast-1d
  secret_variables:
    NODE_PASSWORD: stream:ap-northeast:node-password
    ADMIN_PASSWORD: stream:ap-northeast:admin-password
    MONITOR_PASSWORD: stream:ap-northeast:monitor-password
    BIDDER_PASSWORD: stream:ap-northeast:bidder-password
    LINK_FROM_CENTRAL_PASSWORD: stream:ap-northeast:link-password-from-central
    LINK_TO_CENTRAL_PASSWORD: stream:ap-northeast:link-password-to-central
  secret_files:
    TLS_KEYSTORE: stream:ap-northeast:keystore
    TLS_TRUSTSTORE: stream:ap-northeast:truststore
