# The end of a log that a client was told never falls, whoever leads next. A leader is killed when the follower that comes to lead does
# not know its last high watermark, and the third replica is paused while it is in sync, so that the new leader cannot learn it: it may
# refuse to say (OFFSET_NOT_AVAILABLE), but not say less. Compared: what a client is told before and after, by ours and by Kafka's.
latest() {
  latest_of 3 1
  latest_of 1 3
}

latest_of() { # NEXT THIRD: broker 2 leads first
  local next=$1 third=$2 topic=latest-$1 name="latest offset, $(kind_of "$1") comes to lead"
  local told
  create "$topic" "2:$next:$third" 1
  produce 2 "$topic" all first 1 100 || say FAILED "$name: $(cat "$WORK/produce.txt")"
  produce 2 "$topic" all last 1 1 || say FAILED "$name: $(cat "$WORK/produce.txt")"
  signal "$next" STOP
  told=$(end_of 2 "$topic")
  signal 2 KILL
  signal "$next" CONT
  sleep 4; signal "$third" STOP # within its session of 9 s it counts as in sync, and that of the killed one ends before
  within 30 leads_at "$next" "$topic"
  verdict $? "$name" "it does not, but $(leader "$topic")"
  look "$name" "$next" "$topic" "$told"
  signal "$third" CONT
  resume 2
  within 90 isr_is 1,2,3 "$topic" || say FAILED "$name: in sync are $(isr "$topic") only"
}

# As long as two are in sync; a look that tells nothing is no answer.
look() { # NAME LEADER TOPIC TOLD
  local looks=0 less=0 end
  while [ $looks -lt 200 ] && listed "$3" "$(address_of "$2")" | grep -q 'isrs: [0-9]*,[0-9]'; do
    end=$(end_of "$2" "$3"); looks=$((looks + 1))
    if [ -n "$end" ] && [ "$end" -lt "$4" ]; then less=$((less + 1)); fi
  done
  [ $looks -gt 0 ] && [ $less = 0 ]
  verdict $? "$1: of $looks looks none tells less than the $4 told before" "$less do"
}
end_of() { timeout 3 kcat -b "$(address_of "$1")" -Q -t "$2:0:-1" 2>/dev/null | sed -n 's/.* offset \([0-9][0-9]*\)$/\1/p'; } # BROKER TOPIC
leads_at() { listed "$2" "$(address_of "$1")" | grep -q "partition 0, leader $1,"; } # BROKER TOPIC, as it knows itself
