#!yaml
# For the orchestration. `tributary platform render` wrote it; docs/deploy/salt.md explains it.
tributary:
  clusters:
    - name: ap-northeast
      hosts:
        - broker-1.ap-northeast.example
        - broker-2.ap-northeast.example
        - broker-3.ap-northeast.example
    - name: ap-south
      hosts:
        - broker-1.ap-south.example
        - broker-2.ap-south.example
        - broker-3.ap-south.example
    - name: eu-central
      hosts:
        - broker-1.eu-central.example
        - broker-2.eu-central.example
        - broker-3.eu-central.example
    - name: eu-west
      hosts:
        - broker-1.eu-west.example
        - broker-2.eu-west.example
        - broker-3.eu-west.example
    - name: sa-east
      hosts:
        - broker-1.sa-east.example
        - broker-2.sa-east.example
        - broker-3.sa-east.example
    - name: us-east
      hosts:
        - broker-1.us-east.example
        - broker-2.us-east.example
        - broker-3.us-east.example
    - name: us-west
      hosts:
        - broker-1.us-west.example
        - broker-2.us-west.example
        - broker-3.us-west.example
    - name: central
      hosts:
        - broker-1.central.example
        - broker-2.central.example
        - broker-3.central.example
