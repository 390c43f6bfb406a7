# The central cluster of the demo (make demo), which copies the regions' topics. Three brokers read this file; NODE is 1, 2 or 3.
process.roles: broker,controller
controller.listener.names: CONTROLLER
controller.quorum.bootstrap.servers: [127.0.0.1:10193, 127.0.0.1:10293, 127.0.0.1:10393]
listeners:
  - {name: CLIENTS, host: 127.0.0.1, port: '10${NODE}92'}
  - {name: CONTROLLER, host: 127.0.0.1, port: '10${NODE}93'}
admin.listen: 127.0.0.1:10${NODE}94
log.dirs: ./build/demo/centre-${NODE}

# Each broker has a replica of every topic, so the cluster tolerates the failure of one broker.
broker.rack: rack-${NODE}
default.replication.factor: 3
min.insync.replicas: 2
num.partitions: 4

# Each region's link has three flows from the same topic:
#   copy   byte for byte, at the same offsets, one topic for each region: jfk.flights, lga.flights
#   all    all regions in one topic, each record once
#   late   the same, but only flights that departed at least 100 minutes late
links:
  jfk:
    bootstrap: [127.0.0.1:11192, 127.0.0.1:11292, 127.0.0.1:11392]
    credentials: '${LINK_CREDENTIALS:-}'
    metadata_refresh_ms: 500
    flows:
      - {name: copy, topics: [flights], mode: mirror, into: "{link}.{topic}"}
      - {name: all, topics: [flights], mode: gather, into: flights}
      - {name: late, topics: [flights], mode: gather, into: late-flights, filter: 'json("/dep_delay") =~ "^[0-9]{3}"'}
  lga:
    bootstrap: [127.0.0.1:12192, 127.0.0.1:12292, 127.0.0.1:12392]
    credentials: '${LINK_CREDENTIALS:-}'
    metadata_refresh_ms: 500
    flows:
      - {name: copy, topics: [flights], mode: mirror, into: "{link}.{topic}"}
      - {name: all, topics: [flights], mode: gather, into: flights}
      - {name: late, topics: [flights], mode: gather, into: late-flights, filter: 'json("/dep_delay") =~ "^[0-9]{3}"'}
