#!yaml
# For the machines of a cluster. `tributary platform render` wrote it; docs/deploy/salt.md explains it.
tributary:
  version: '0.3.0'
  config:
    - salt://regions/central.yaml
    - salt://closed/central-closed.yaml
  zones:
    broker-1.central.example: us-east-2a
    broker-2.central.example: us-east-2b
    broker-3.central.example: us-east-2c
  secret_variables:
    NODE_PASSWORD: stream:central:node-password
    ADMIN_PASSWORD: stream:central:admin-password
    MONITOR_PASSWORD: stream:central:monitor-password
    BILLING_PASSWORD: stream:central:billing-password
    LINK_TO_AP_NORTHEAST_PASSWORD: stream:central:link-password-to-ap-northeast
    LINK_TO_AP_SOUTH_PASSWORD: stream:central:link-password-to-ap-south
    LINK_TO_EU_CENTRAL_PASSWORD: stream:central:link-password-to-eu-central
    LINK_TO_EU_WEST_PASSWORD: stream:central:link-password-to-eu-west
    LINK_TO_SA_EAST_PASSWORD: stream:central:link-password-to-sa-east
    LINK_TO_US_EAST_PASSWORD: stream:central:link-password-to-us-east
    LINK_TO_US_WEST_PASSWORD: stream:central:link-password-to-us-west
    LINK_FROM_AP_NORTHEAST_PASSWORD: stream:central:link-password-from-ap-northeast
    LINK_FROM_AP_SOUTH_PASSWORD: stream:central:link-password-from-ap-south
    LINK_FROM_EU_CENTRAL_PASSWORD: stream:central:link-password-from-eu-central
    LINK_FROM_EU_WEST_PASSWORD: stream:central:link-password-from-eu-west
    LINK_FROM_SA_EAST_PASSWORD: stream:central:link-password-from-sa-east
    LINK_FROM_US_EAST_PASSWORD: stream:central:link-password-from-us-east
    LINK_FROM_US_WEST_PASSWORD: stream:central:link-password-from-us-west
  secret_files:
    TLS_KEYSTORE: stream:central:keystore
    TLS_TRUSTSTORE: stream:central:truststore
