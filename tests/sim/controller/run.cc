#include "sim/controller/run.h"

#include <algorithm>

namespace tributary::sim {

namespace {

std::shared_ptr<const config::Values> values_for(const ControllerProfile& setup) {
  const auto values = std::make_shared<config::Values>();
  for (const char* name : {"broker.session.timeout.ms", "broker.silence.timeout.ms"})
    values->set(name, std::to_string(setup.session_ms), {});
  values->set("auto.leader.rebalance.enable", setup.moves_leaders_back ? "true" : "false", {});
  values->set("leader.imbalance.check.interval.seconds", "1", {});
  values->set("unclean.leader.election.interval.ms", "500", {});
  return values;
}

}  // namespace

ControllerRun::ControllerRun(SimWorld& world, const ControllerProfile& setup)
    : QuorumRun(world, setup.quorum), setup_(setup), values_(values_for(setup)) {
  for (int32_t id = 1; id <= static_cast<int32_t>(setup.brokers); ++id)
    brokers_.push_back(std::make_unique<ControllerBroker>(*this, NodeId{id}));
}

std::unique_ptr<StateMachine> ControllerRun::make_state(QuorumNode& node) {
  return std::make_unique<ControllerProcess>(*this, node, random_.next());
}

void ControllerRun::live() {
  QuorumRun::live();
  for (const auto& broker : brokers_) broker->live();
  if (is_healing()) return;
  for (const auto& broker : brokers_) broker->play_faults();
}

control::ImagePtr ControllerRun::image_of_any_node() {
  const QuorumNode& node = any_node();
  return node.is_up() ? controller_of(node).image() : nullptr;
}

bool ControllerRun::knows_its_registration(const control::BrokerImage& broker) const {
  return std::ranges::none_of(brokers_, [&](const auto& one) {
    return one->id() == broker.id && one->is_up() && one->epoch() == broker.epoch &&
           !one->has_applied(broker.epoch);
  });
}

void ControllerRun::call_at(QuorumNode& controller, const control::BrokerImage& broker) {
  after(latency(),
        [this, &controller, incarnation = controller.incarnation(), id = broker.id, epoch = broker.epoch] {
          if (!controller.is_up() || controller.incarnation() != incarnation) return;
          const ControllerBroker& called = broker_of(id);
          if (called.is_up() && called.is_paused()) return;
          // A process listens for clients only when it has registered.
          if (called.is_up() && called.epoch() >= 0) {
            controller_of(controller).controller().note_answer(id);
          } else {
            seen(ControllerSeen::kBrokersFoundDead);
            controller_of(controller).controller().expire_broker(id, epoch, controller.moment());
          }
          controller.pump();
        });
}

// ---- the end

bool ControllerRun::is_healed() {
  const QuorumNode* leader = leader_of_equals();
  return leader != nullptr && complaints(*controller_of(*leader).image()).empty();
}

void ControllerRun::describe() {
  QuorumRun::describe();
  fmt::print(stderr, "{}", complaints(*history_.newest()));
}

// Only a partition of which no replica has all records may be without a leader.
std::string ControllerRun::complaints(const control::Image& image) const {
  std::string text;
  for (const auto& broker : brokers_) {
    if (!broker->serves()) text += fmt::format("broker {} does not serve\n", raw(broker->id()));
  }
  image.for_each_topic([&](const control::TopicPtr& topic) {
    for (size_t i = 0; i < topic->partitions.size(); ++i) {
      const control::PartitionImage& partition = topic->partitions[i];
      const bool is_moving = !partition.adding_replicas.empty() || !partition.removing_replicas.empty();
      if ((partition.leader == kNoNode || is_moving) && history_.has_complete_copy(topic->id, i))
        text += fmt::format("{}-{}: {}\n", topic->name, i, to_text(partition));
    }
  });
  return text;
}

}  // namespace tributary::sim
