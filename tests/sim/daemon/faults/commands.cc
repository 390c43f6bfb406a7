// Commands that are repeated, interrupted, or overtaken by a failure.
#include "faults/faults.h"

namespace tributary::sim::daemon {
namespace {

constexpr std::string_view kThrottles[] = {"leader.replication.throttled", "follower.replication.throttled"};

void run(const Scene& at, const std::string& line, Nanos limit = kRecovery) {
  Day::within(limit, "failed command",
              [&] { return run_tool(at.cluster.command(line), {}, limit).complaint(); });
}

void interrupt(const Scene& at, const std::string& line) {
  run_tool(at.cluster.command(line), {}, at.dice.pick({5 * kMillisecond, 30 * kMillisecond, kSecond}));
}

// From now on moves of the topic `heavy` do not end.
void throttle(const Scene& at) {
  run(at, "topic create heavy -p 2 --if-not-exists");
  std::string lines;
  for (int i = 0; i < 60; ++i) lines += fmt::format("{} {}\n", i % 2, std::string(50'000, 'x'));
  Day::within(kRecovery, "failed command",
              [&] { return run_tool(at.cluster.command("produce heavy -f '%p %v\\n'"), lines).complaint(); });
  run(at,
      fmt::format("config set --broker-defaults {}.rate=1000 {}.rate=1000", kThrottles[0], kThrottles[1]));
  run(at, fmt::format("config set --topic heavy {}.replicas=* {}.replicas=*", kThrottles[0], kThrottles[1]));
}

void unthrottle(const Scene& at) {
  run(at, fmt::format("config unset --topic heavy {}.replicas {}.replicas", kThrottles[0], kThrottles[1]));
}

// Begins moves, disturbs them, and gives the same command again until they are done.
void move(const Scene& at, const std::string& line) {
  throttle(at);
  interrupt(at, line + " --wait");
  run(at, line);
  if (Node& victim = at.important_node(); at.dice.one_in(2)) {
    victim.kill();
    at.dice.wait_up_to(2 * kSecond);
    victim.start();
  }
  unthrottle(at);
  run(at, line + " --wait");
  run(at, "topic delete heavy --if-exists");
}

void expect_replicas(const Scene& at, const std::string& what,
                     const std::function<bool(const std::string&, const std::vector<int32_t>&)>& test) {
  Day::within(kNotice, "broken promise", [&] {
    for (const client::Metadata known = at.day.metadata(at.cluster);
         const client::TopicInfo& topic : known.topics) {
      for (const client::PartitionInfo& one : topic.partitions) {
        if (!test(topic.name, one.replicas))
          return fmt::format("after {}, {}-{} has the replicas {}", what, topic.name, one.index,
                             one.replicas);
      }
    }
    return Complaint();
  });
}

// Topics get more replicas or fewer, and then three again.
void change_replicas(const Scene& at) {
  const std::string topic =
      &at.cluster == &at.day.region ? at.dice.pick(at.day.ledger.topics()).name : "probe";
  for (const size_t count : {at.cluster.brokers().size() > 3 ? 4U : 2U, 3U}) {
    const std::string line = fmt::format("topic reassign {} heavy --replicas {}", topic, count);
    move(at, line);
    expect_replicas(at, line, [&](const std::string& name, const auto& replicas) {
      return name != topic || replicas.size() == count;
    });
    at.recover();
  }
}

void drain(const Scene& at) {
  Node& node = *at.dice.pick(at.cluster.brokers());
  at.day.drains_until = os::kNever;
  interrupt(at, fmt::format("broker drain {}", node.id()));
  run(at, fmt::format("broker drain {}", node.id()));
  node.stop();
  at.expect_writes();
  node.start();
  at.recover();
  for (int left = 2; left > 0; --left) run(at, fmt::format("broker undrain {}", node.id()));
  at.day.drains_until = os::now();
}

// Leaders change again and again, on machines that are a little slow.
void leader_churn(const Scene& at) {
  for (Node* node : at.cluster.nodes)
    node->machine.turn_cost = at.dice.pick({Nanos{0}, kMillisecond / 5, kMillisecond});
  at.day.drains_until = os::kNever;
  for (int left = 8; left > 0; --left) {
    const int32_t id = at.dice.pick(at.cluster.brokers())->id();
    run(at, fmt::format("broker drain {}", id));
    at.dice.wait_up_to(kSecond);
    run(at, fmt::format("broker undrain {}", id));
  }
  at.day.drains_until = os::now();
  for (Node* node : at.cluster.nodes) node->machine.turn_cost = 0;
}

// A broker is removed for good. An empty machine takes its place, and gets its share or all that another
// broker has.
void decommission(const Scene& in) {
  const Scene at{in.day, in.day.region, in.dice};
  const Nodes two = at.dice.some(at.cluster.brokers(), 2);
  const int32_t id = two[0]->id(), other = two[1]->id();
  const std::string line = fmt::format("broker decommission {}", id);
  move(at, line);
  expect_replicas(at, line, [id](const std::string&, const auto& replicas) {
    return std::ranges::count(replicas, id) == 0;
  });
  two[0]->stop();
  run(at, line);
  two[0]->erase(two[0]->log_dirs);
  two[0]->start();
  at.recover();
  move(at,
       at.dice.one_in(2) ? "topic reassign --all" : fmt::format("broker replace {} {}", other, two[0]->id()));
  at.recover();
  run(at, fmt::format("broker undrain {}", other));
}

// Two operators remove a broker each, at the same time.
void two_decommissions(const Scene& in) {
  const Scene at{in.day, in.day.region, in.dice};
  const Nodes two = {at.cluster.nodes[3], at.cluster.nodes[4]};
  std::vector<os::Thread*> operators;
  std::set<int32_t> removed;
  for (const Node* node : two) {
    operators.push_back(&os::start_thread(os::current_process(), [&at, &removed, id = node->id()] {
      if (run_tool(at.cluster.command(fmt::format("broker decommission {} --wait", id)), {}, kRecovery))
        removed.insert(id);
    }));
  }
  for (os::Thread* one : operators) os::join(*one);
  expect_replicas(at, fmt::format("the decommission of {}", removed),
                  [&](const std::string&, const auto& replicas) {
                    return std::ranges::none_of(replicas, [&](int32_t id) { return removed.contains(id); });
                  });
  for (const Node* node : two) run(at, fmt::format("broker undrain {}", node->id()));
  run(at, "topic reassign --all --wait");
}

// The move is cancelled, or gets another target.
void move_to_dead_broker(const Scene& in) {
  const Scene at{in.day, in.day.region, in.dice};
  throttle(at);
  std::vector<int32_t> replicas;
  Day::within(kNotice, "broken promise", [&] {
    const client::Metadata known = at.day.metadata(at.cluster);
    if (known.find("heavy") != nullptr) replicas = known.find("heavy")->partitions.at(0).replicas;
    return replicas.empty() ? "the topic heavy is not there" : "";
  });
  Nodes free = at.dice.some(at.cluster.brokers());
  std::erase_if(free, [&](const Node* node) { return std::ranges::count(replicas, node->id()) > 0; });
  const auto move_to = [&](const Node* node) {
    run(at, fmt::format("topic reassign heavy -p 0 --to {},{},{}", replicas[0], replicas[1], node->id()));
  };
  move_to(free[0]);
  free[0]->kill();
  at.expect_controller();
  free.size() > 1 && at.dice.one_in(2) ? move_to(free[1]) : run(at, "topic cancel-moves heavy");
  unthrottle(at);
  Day::within(kRecovery, "no way out", [&] {
    const Outcome moves = at.cluster.tool("topic moves --output json");
    return moves && moves.json().empty() ? ""
                                         : "the move does not end without its dead target: " + moves.output;
  });
  free[0]->start();
  run(at, "topic delete heavy --if-exists");
}

void pause_link(const Scene& at) {
  const Scene centre{at.day, *at.day.centre, at.dice};
  const char* link = at.day.has(Feature::kMirrors) && (!at.day.has(Feature::kGatherings) || at.dice.one_in(2))
                         ? "mirrors"
                         : "gathering";
  run(centre, fmt::format("link pause {}", link));
  os::sleep(at.dice.pick({kSecond, 100 * kSecond}));
  run(centre, fmt::format("link resume {}", link));
}

}  // namespace

std::vector<Fault> faults_of_commands() {
  const auto always = [](const Plan&) { return true; };
  const auto has_four_brokers = [](const Plan& plan) {
    return plan.layout == Layout::kFive || plan.layout == Layout::kApart;
  };
  return {{"change-replicas", change_replicas, always, {Feature::kMoves, Feature::kMorePartitions}},
          {"drain", drain},
          {"leader-churn", leader_churn},
          {"decommission", decommission, has_four_brokers, {Feature::kMoves}},
          {"two-decommissions",
           two_decommissions,
           [](const Plan& plan) { return plan.layout == Layout::kFive; },
           {Feature::kMoves}},
          {"move-to-dead-broker", move_to_dead_broker, has_four_brokers, {Feature::kMoves}},
          {"pause-link", pause_link, [](const Plan& plan) { return plan.features.has_links(); }}};
}

}  // namespace tributary::sim::daemon
