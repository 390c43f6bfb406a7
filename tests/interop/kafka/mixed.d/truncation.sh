# A leader is killed with records that no other replica has; the follower leads, writes at the same offsets, and the killed one comes
# back: it must cut its own records off. So too a leader whose last epoch has no record. Ours leads and Kafka's follows, and the
# other way round. Compared: logs and epochs of both replicas, byte for byte; what a consumer reads with what was written.
truncation() {
  truncate_leader 2 1
  truncate_leader 1 2
}

truncate_leader() { # LEADER FOLLOWER
  local leader=$1 follower=$2 name
  name="truncation, led by $(kind_of "$1")"
  local tail=tail-$1 empty=empty-$1
  create "$tail" "$leader:$follower" 1
  create "$empty" "$follower:$leader" 1
  produce "$leader" "$tail" all base 1 100 && produce "$follower" "$empty" all base 1 100 || say FAILED "$name: $(cat "$WORK/produce.txt")"
  java_client Lead "$BOOTSTRAP" "$empty" "$leader" 2>"$WORK/lead.txt" || say FAILED "$name: $(tail -n 3 "$WORK/lead.txt")"
  leave_behind "$name" "$leader" "$follower" "$tail"
  within 60 leads "$follower" "$tail" && within 60 leads "$follower" "$empty"
  verdict $? "$name: the follower leads" "$(leader "$tail") and $(leader "$empty") lead"
  produce "$follower" "$tail" 1 after 1 20 && produce "$follower" "$empty" 1 after 1 20 || say FAILED "$name: $(cat "$WORK/produce.txt")"
  resume "$leader"
  settle "$name" "$tail" "$leader" "$follower"
  settle "$name, without a record in its epoch" "$empty" "$leader" "$follower"
  if [ "$leader" != 1 ]; then
    grep -q "truncated $tail-0 from 15[01] to 10[01]: " "$(place_of "$leader")/$leader.out"
    verdict $? "$name: it says so: $(grep -o "truncated $tail-0.*" "$(place_of "$leader")/$leader.out" | head -n 1)" "no such line in its log"
  fi
}

# The follower's fetch that waits at the leader is answered with the first record, the follower asks no more: the rest is the leader's
# alone.
leave_behind() { # NAME LEADER FOLLOWER TOPIC
  signal "$3" STOP
  produce "$2" "$4" 1 first 1 1 && produce "$2" "$4" 1 only-here 1 50 || say FAILED "$1: $(cat "$WORK/produce.txt")"
  grep -qa only-here "$(directory_of "$2")/$4-0/"*.log && ! grep -qa only-here "$(directory_of "$3")/$4-0/"*.log
  verdict $? "$1: the leader alone has the tail" "the follower has it, too"
  signal "$2" KILL
  signal "$3" CONT
}

settle() { # NAME TOPIC BROKER BROKER
  local topic=$2 a=$3 b=$4
  within 60 isr_is 1,2 "$topic" || say FAILED "$1: $topic is in sync with $(isr "$topic") only"
  within 10 same_files "$topic" "$a" "$b"
  verdict $? "$1: logs and epochs are alike" "$(diff <(files_of "$a" "$topic") <(files_of "$b" "$topic") | tr '\n' ' ')"
  kcat -b "$BOOTSTRAP" -C -t "$topic" -p 0 -o beginning -e -q 2>/dev/null | grep -v '^first' | diff - <(seq -f 'base %.0f' 100; seq -f 'after %.0f' 20) >"$WORK/read.txt"
  verdict $? "$1: what is read is what was written to who led" "$(head -n 3 "$WORK/read.txt")"
}
files_of() { local directory; directory=$(directory_of "$1")/$2-0; content "$1" "$directory"/*.log; cat "$directory/leader-epoch-checkpoint"; }
same_files() { cmp -s <(files_of "$2" "$1") <(files_of "$3" "$1"); } # TOPIC BROKER BROKER
