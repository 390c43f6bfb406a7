// What happens between machines.
#include "faults/faults.h"
#include "os/network.h"
#include "os/socket.h"

namespace tributary::sim::daemon {
namespace {

void cut(const Node& from, const Node& to) {
  say("cut the way from {} to {}", from.name(), to.name());
  os::cut(from.machine, to.machine);
}

void cut_between(const Nodes& some, const Nodes& others) {
  for (const Node* one : some) {
    for (const Node* other : others) {
      cut(*one, *other);
      cut(*other, *one);
    }
  }
}

void heal() {
  say("heal the network");
  os::heal_network();
}

// A broker loses another node in one direction, or the active controller, or all other nodes. Its clients
// still reach it.
void cut_off(const Scene& at) {
  Node &broker = *at.dice.pick(at.cluster.brokers()), &controller = at.day.active_controller(at.cluster);
  const Nodes others = at.all_but(broker);
  switch (at.dice.below(4)) {
    case 0:
      cut(broker, *others[0]);
      break;
    case 1:
      cut(*others[0], broker);
      break;
    case 2:
      cut_between({&broker}, others);
      break;
    default:
      cut_between({&broker}, {&controller == &broker ? others[0] : &controller});
  }
  at.dice.wait_up_to(5 * kSecond);
  at.expect_writes();
  at.dice.one_in(2) ? os::sleep(15 * kSecond) : at.dice.wait_up_to(3 * kSecond);
  heal();
}

// Two voters do not reach each other. If `broker can-stop` allows it, the third is stopped.
void stop_during_cut(const Scene& at) {
  Node& third = at.day.active_controller(at.cluster);
  Nodes two = at.cluster.controllers();
  std::erase(two, &third);
  cut_between({two[0]}, {two[1]});
  os::sleep(kNotice);
  const bool may_stop = static_cast<bool>(at.cluster.tool("broker can-stop {}", third.id()));
  if (may_stop) {
    third.stop();
    at.expect_controller();
    at.expect_writes();
    third.start();
  }
  heal();
}

// Nothing is promised until it ends.
void flapping(const Scene& at) {
  for (uint64_t left = 2 + at.dice.below(6); left > 0; --left) {
    for (uint64_t lines = 1 + at.dice.below(4); lines > 0; --lines) {
      const Nodes two = at.dice.some(at.cluster.nodes, 2);
      cut(*two[0], *two[1]);
    }
    at.dice.wait_up_to(6 * kSecond);
    heal();
    at.dice.wait_up_to(2 * kSecond);
  }
}

// Requests arrive, and their answers do not; or they arrive long after the client has given up.
void cut_clients(const Scene& at) {
  for (const Node* node : at.dice.some(at.day.region.brokers(), 1 + at.dice.below(2))) {
    const bool loses_answers = at.dice.one_in(2);
    say("cut the way {} {} and the applications", loses_answers ? "back between" : "there between",
        node->name());
    loses_answers ? os::cut(node->machine, at.day.applications) : os::cut(at.day.applications, node->machine);
  }
  os::sleep(at.dice.pick({3 * kSecond, 15 * kSecond, 70 * kSecond}));
  heal();
}

void reset_connections(const Scene& at) {
  for (int left = 20; left > 0; --left) {
    const Node& node = at.any_node();
    say("reset connections of {}", node.name());
    for (const auto& descriptor : node.process->descriptors) {
      auto* socket = dynamic_cast<os::Socket*>(descriptor.get());
      if (socket != nullptr && os::chance().one_in(2)) socket->break_off();
    }
    at.dice.wait_up_to(kSecond);
  }
}

void slow_network(const Scene& at) {
  Node& node = at.important_node();
  node.machine.network_delay = at.dice.pick({50 * kMillisecond, 400 * kMillisecond, 2 * kSecond});
  say("packets of {} take up to {} ms", node.name(), node.machine.network_delay / kMillisecond);
  os::sleep(20 * kSecond);
  node.machine.network_delay = 0;
}

// Long enough for the region to compact what the centre has not seen.
void cut_sites(const Scene& at) {
  cut_between(at.day.region.nodes, at.day.centre->nodes);
  os::sleep(at.dice.pick({5 * kSecond, 100 * kSecond}));
  heal();
}

void narrow_lines(const Scene& at) {
  const uint64_t rate = at.dice.pick<uint64_t>({4'000, 30'000, 250'000});
  say("the lines from the region to the centre carry {} bytes a second", rate);
  for (const Node* from : at.day.region.nodes)
    for (const Node* to : at.day.centre->nodes) os::narrow(from->machine, to->machine, rate);
  os::sleep(at.dice.pick({10 * kSecond, 60 * kSecond}));
  heal();
}

}  // namespace

std::vector<Fault> faults_of_networks() {
  return {{"cut-off", cut_off},
          {"stop-during-cut", stop_during_cut},
          {"flapping", flapping},
          {"cut-clients", cut_clients},
          {"reset-connections", reset_connections},
          {"slow-network", slow_network},
          {"narrow-lines", narrow_lines, [](const Plan& plan) { return plan.features.has_links(); }},
          {"cut-sites", cut_sites, [](const Plan& plan) { return plan.features.has_links(); }}};
}

}  // namespace tributary::sim::daemon
