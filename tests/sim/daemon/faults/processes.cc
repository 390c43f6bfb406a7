// What happens to processes, machines and identities.
#include <csignal>

#include "faults/faults.h"

namespace tributary::sim::daemon {
namespace {

// Any subset dies at once, most often all. Writes go on before the last one is back.
void kill_together(const Scene& at) {
  const Nodes& all = at.cluster.nodes;
  const Nodes victims = at.dice.some(all, at.dice.one_in(2) ? all.size() : 1 + at.dice.below(all.size()));
  for (Node* node : victims) node->kill();
  for (Node* node : std::span(victims).first(victims.size() - 1)) {
    at.dice.wait_up_to(3 * kSecond);
    node->start();
  }
  at.expect_writes();
  victims.back()->start();
}

// The in-sync replicas shrink, and the nodes return in another order.
void kill_in_turn(const Scene& at) {
  const Nodes victims = at.dice.some(at.cluster.nodes, 2 + at.dice.below(at.cluster.nodes.size() - 1));
  for (Node* node : victims) {
    node->kill();
    at.dice.wait_up_to(3 * kSecond);
  }
  for (Node* node : at.dice.some(victims)) {
    node->start();
    at.dice.wait_up_to(3 * kSecond);
  }
}

// A node dies between two changes of its files, also while it starts or stops.
void die_at_work(const Scene& at, bool loses_power) {
  Node& node = at.important_node();
  Disk& disk = node.disk(at.dice.pick(node.log_dirs));
  disk.on_countdown = [&node, loses_power] { loses_power ? node.cut_power() : node.kill(); };
  for (uint64_t left = 1 + at.dice.below(3); left > 0; --left) {
    disk.countdown = 1 + at.dice.below(at.dice.pick({10U, 100U, 1000U}));
    if (at.dice.one_in(4)) os::send_signal(*node.process, SIGTERM);
    if (!os::wait_for_end(*node.process, os::after(10 * kSecond))) disk.on_countdown();
    disk.countdown = 0;
    if (at.dice.one_in(2)) at.expect_writes();
    node.start();
  }
}

void power_cut_of_all(const Scene& at) {
  for (Node* node : at.cluster.nodes) node->cut_power();
  for (Node* node : at.dice.some(at.cluster.nodes)) {
    at.dice.wait_up_to(3 * kSecond);
    node->start();
  }
}

// Each node is stopped as soon as health allows it.
void rolling_restart(const Scene& at) {
  for (Node* node : at.dice.some(at.cluster.nodes, 3)) {
    at.recover();
    node->stop();
    at.expect_writes();
    node->start();
  }
}

// One node is dead. Health must say so, and if `broker can-stop` allows it, another one is stopped.
void stop_a_second(const Scene& at) {
  Node& first = at.any_node();
  first.kill();
  os::sleep(kNotice);
  at.day.ask_health(at.cluster, {&first});
  for (Node* second : at.all_but(first)) {
    if (!at.cluster.tool("broker can-stop {}", second->id())) continue;
    second->stop();
    at.expect_writes();
    at.expect_controller();
    second->start();
    break;
  }
  first.start();
}

// A broker is stopped while requests wait in it for a controller.
void stop_without_controller(const Scene& at) {
  Node& broker = *at.dice.pick(at.cluster.brokers());
  Nodes voters = at.cluster.controllers();
  std::erase(voters, &broker);
  for (Node* voter : voters) os::pause(*voter->process);
  say("the other voters hang");
  std::vector<os::Thread*> commands;
  for (const char* line : {"topic create late --if-not-exists",
                           "config set --topic probe segment.ms=99999999", "group describe late"}) {
    Words words = at.cluster.command(line);
    *(std::ranges::find(words, "-X") + 1) = broker.address(kClientPort);
    commands.push_back(&os::start_thread(os::current_process(), [words] { run_tool(words); }));
  }
  at.dice.wait_up_to(kSecond);
  broker.stop();
  for (Node* voter : voters) os::resume(*voter->process);
  broker.start();
  for (os::Thread* command : commands) os::join(*command);
}

// Meanwhile logs are compacted, uploaded and deleted.
void long_absence(const Scene& at) {
  Node& node = *at.dice.pick(at.cluster.brokers());
  at.dice.one_in(2) ? node.kill() : node.stop();
  os::sleep(20 * kSecond);
  const Nanos pace = std::exchange(at.day.pace, 4 * kSecond);
  os::sleep(at.dice.pick({90 * kSecond, 90 * kSecond, 5 * kMinute}));
  at.day.pace = pace;
  node.start();
  at.recover();
  at.cluster.tool("topic elect --all");
}

// Nothing fails. Retention, the archive and the election of preferred leaders get their turn.
void quiet_time(const Scene& at) {
  const Nanos pace = std::exchange(at.day.pace, 30 * kSecond);
  os::sleep(at.day.has(Feature::kRetention) ? 15 * kMinute : 5 * kMinute);
  at.day.pace = pace;
}

// A process stands still, and goes on as if nothing had happened.
void hang(const Scene& at) {
  Node& node = at.important_node();
  say("pause {}", node.name());
  os::pause(*node.process);
  at.dice.wait_up_to(12 * kSecond);
  if (at.dice.one_in(3)) at.expect_writes(2 * kStall);
  say("resume {}", node.name());
  os::resume(*node.process);
}

void slow_machines(const Scene& at) {
  const Nodes slow = at.dice.some(at.cluster.nodes, 1 + at.dice.below(at.cluster.nodes.size()));
  for (Node* node : slow) {
    os::Machine& machine = node->machine;
    machine.turn_cost = at.dice.pick({Nanos{0}, kMillisecond, 5 * kMillisecond, 30 * kMillisecond});
    machine.wake_delay = machine.turn_cost == 0 ? at.dice.pick({30 * kMillisecond, 200 * kMillisecond}) : 0;
    machine.is_throttled = machine.turn_cost <= kMillisecond && at.dice.one_in(2);
    say("on {} a turn of a thread takes {} ms, and it waits up to {} ms for it{}", node->name(),
        machine.turn_cost / kMillisecond, machine.wake_delay / kMillisecond,
        machine.is_throttled ? ", throttled" : "");
  }
  if (at.dice.one_in(2)) {
    Node& victim = at.any_node();
    victim.kill();
    victim.start();
  }
  os::sleep(20 * kSecond);
  say("the machines are fast again");
  for (Node* node : slow) {
    node->machine.turn_cost = node->machine.wake_delay = 0;
    node->machine.is_throttled = false;
  }
}

// The clock jumps, and later jumps back.
void shifted_clock(const Scene& at) {
  Node& node = at.important_node();
  const Nanos shift =
      at.dice.pick({2 * kSecond, kLargestClockShift - kSecond}) * (at.dice.one_in(2) ? 1 : -1);
  say("the clock of {} jumps by {} s", node.name(), shift / kSecond);
  node.machine.wall_offset += shift;
  at.dice.wait_up_to(20 * kSecond);
  Node& victim = at.any_node();
  victim.kill();
  at.expect_writes();
  victim.start();
  at.dice.wait_up_to(20 * kSecond);
  say("the clock of {} jumps back", node.name());
  node.machine.wall_offset -= shift;
}

// Producers leave transactions open, and members do not leave their groups.
void kill_clients(const Scene& at) {
  for (int left = 3; left > 0 && !at.day.clients.empty(); --left) {
    os::Process& client = *at.dice.pick(at.day.clients);
    const bool hangs = at.dice.one_in(4);
    say("{} {}", hangs ? "pause" : "kill", client.name);
    hangs ? os::pause(client) : os::kill(client);
    os::sleep(hangs ? 70 * kSecond : 2 * kSecond);
    os::resume(client);
  }
}

// A voter is started as a broker only, and later as before.
void change_roles(const Scene& at) {
  Node& voter = *at.dice.pick(at.cluster.controllers());
  voter.stop();
  const std::string roles = std::exchange(voter.roles, "broker");
  voter.start();
  os::sleep(kNotice);
  at.day.ask_health(at.cluster, voter.runs() ? Nodes() : Nodes{&voter});
  voter.kill();
  voter.roles = roles;
  voter.start();
  if (voter.is_broker()) return;
  // It stays listed as an offline broker, and may have got replicas, until the operator removes that.
  for (const char* option : {"--wait", ""}) {
    Day::within(kRecovery, "no way out", [&] {
      const Outcome done = at.cluster.tool("broker decommission {} {}", voter.id(), option);
      const Outcome listed = at.cluster.tool("broker list");
      return listed && listed.output.find(voter.name()) == std::string::npos ? "" : done.complaint();
    });
  }
}

// Another machine starts with the id of a node, and with a copy of its disk or an empty one. The original may
// restart meanwhile.
void clone(const Scene& at) {
  Node &original = at.any_node(), &spare = at.cluster.spare();
  spare.roles = original.roles;
  spare.settings = {{"node.id", std::to_string(original.id())}};
  if (!at.dice.one_in(3)) spare.restore(original.back_up(), spare.log_dirs);
  say("{} gets the id of {}", spare.name(), original.name());
  spare.start();
  for (const Nanos end = os::after(kNotice); os::now() < end; os::sleep(kSecond)) {
    const Outcome quorum = at.cluster.tool("quorum describe --output json");
    for (const Json all = quorum ? quorum.json() : Json::object();
         const Json& one : all.value("nodes", Json::array())) {
      if (one["role"] != "OBSERVER" && one["endpoints"].dump().find(spare.name()) != std::string::npos)
        found("two identities", "{} has taken the vote of {}", spare.name(), original.name());
    }
  }
  const bool restarts = at.dice.one_in(2);
  if (restarts) {
    original.stop();
    at.dice.wait_up_to(3 * kSecond);
    at.cluster.damaged = &original;  // what the clone acknowledges in its place is lost with the clone
  }
  spare.kill();
  spare.erase(spare.log_dirs);
  if (restarts) original.start();
}

}  // namespace

std::vector<Fault> faults_of_processes() {
  return {{"kill-together", kill_together},
          {"kill-in-turn", kill_in_turn},
          {"kill-at-work", [](const Scene& at) { die_at_work(at, false); }},
          {"power-cut", [](const Scene& at) { die_at_work(at, true); }},
          {"power-cut-of-all", power_cut_of_all,
           [](const Plan& plan) { return plan.features.has(Feature::kFlush); }},
          {"rolling-restart", rolling_restart},
          {"stop-a-second", stop_a_second},
          {"stop-without-controller", stop_without_controller},
          {"long-absence", long_absence},
          {"quiet-time", quiet_time},
          {"hang", hang},
          {"slow-machines", slow_machines},
          {"shifted-clock", shifted_clock},
          {"kill-clients", kill_clients},
          {"change-roles", change_roles},
          {"clone", clone}};
}

}  // namespace tributary::sim::daemon
