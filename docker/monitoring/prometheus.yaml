# Scrapes all brokers of the platform. `tributary platform render` wrote it. Put rules.yaml beside it, and a folder `secrets` with
# the files that it names.
global: {scrape_interval: 15s}
rule_files: [rules.yaml]
scrape_configs:
  - job_name: tributary-ap-northeast
    scheme: https
    tls_config: {ca_file: secrets/stream/ap-northeast/truststore}
    basic_auth: {username: monitor, password_file: secrets/stream/ap-northeast/monitor-password}
    static_configs:
      - labels: {job: tributary}
        targets: [broker-1.ap-northeast.example:9644, broker-2.ap-northeast.example:9644, broker-3.ap-northeast.example:9644]
  - job_name: tributary-ap-south
    scheme: https
    tls_config: {ca_file: secrets/stream/ap-south/truststore}
    basic_auth: {username: monitor, password_file: secrets/stream/ap-south/monitor-password}
    static_configs:
      - labels: {job: tributary}
        targets: [broker-1.ap-south.example:9644, broker-2.ap-south.example:9644, broker-3.ap-south.example:9644]
  - job_name: tributary-eu-central
    scheme: https
    tls_config: {ca_file: secrets/stream/eu-central/truststore}
    basic_auth: {username: monitor, password_file: secrets/stream/eu-central/monitor-password}
    static_configs:
      - labels: {job: tributary}
        targets: [broker-1.eu-central.example:9644, broker-2.eu-central.example:9644, broker-3.eu-central.example:9644]
  - job_name: tributary-eu-west
    scheme: https
    tls_config: {ca_file: secrets/stream/eu-west/truststore}
    basic_auth: {username: monitor, password_file: secrets/stream/eu-west/monitor-password}
    static_configs:
      - labels: {job: tributary}
        targets: [broker-1.eu-west.example:9644, broker-2.eu-west.example:9644, broker-3.eu-west.example:9644]
  - job_name: tributary-sa-east
    scheme: https
    tls_config: {ca_file: secrets/stream/sa-east/truststore}
    basic_auth: {username: monitor, password_file: secrets/stream/sa-east/monitor-password}
    static_configs:
      - labels: {job: tributary}
        targets: [broker-1.sa-east.example:9644, broker-2.sa-east.example:9644, broker-3.sa-east.example:9644]
  - job_name: tributary-us-east
    scheme: https
    tls_config: {ca_file: secrets/stream/us-east/truststore}
    basic_auth: {username: monitor, password_file: secrets/stream/us-east/monitor-password}
    static_configs:
      - labels: {job: tributary}
        targets: [broker-1.us-east.example:9644, broker-2.us-east.example:9644, broker-3.us-east.example:9644]
  - job_name: tributary-us-west
    scheme: https
    tls_config: {ca_file: secrets/stream/us-west/truststore}
    basic_auth: {username: monitor, password_file: secrets/stream/us-west/monitor-password}
    static_configs:
      - labels: {job: tributary}
        targets: [broker-1.us-west.example:9644, broker-2.us-west.example:9644, broker-3.us-west.example:9644]
  - job_name: tributary-central
    scheme: https
    tls_config: {ca_file: secrets/stream/central/truststore}
    basic_auth: {username: monitor, password_file: secrets/stream/central/monitor-password}
    static_configs:
      - labels: {job: tributary}
        targets: [broker-1.central.example:9644, broker-2.central.example:9644, broker-3.central.example:9644]
