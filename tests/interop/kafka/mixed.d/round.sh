# Leadership goes round among Kafka's broker and ours under an idempotent acks=all producer. Compared: every acknowledged record is
# there once, in order, at its offset; the logs of the three replicas, byte for byte.
round() {
  start_ledger round "$SECONDS_ROUND" 2000
  end_ledger "leadership going round" round
  compare "leadership going round" round
}
