# Topics with min ISR 2 and two or three replicas; one of ours, then Kafka's is killed, comes back, is stopped cleanly, comes back.
# Compared: what the controllers' log says, record by record. A replica that falls out below min ISR is eligible to lead; one that
# comes back after a kill is taken out of the eligible before it is registered; one that was stopped cleanly stays until it is in sync.
# acks=all is refused meanwhile. A broker that comes back at once is let in when the session of the one before has ended.
fencing() {
  fence 2 1 3
  fence 1 2 3
}

fence() { # VICTIM OTHER THIRD
  local victim=$1 other=$2 name both three
  name="fencing, $(kind_of "$1")"
  local pair=pair-$1 triple=triple-$1
  both=$(sorted "$1" "$2"); three=1,2,3
  create "$pair" "$victim:$other" 2
  create "$triple" "$victim:$other:$3" 2
  produce "$victim" "$pair" all before 1 10 && produce "$victim" "$triple" all before 1 10 || say FAILED "$name: $(cat "$WORK/produce.txt")"

  local mark; mark=$(last_event "$victim" "$pair")
  signal "$victim" KILL
  within 60 isr_is "$other" "$pair" && within 60 isr_is "$(sorted "$other" "$3")" "$triple"
  verdict $? "$name: killed, it is fenced" "in sync: $(isr "$pair") and $(isr "$triple")"
  refused "$name" "$other" "$pair"
  produce "$other" "$triple" all between 1 10 || say FAILED "$name: acks=all with two of three: $(cat "$WORK/produce.txt")"
  come_back "$name, after a kill" "$victim" "$pair" "$triple"
  told "$name: killed, out of the eligible before it is registered" <(history "$victim" "$pair" "$mark") \
    "isr $other elr $victim" "elr -" register unfence "isr $both"
  told "$name: killed with two others in sync, never eligible" <(history "$victim" "$triple" "$mark") "isr $(sorted "$other" "$3")" register unfence "isr $three"

  mark=$(last_event "$victim" "$pair")
  signal "$victim" TERM; gone "$(place_of "$victim")/$victim.pid"
  come_back "$name, at once after a clean stop" "$victim" "$pair" "$triple"
  told "$name: stopped cleanly, eligible until it is in sync" <(history "$victim" "$pair" "$mark") \
    "isr $other elr $victim" register unfence "isr $both elr -"
}
sorted() { printf '%s\n' "$@" | sort -n | paste -sd,; }

refused() { # NAME LEADER TOPIC
  ! echo refused | kcat -b "$(address_of "$2")" -P -t "$3" -p 0 -X acks=all -X retries=0 2>"$WORK/produce.txt" && grep -q 'Not enough in-sync' "$WORK/produce.txt"
  verdict $? "$1: acks=all is refused below min ISR" "$(cat "$WORK/produce.txt")"
}

# 9 s is the controllers' session, which a broker that comes back at once waits for; how long a JVM takes to start is not looked at.
come_back() { # NAME BROKER TOPIC TOPIC
  local began; began=$(now_ms)
  resume "$2"
  local took=$(($(now_ms) - began))
  within 60 isr_is "$both" "$3" && within 60 isr_is "$three" "$4"
  verdict $? "$1: in sync again, serving $took ms after its start" "in sync: $(isr "$3") and $(isr "$4")"
  [ "$2" = 1 ] || [ "$took" -lt 40000 ] || say FAILED "$1: $took ms until it serves"
}

history() { # BROKER TOPIC [MARK]: what came behind that offset
  java_client PartitionHistory "$QUORUM/3000/__cluster_metadata-0/00000000000000000000.log" "$2" "$1" | awk -v mark="${3:-0}" '$1 > mark'
}
last_event() { history "$@" | awk 'END { print $1 }'; } # BROKER TOPIC
# FILE tells of exactly these events, in this order. Left out is what a stop makes a matter of chance: a broker that leads nothing needs no
# controlled shutdown, and one that has stopped may be fenced twice.
told() { # NAME FILE EVENT...
  local name=$1 found; found=$(sed -E 's/^[0-9]+ (partition )?//; s/ ?leader .*//; /^(fence|shutdown)?$/d' "$2"); shift 2
  [ "$found" = "$(printf '%s\n' "$@")" ]
  verdict $? "$name" "$(paste -sd';' <<<"$found")"
}
