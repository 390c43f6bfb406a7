# What the parts of tests/interop/kafka/mixed share: the cluster, waiting, comparing. Sourced; needs HERE, KAFKA, PORT and SECURE.
#
# Broker 1 is Apache Kafka's; 2 and 3 are ours. TAKEN is for a broker of ours on Kafka's directory.
JARS=$("$KAFKA" jars >/dev/null; "$KAFKA" jars)
WORK=${KEEP:-$(mktemp -d)} failures=0
QUORUM=$WORK/kafka OURS=$WORK/ours TAKEN=$WORK/taken
STARTED=()   # PROGRAM DIR of every cluster that must be stopped, the last first
PARTITIONS=6
mkdir -p "$WORK/classes"
export KAFKA_PATIENCE=${KAFKA_PATIENCE:-240} PATIENCE=${PATIENCE:-90} # a machine that others use is slow
BOOTSTRAP=127.0.0.1:$PORT,127.0.0.1:$((PORT + 100)),127.0.0.1:$((PORT + 103))
# Nodes, Java clients and kcat find their security settings through these. Clients log in as a super user.
export BASE_PROPERTIES='' COMMAND_CONFIG=''
if [ -n "$SECURE" ]; then
  env -C "$HERE" python3 -m harness.secured "$(realpath "$WORK")" PLAINTEXT ADMIN || exit 1
  export BASE_PROPERTIES=$WORK/node.properties COMMAND_CONFIG=$WORK/admin-PLAIN.properties KCAT_CONFIG=$WORK/admin.kcat
  export KAFKA_JVM=${KAFKA_JVM:--XX:+UseSerialGC -XX:TieredStopAtLevel=1} # or four JVMs with TLS start too slowly on two cores
fi

