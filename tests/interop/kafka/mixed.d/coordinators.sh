# A classic group whose members come and go reads and commits while the leadership of __consumer_offsets, and so its coordinator, goes
# round among Kafka's broker and ours. Compared: commits with what new owners and a reader of lag are told (java/Readers.java); the
# replicas of __consumer_offsets, byte for byte; and Kafka's decoder reads them all.
coordinators() {
  start_ledger coordinators "$SECONDS_ROUND" 0
  start_readers coordinators "$((SECONDS_ROUND + 5))" 2000
  end_ledger "coordinators going round, the ledger" coordinators
  end_readers "coordinators going round" coordinators
  wait_in_sync __consumer_offsets 4
  alike __consumer_offsets 4
  verdict $? "coordinators going round: __consumer_offsets is alike everywhere" "it differs"
  decode_offsets
}

decode_offsets() {
  local files broker
  for broker in 1 2 3; do
    files=$(ls "$(directory_of $broker)"/__consumer_offsets-*/*.log | paste -sd,)
    tool DumpLogSegments --offsets-decoder --deep-iteration --files "$files" >"$WORK/offsets-$broker.txt" || say FAILED "the dump of broker $broker"
    ! grep -iE 'could not|exception|invalid|unknown|unable' "$WORK/offsets-$broker.txt" >"$WORK/complaints.txt" && grep -q 'offset_commit\|"group"' "$WORK/offsets-$broker.txt"
    verdict $? "Kafka decodes the $(grep -c ' key: ' "$WORK/offsets-$broker.txt") group records of broker $broker" "$(head -n 3 "$WORK/complaints.txt")"
  done
}
