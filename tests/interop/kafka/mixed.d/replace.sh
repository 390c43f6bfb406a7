# Kafka's broker is stopped, ours stands on its directory with its id, and gives it back, under an idempotent acks=all producer, a group
# and a reader of its lag, while leadership goes round. Compared as in round and coordinators; Kafka's dump of the directory in between
# and in the end; Kafka has no word of damage.
replace() {
  local name="a broker replaced, there and back"
  start_ledger replace 70 5000
  start_readers replace 75 0
  wait_written replace
  signal 1 TERM; gone "$QUORUM/1.pid"
  take_over
  wait_in_sync replace
  sleep 5 # ours leads and follows there for a while: this is how long, not what is waited for
  "$HERE/../cluster" kill "$TAKEN" 1 TERM; gone "$TAKEN/1.pid"
  clean_files "$name, as ours left it"
  resume 1
  wait_in_sync replace
  end_ledger "$name" replace
  end_readers "$name" replace
  compare "$name" replace
  ! grep -iE 'corrupt|recovering|unclean|rebuil' "$QUORUM/1.out" >"$WORK/damage.txt"
  verdict $? "$name: Kafka found no damage" "$(head -n 3 "$WORK/damage.txt")"
}

take_over() {
  { cat "$WORK/properties"; echo "log.dirs=$QUORUM/1"; } >"$WORK/taken.properties"
  start_ours "$TAKEN" --brokers 1 --first-id 1 --port "$PORT" --quorum "$QUORUM" --properties "$WORK/taken.properties"
  verdict $? "our broker stands on Kafka's directory with its id" "$(tail -n 3 "$TAKEN.start")"
}

clean_files() { # NAME
  local files
  files=$(find "$QUORUM/1/"{replace,__consumer_offsets}-* \( -name '*.log' -o -name '*.index' -o -name '*.timeindex' -o -name '*.snapshot' \) | sort | paste -sd,)
  tool DumpLogSegments --deep-iteration --files "$files" >"$WORK/dump.txt" &&
    ! grep -E 'Found [0-9]+ invalid|ismatch|isvalid: false|Exception|orrupt|Could not|out of order' "$WORK/dump.txt" >"$WORK/complaints.txt"
  verdict $? "$1: Kafka's dump has no complaint of $(tr , '\n' <<<"$files" | wc -l) files" "$(head -n 3 "$WORK/complaints.txt")"
}
