# A broker of ours, then Kafka's, is killed and comes back under an idempotent acks=all producer: what it had alone is cut off.
# Compared as in round.
kills() {
  start_ledger kills 75 0
  wait_written kills
  sleep 3; signal 2 KILL # the ledger writes meanwhile: these are how long it does, not what is waited for
  sleep 12; resume 2
  wait_in_sync kills
  signal 1 KILL
  sleep 12; resume 1
  wait_in_sync kills
  end_ledger "each side killed" kills
  compare "each side killed" kills
}