finish() {
  local rc=$? i
  trap - EXIT
  jobs -p | xargs -r kill 2>/dev/null
  for ((i = ${#STARTED[@]} - 2; i >= 0; i -= 2)); do
    wake "${STARTED[i + 1]}"
    "${STARTED[i]}" stop "${STARTED[i + 1]}" >/dev/null 2>&1
  done
  [ -n "${KEEP:-}" ] || rm -rf "$WORK"
  exit $rc
}
trap finish EXIT; trap 'exit 130' INT TERM
wake() { # DIR: a process that is paused cannot end
  local file
  for file in "$1"/*.pid; do if [ -e "$file" ]; then kill -CONT "$(cat "$file")" 2>/dev/null; fi; done
}
say() { printf '%s: %s\n' "$1" "$2"; if [ "$1" = FAILED ]; then failures=$((failures + 1)); fi; }
verdict() { # RC NAME WHY-NOT: RC of the command that was to succeed
  if [ "$1" = 0 ]; then say passed "$2"; else say FAILED "$2${3:+: $3}"; fi
}
within() { # SECONDS COMMAND...: until it succeeds
  local end=$((SECONDS + $1)); shift
  until "$@"; do [ $SECONDS -lt $end ] || return 1; sleep 0.2; done
}
now_ms() { date +%s%3N; }

# ---- brokers
start_kafka() { # DIR OPTIONS...
  STARTED+=("$KAFKA" "$1")
  "$KAFKA" start "$@" >"$1.start" 2>&1 || { cat "$1.start" >&2; exit 1; }
}
start_ours() { # DIR OPTIONS...
  STARTED+=("$HERE/../cluster" "$1")
  "$HERE/../cluster" start "$@" >"$1.start" 2>&1
}
# Small snapshots, so that there are some; few partitions of __consumer_offsets, so that all of them have groups.
start_cluster() {
  printf '%s\n' metadata.log.max.record.bytes.between.snapshots=5000 offsets.topic.num.partitions=4 >"$WORK/properties"
  start_kafka "$QUORUM" --brokers 1 --controllers 3 --expect 3 --port "$PORT" --properties "$WORK/properties"
  printf '%s\n' default.replication.factor=3 offsets.topic.replication.factor=3 min.insync.replicas=2 >>"$WORK/properties"
  start_ours "$OURS" --brokers 2 --first-id 2 --port $((PORT + 100)) --quorum "$QUORUM" --properties "$WORK/properties" ||
    { cat "$OURS.start" >&2; exit 1; }
}
replace_controllers() { # one after the other, on their directories
  local id
  for id in 3000 3001 3002; do
    "$KAFKA" kill "$QUORUM" $id TERM; gone "$QUORUM/$id.pid"
    printf '%s\n' admin.listen= network.threads=3 >>"$QUORUM/$id.properties"
    "$HERE/../cluster" resume "$QUORUM" $id
    verdict $? "our controller takes the place of $id"
  done
}
program_of() { case $1 in 1) echo "$KAFKA";; *) echo "$HERE/../cluster";; esac; }
place_of() { case $1 in 1) echo "$QUORUM";; *) echo "$OURS";; esac; }
directory_of() { echo "$(place_of "$1")/$1"; }
kind_of() { case $1 in 1) echo Kafka;; *) echo ours;; esac; }
address_of() { case $1 in 1) echo "127.0.0.1:$PORT";; *) echo "127.0.0.1:$((PORT + 94 + 3 * $1))";; esac; }
signal() { "$(program_of "$1")" kill "$(place_of "$1")" "$1" "$2"; } # BROKER SIGNAL
resume() { # BROKER
  "$(program_of "$1")" resume "$(place_of "$1")" "$1" >"$WORK/resume.txt" 2>&1 || say FAILED "broker $1 does not come back: $(tail -n 3 "$WORK/resume.txt")"
}
ended() { ! kill -0 "$1" 2>/dev/null; } # PID
gone() { within 120 ended "$(cat "$1")" || say FAILED "$1 does not end"; } # PIDFILE

# ---- clients: Java that is compiled once, Kafka's tools
java_client() { # CLASS ARGUMENTS...
  if [ ! -e "$WORK/classes/$1.class" ]; then javac -implicit:class -cp "$JARS/*" -sourcepath "$HERE/java" -d "$WORK/classes" "$HERE/java/$1.java" || exit 1; fi
  java -XX:TieredStopAtLevel=1 -cp "$WORK/classes:$JARS/*" "$@"
}
java_tool() { # CLASS ARGUMENTS...: some tools want the login where they want the address
  local word words=()
  for word; do
    if [ "$word" = --bootstrap-server ] && [ -n "$COMMAND_CONFIG" ]; then words+=(--command-config "$COMMAND_CONFIG"); fi
    words+=("$word")
  done
  timeout 120 java -XX:TieredStopAtLevel=1 -cp "$JARS/*" "${words[@]}" 2>&1
}
tool() { java_tool "org.apache.kafka.tools.$1" "${@:2}"; } # CLASS ARGUMENTS...
create() { # TOPIC REPLICAS MIN_ISR: one partition; REPLICAS as ID:ID, the first one leads
  tool TopicCommand --bootstrap-server "$BOOTSTRAP" --create --topic "$1" --replica-assignment "$2" --config "min.insync.replicas=$3" >"$WORK/create.txt" ||
    say FAILED "topic $1 cannot be created: $(tail -n 3 "$WORK/create.txt")"
}
produce() { # BROKER TOPIC ACKS WORD FROM TO: records WORD FROM ... WORD TO to partition 0
  seq -f "$4 %.0f" "$5" "$6" | kcat -b "$(address_of "$1")" -P -t "$2" -p 0 -X acks="$3" -X message.timeout.ms=20000 2>"$WORK/produce.txt"
}
start_ledger() { # TOPIC SECONDS MOVE_MS
  java_client Ledger "$BOOTSTRAP" "$1" $PARTITIONS "$2" "$3" >"$WORK/$1.txt" 2>&1 &
  ledger=$!
}
written() { [ -n "$(find "$(directory_of 1)/$1-0" -name '*.log' -size +0 2>/dev/null)" ]; } # TOPIC
wait_written() { # TOPIC: all replicas are there and take records
  within 120 all_in_sync "$1" $PARTITIONS && within 60 written "$1" || say FAILED "$1: nothing is written"
}
end_ledger() { # NAME TOPIC
  if wait "$ledger"; then say passed "$1: $(grep -o 'ledger: .*' "$WORK/$2.txt")"; else say FAILED "$1: $(grep -v WARN "$WORK/$2.txt" | tail -n 5)"; fi
}
start_readers() { # TOPIC SECONDS MOVE_MS
  java_client Readers "$BOOTSTRAP" "$1" 4 "$2" "$3" >"$WORK/readers-$1.txt" 2>"$WORK/readers-$1.err" &
  readers=$!
}
end_readers() { # NAME TOPIC
  if wait "$readers"; then say passed "$1: $(grep -o 'readers: .*' "$WORK/readers-$2.txt")"
  else say FAILED "$1: $(cat "$WORK/readers-$2.txt"; grep -v WARN "$WORK/readers-$2.err" | tail -n 5)"; fi
}

# ---- what the cluster says
# All topics are asked for: a topic that is named in the question would be made by it.
listed() { kcat -b "${2:-$BOOTSTRAP}" -L 2>/dev/null | awk -v topic="\"$1\"" '/^  topic "/ { on = $2 == topic } on'; } # TOPIC [ADDRESS]
leader() { listed "$1" | sed -n 's/.*partition 0, leader \(-*[0-9]*\),.*/\1/p'; } # TOPIC
isr() { listed "$1" | sed -n 's/.*partition 0,.*isrs: \([0-9,]*\).*/\1/p' | tr , '\n' | sort -n | paste -sd,; } # TOPIC
leads() { [ "$(leader "$2")" = "$1" ]; } # BROKER TOPIC
isr_is() { [ "$(isr "$2")" = "$1" ]; } # BROKERS TOPIC
all_in_sync() { # TOPIC PARTITIONS: with all three brokers
  [ "$(listed "$1" | sed -n 's/.*isrs: //p' | grep -c '^[0-9]*,[0-9]*,[0-9]*$')" = "$2" ]
}
wait_in_sync() { # TOPIC
  within 240 all_in_sync "$1" "${2:-$PARTITIONS}" || say FAILED "$1: not all replicas are in sync"
}

# ---- logs of replicas
content() { { cat "${@:2}" 2>/dev/null || echo "broker $1 has none"; } | sha256sum; } # BROKER FILE...: like no other's where there is none
alike() { # TOPIC PARTITIONS: what is in sync may be a fetch behind
  "$HERE/../logs-alike" "$1" "$2" 10 "$(directory_of 1)" "$(directory_of 2)" "$(directory_of 3)"
}
compare() { # NAME TOPIC
  wait_in_sync "$2"
  alike "$2" $PARTITIONS
  verdict $? "$1: the logs of all replicas are alike" "they differ"
}
