# A broker of ours that holds nothing joins beside brokers that are in use. Looked at: how long until it serves, that Kafka's tools see it
# serve and observe the metadata log without lag; that quotas and SCRAM users can be set through it, but no rules without an authorizer; that it is given no
# replica while its directories are cordoned; and that it is refused, and says why, where its id is alive, its directory is another
# broker's, the cluster is another, or the cluster has levels that are not built; the controllers refuse to raise such a level beside it.
JOINER=$WORK/joiner JOINER_PORT=$((PORT + 120)) JOINER_ADMIN=$((PORT + 121))
join() {
  local began; began=$(now_ms)
  # What Kafka's tools learn by the listener ADMIN is broker 4 alone, so that they cannot ask another.
  printf '%s\n' 'cordoned.log.dirs=*' "listeners=PLAINTEXT://127.0.0.1:$JOINER_PORT,ADMIN://127.0.0.1:$JOINER_ADMIN" >"$WORK/cordoned"
  [ -n "$SECURE" ] || echo listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,ADMIN:PLAINTEXT >>"$WORK/cordoned"
  start_ours "$JOINER" --brokers 1 --first-id 4 --port "$JOINER_PORT" --quorum "$QUORUM" --properties "$WORK/cordoned"
  verdict $? "join: broker 4 serves $(($(now_ms) - began)) ms after its start" "$(tail -n 3 "$JOINER.start")"
  within 30 seen_by_tools
  verdict $? "join: Kafka's tools see four brokers that serve, and 4 as an observer without lag" "$(cat "$WORK/versions.txt" "$WORK/observers.txt")"
  administered
  cordoned
  refused_joins
  ready 4 "$JOINER"
  verdict $? "join: broker 4 serves as if nothing had been" "it does not"
  "$HERE/../cluster" stop "$JOINER"
  tool ClusterTool unregister --bootstrap-server "$BOOTSTRAP" --id 4 >"$WORK/unregister.txt"
  verdict $? "join: broker 4 leaves and is unregistered" "$(tail -n 3 "$WORK/unregister.txt")"
}
ready() { curl -sf -o /dev/null "http://$(cat "$2/$1.admin")/readyz"; } # BROKER DIR

seen_by_tools() {
  tool BrokerApiVersionsCommand --bootstrap-server "127.0.0.1:$JOINER_PORT" >"$WORK/versions.txt"
  tool MetadataQuorumCommand --bootstrap-server "127.0.0.1:$JOINER_PORT" describe --replication >"$WORK/observers.txt"
  [ "$(grep -c 'isFenced: false) -> ($' "$WORK/versions.txt")" = 4 ] && ! grep -q ERROR "$WORK/versions.txt" &&
    awk '$1 == 4 && $4 == 0 && /Observer/ { found = 1 } END { exit !found }' "$WORK/observers.txt"
}

user() { # ADDRESS OPTIONS...
  java_tool org.apache.kafka.tools.ConfigCommand --bootstrap-server "$@" --entity-type users --entity-name join-user
}
administered() {
  local here=127.0.0.1:$JOINER_ADMIN
  user "$here" --alter --add-config producer_byte_rate=1000 >"$WORK/settings.txt" &&
    user "$here" --alter --add-config 'SCRAM-SHA-256=[iterations=4096,password=secret]' >"$WORK/settings.txt"
  verdict $? "join: a quota and a SCRAM user are set through broker 4" "$(cat "$WORK/settings.txt")"
  within 20 same_settings "$here"
  verdict $? "join: they are described alike wherever one asks" "$(cat "$WORK/settings-here.txt" "$WORK/settings-kafka.txt")"
  [ -z "$SECURE" ] || return 0
  ! tool AclCommand --bootstrap-server "$here" --add --allow-principal User:x --operation Read \
    --topic t >"$WORK/settings.txt" 2>&1 && grep -q "SecurityDisabledException" "$WORK/settings.txt"
  verdict $? "join: without an authorizer, rules cannot be set through it" "$(cat "$WORK/settings.txt")"
}
same_settings() { # ADDRESS
  user "$1" --describe >"$WORK/settings-here.txt"
  user "$(address_of 1)" --describe >"$WORK/settings-kafka.txt"
  grep -q producer_byte_rate=1000 "$WORK/settings-here.txt" && grep -q SCRAM-SHA-256=iterations=4096 "$WORK/settings-here.txt" &&
    cmp -s "$WORK/settings-here.txt" "$WORK/settings-kafka.txt"
}

