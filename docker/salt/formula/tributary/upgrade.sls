# Gives a broker the pillar's version and configuration, and waits until the cluster is healthy. For one machine of a cluster at a time.
include:
  - tributary.broker

tributary-healthy:
  tributary.healthy:
    - require: [tributary-service]
