// Many short failures that overlap, under busy producers. No disk loses what the manual promises, so the
// replicas are checked all the time.
#include "faults/faults.h"
#include "os/network.h"
#include "world/in_sync.h"

namespace tributary::sim::daemon {
namespace {

constexpr Nanos kTurmoil = 25 * kSecond, kBusyPace = 150 * kMillisecond, kLookPause = 150 * kMillisecond;

// Mostly shorter than it takes to notice it, and sometimes longer.
void last(Dice& dice) { dice.wait_up_to(dice.pick({kSecond, 8 * kSecond})); }

void die(const Scene& at, Node& node) {
  at.day.has(Feature::kFlush) && at.dice.one_in(2) ? node.cut_power() : node.kill();
  last(at.dice);
  node.start();
}

void hang(const Scene& at, Node& node) {
  say("pause {}", node.name());
  os::pause(*node.process);
  last(at.dice);
  say("resume {}", node.name());
  os::resume(*node.process);
}

void lose_lines(const Scene& at, Node& node) {
  const uint64_t ways = 1 + at.dice.below(3);
  const Nodes others = at.dice.some(at.all_but(node), 1 + at.dice.below(3));
  for (const auto change : {os::cut, os::heal}) {
    for (const Node* other : others) {
      say("{} the line between {} and {}", change == os::cut ? "cut" : "heal", node.name(), other->name());
      if (ways != 1) change(node.machine, other->machine);
      if (ways != 2) change(other->machine, node.machine);
    }
    if (change == os::cut) last(at.dice);
  }
}

void lag(const Scene& at, Node& node) {
  const Nanos delay = at.dice.pick({30 * kMillisecond, 500 * kMillisecond});
  const bool is_network = at.dice.one_in(2);
  say("{} of {} takes up to {} ms", is_network ? "a packet" : "a sync", node.name(), delay / kMillisecond);
  const auto set = [&](Nanos more) {
    if (is_network) node.machine.network_delay = more;
    for (Disk& disk : disks_of(node.machine)) disk.sync_time = Disk::kUsualSyncTime + (is_network ? 0 : more);
  };
  set(delay);
  last(at.dice);
  set(0);
}

void elect(const Scene& at, Node&) { at.cluster.tool("topic elect --all --timeout 2s"); }

void keep_troubling(const Scene& at, Node& node, Nanos end) {
  const Nanos rest = at.dice.pick({3 * kSecond, 6 * kSecond}) * std::ssize(at.cluster.nodes);
  for (at.dice.wait_up_to(rest); os::now() < end;
       at.dice.wait_up_to(std::clamp<Nanos>(end - os::now(), 0, rest))) {
    if (!node.runs()) found("crash", "{} has ended: {}", node.name(), node.process->errors);
    at.dice.pick({die, die, hang, lose_lines, lose_lines, lag, elect})(at, node);
  }
}

}  // namespace

void turmoil(const Scene& at) {
  const Nanos end = os::after(kTurmoil), pace = std::exchange(at.day.pace, kBusyPace);
  std::vector<os::Thread*> troubles;
  for (Node* node : at.cluster.nodes) {
    troubles.push_back(&os::start_thread(os::current_process(), [&at, node, end, seed = at.dice.next()] {
      Dice dice(seed);
      keep_troubling({at.day, at.cluster, dice}, *node, end);
    }));
  }
  for (; !std::ranges::all_of(troubles, &os::Thread::has_ended); os::sleep(kLookPause)) {
    if (&at.cluster == &at.day.region)
      check_in_sync(at.cluster, at.day.ledger, at.day.ledger.topic("orders"));
  }
  at.day.pace = pace;
}

}  // namespace tributary::sim::daemon
