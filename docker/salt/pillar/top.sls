#!yaml
# Who gets which pillar. `tributary platform render` wrote it; docs/deploy/salt.md explains it.
base:
  '*_master': [tributary.platform]
  ? 'L@broker-1.ap-northeast.example,broker-2.ap-northeast.example,broker-3.ap-northeast.example'
  : [tributary.clusters.ap-northeast]
  ? 'L@broker-1.ap-south.example,broker-2.ap-south.example,broker-3.ap-south.example'
  : [tributary.clusters.ap-south]
  ? 'L@broker-1.eu-central.example,broker-2.eu-central.example,broker-3.eu-central.example'
  : [tributary.clusters.eu-central]
  ? 'L@broker-1.eu-west.example,broker-2.eu-west.example,broker-3.eu-west.example'
  : [tributary.clusters.eu-west]
  ? 'L@broker-1.sa-east.example,broker-2.sa-east.example,broker-3.sa-east.example'
  : [tributary.clusters.sa-east]
  ? 'L@broker-1.us-east.example,broker-2.us-east.example,broker-3.us-east.example'
  : [tributary.clusters.us-east]
  ? 'L@broker-1.us-west.example,broker-2.us-west.example,broker-3.us-west.example'
  : [tributary.clusters.us-west]
  ? 'L@broker-1.central.example,broker-2.central.example,broker-3.central.example'
  : [tributary.clusters.central]
