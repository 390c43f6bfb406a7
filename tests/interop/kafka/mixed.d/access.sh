# shellcheck shell=bash
# Only with --secure. A SCRAM user, rules and a quota are made through Kafka's broker, then through ours, and taken away again. Compared:
# what a producer of that user is told by each kind of broker after each step, and what the controller tells it through them
# (java/Access.java). Meanwhile Kafka's follower renews its session at ours.
access() {
  local maker
  create followed 2:1 1
  for maker in 1 2; do
    java_client Access "$BOOTSTRAP" $maker 1 2 >"$WORK/access.txt" 2>&1
    verdict $? "access: a user, rules and a quota made through $(kind_of $maker) count at both kinds" "$(grep -A 3 '^Exception' "$WORK/access.txt")"
  done
  within 30 renewed
  verdict $? "access: sessions are renewed at our broker, and none is refused" "$(cat "$WORK/renewals.txt")"
}

renewed() {
  curl -sf "http://$(cat "$OURS/2.admin")/metrics" | grep '^kafka_.*_reauthentication_total{.*mechanism="PLAIN"' >"$WORK/renewals.txt"
  grep -q 'successful_.* [1-9]' "$WORK/renewals.txt" && ! grep -q 'failed_.* [1-9]' "$WORK/renewals.txt"
}