cordoned() {
  placed join-cordoned 3 && ! grep -q 'Replicas: [0-9,]*4' "$WORK/placed.txt"
  verdict $? "join: cordoned, broker 4 is given no replica" "$(cat "$WORK/placed.txt")"
  ! placed join-four 4 && grep -q "directories cordoned" "$WORK/placed.txt"
  verdict $? "join: four copies are refused while it is" "$(cat "$WORK/placed.txt")"
  java_tool org.apache.kafka.tools.ConfigCommand --bootstrap-server "127.0.0.1:$JOINER_PORT" --alter --entity-type brokers --entity-name 4 \
    --add-config cordoned.log.dirs= >"$WORK/placed.txt" 2>&1
  verdict $? "join: the cordon is taken away while it runs" "$(cat "$WORK/placed.txt")"
  within 20 placed join-four 4 && [ "$(grep -c 'Replicas: [0-9,]*4' "$WORK/placed.txt")" = 8 ]
  verdict $? "join: then it is given replicas" "$(cat "$WORK/placed.txt")"
  for topic in join-cordoned join-four; do tool TopicCommand --bootstrap-server "$BOOTSTRAP" --delete --topic "$topic" >"$WORK/placed.txt"; done
}
placed() { # TOPIC COPIES: of eight partitions; where they are
  tool TopicCommand --bootstrap-server "$BOOTSTRAP" --create --topic "$1" --partitions 8 --replication-factor "$2" >"$WORK/placed.txt" &&
    tool TopicCommand --bootstrap-server "$BOOTSTRAP" --describe --topic "$1" >"$WORK/placed.txt"
}

refused_joins() {
  local alive=$WORK/join-alive copy=$WORK/join-directory foreign=$WORK/join-foreign levels=$WORK/join-levels
  PATIENCE=20 refused_join "its id is alive" "$alive" 4 "$QUORUM" 'another process is registered as broker 4'
  mkdir -p "$copy/5" # a directory of broker 4 that somebody copied to be broker 5's
  sed 's/^node.id=.*/node.id=5/' "$JOINER/4/meta.properties" >"$copy/5/meta.properties"
  refused_join "its directory is another broker's" "$copy" 5 "$QUORUM" 'another broker has registered the same log directory'
  mkdir -p "$foreign.quorum"
  cp "$QUORUM/bootstrap.controllers" "$foreign.quorum/"; echo AAAAAAAAAAAAAAAAAAAAAA >"$foreign.quorum/cluster.id"
  refused_join "the cluster is another" "$foreign" 6 "$foreign.quorum" 'another cluster'

  tool FeatureCommand --bootstrap-server "$BOOTSTRAP" downgrade --feature share.version=0 >"$WORK/upgrade.txt" &&
    tool FeatureCommand --bootstrap-server "$BOOTSTRAP" upgrade --feature share.version=1 >"$WORK/upgrade.txt"
  verdict $? "join: the controllers know which levels our brokers have" "$(cat "$WORK/upgrade.txt")"
  STARTED+=("$KAFKA" "$levels.quorum")
  "$HERE/start-too-new" "$KAFKA" "$levels.quorum" --brokers 0 --controllers 1 --expect 3 --port $((PORT + 130)) >"$levels.start" 2>&1 ||
    say FAILED "no controller: $(tail -n 3 "$levels.start")"
  refused_join "the cluster has levels that are not built" "$levels" 7 "$levels.quorum" 'metadata.version is 34, but'
  "$KAFKA" stop "$levels.quorum"
}

refused_join() { # NAME DIR ID QUORUM WHY
  ! start_ours "$2" --brokers 1 --first-id "$3" --port $((JOINER_PORT + 3)) --quorum "$4" && grep -q "$5" "$2/$3.out"
  verdict $? "join: refused where $1: $(grep -o "[^]]*$5.*" "$2/$3.out" | tail -n 1)" "$(tail -n 3 "$2/$3.out")"
}
