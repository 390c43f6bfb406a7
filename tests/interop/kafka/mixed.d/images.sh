# What our brokers make of Kafka's metadata log, by the snapshots they write of it: at the place of each, Kafka's own classes load the
# controllers' log from its first record on and the snapshot, and both images must be equal in every part (java/Images.java). First for
# the cluster of the parts before, then for one with every kind of record that an admin can cause: replayed by a broker that was there,
# begun from Kafka's snapshot by one that came later, loaded by a broker of Kafka that goes on from our snapshot.
KAFKAS=$WORK/images-kafka
images() {
  if [ -d "$OURS" ]; then same_images "images of the parts before" "$QUORUM" "$QUORUM/3001" "$QUORUM/1" "$OURS/2" "$OURS/3"; fi
  local -x BASE_PROPERTIES='' COMMAND_CONFIG='' # the second cluster has security settings of its own
  start_history_cluster
  make_history 1 1 2
  start_ours "$WORK/images-late" --brokers 1 --first-id 3 --port $((PORT + 170)) --quorum "$KAFKAS" --properties "$WORK/images.properties"
  verdict $? "images: a broker that comes later begins from Kafka's snapshot" "$(tail -n 3 "$WORK/images-late.start")"
  make_history 2 2 3
  wait_snapshot "$WORK/images-ours/2"; wait_snapshot "$WORK/images-late/3"
  "$HERE/../cluster" stop "$WORK/images-late"
  tool ClusterTool unregister --bootstrap-server "127.0.0.1:$((PORT + 140))" --id 3 >"$WORK/unregister.txt"
  verdict $? "images: the later one is unregistered" "$(tail -n 3 "$WORK/unregister.txt")"
  wait_snapshot "$WORK/images-ours/2"
  same_images "images of ours" "$KAFKAS" "$KAFKAS/1" "$WORK/images-ours/2" "$WORK/images-late/3"
  kafka_goes_on
}

# Access control, tokens and their login are Kafka's here; ours only keep them.
start_history_cluster() {
  local common=("metadata.log.max.record.bytes.between.snapshots=3000")
  printf '%s\n' "${common[@]}" authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer \
    'super.users=User:ANONYMOUS;User:admin' delegation.token.secret.key=secret >"$WORK/images-kafka.properties"
  printf '%s\n' "listeners=PLAINTEXT://127.0.0.1:$((PORT + 140)),SASL_PLAINTEXT://127.0.0.1:$((PORT + 142))" sasl.enabled.mechanisms=PLAIN \
    'listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="secret";' \
    >"$WORK/images-kafka.properties.1"
  printf '%s\n' "${common[@]}" allow_unenforced_acls=true >"$WORK/images.properties"
  start_kafka "$KAFKAS" --brokers 1 --controllers 1 --expect 2 --port $((PORT + 140)) --properties "$WORK/images-kafka.properties"
  start_ours "$WORK/images-ours" --brokers 1 --first-id 2 --port $((PORT + 160)) --quorum "$KAFKAS" --properties "$WORK/images.properties" ||
    { cat "$WORK/images-ours.start" >&2; exit 1; }
}

make_history() { # N BROKER BROKER
  java_client MetadataHistory "127.0.0.1:$((PORT + 140))" "127.0.0.1:$((PORT + 142))" "$@" >"$WORK/history-$1.txt" 2>&1
  verdict $? "images: history $1" "$(grep -v WARN "$WORK/history-$1.txt" | head -n 5)"
}

# A Kafka broker on the directory that ours has left: it begins with our snapshot, and its next one tells what it made of it.
kafka_goes_on() {
  local pid="$WORK/images-ours/2.pid"
  "$HERE/../cluster" kill "$WORK/images-ours" 2 TERM; gone "$pid"
  sed "s|^node.id=.*|node.id=2|; s|^listeners=.*|listeners=PLAINTEXT://127.0.0.1:$((PORT + 160))|; s|^log.dirs=.*|log.dirs=$WORK/images-ours/2|" \
    "$KAFKAS/1.properties" >"$KAFKAS/2.properties"
  "$KAFKA" resume "$KAFKAS" 2 >"$WORK/resume.txt" 2>&1
  verdict $? "images: Kafka starts on our snapshot" "$(tail -n 3 "$WORK/resume.txt")"
  make_history 3 1 2
  wait_snapshot "$WORK/images-ours/2"
  same_images "images of Kafka that began with ours" "$KAFKAS" "$WORK/images-ours/2"
}

newest_snapshot() { find "$1/__cluster_metadata-0" -name '*-*.checkpoint' | sort | tail -n 1; } # DIRECTORY
has_newer() { [ "$(newest_snapshot "$1")" != "$2" ]; }
wait_snapshot() { # DIRECTORY: one that holds all there is now; records while nothing happens bring it
  within 120 has_newer "$1" "$(newest_snapshot "$1")" || say FAILED "no further snapshot in $1"
}
same_images() { # NAME KAFKAS DIRECTORY...
  local name=$1 log=$2/3000/__cluster_metadata-0; shift 2
  if java_client Images "$log" "${@/%//__cluster_metadata-0}" >"$WORK/images.txt" 2>&1; then say passed "$name: $(tail -n 2 "$WORK/images.txt" | paste -sd' ')"
  else say FAILED "$name: $(grep -v WARN "$WORK/images.txt" | cut -c1-2000 | tail -n 20)"; fi
}
