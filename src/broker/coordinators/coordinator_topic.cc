#include "coordinators/coordinator_topic.h"

#include "cluster/remote_controller.h"
#include "partitions/partition_manager.h"

namespace tributary::broker {
namespace {

constexpr std::string_view kNoCoordinator = "no_coordinator";

}  // namespace

void CoordinatorTopic::ensure(std::function<void()> done) {
  net::post(node_.control, [this, done = std::move(done)]() mutable {
    if (partitions_.manager->image()->find_topic(kind_.topic)) return partitions_.manager->when_current(done);
    waiting_.push_back(std::move(done));
    if (waiting_.size() == 1) make();
  });
}

std::string CoordinatorTopic::setting(std::string_view name) const {
  return fmt::format("{}.{}", kind_.topic_settings, name);
}

// Kafka's default needs three brokers. A single node has one.
int16_t CoordinatorTopic::replicas() const {
  const std::string factor = setting("replication.factor");
  const config::Values& values = *node_.values;
  if (!node_.is_single_node || values.is_set(factor)) return static_cast<int16_t>(values.get_int(factor));
  spdlog::info("{} gets one replica, because this node is a single-node cluster and {} is not set",
               kind_.topic, factor);
  return 1;
}

std::map<std::string, std::string> CoordinatorTopic::configs(int16_t replicas) const {
  const config::Values& values = *node_.values;
  std::map<std::string, std::string> configs{
      {"cleanup.policy", kind_.is_compacted ? "compact" : "delete"},
      {"compression.type", "producer"},
      {"segment.bytes", std::to_string(values.get_int(setting("segment.bytes")))}};
  if (kind_.min_isr_setting.empty()) return configs;
  configs["min.insync.replicas"] =
      std::to_string(std::min<int32_t>(values.get_int(kind_.min_isr_setting), replicas));
  if (kind_.is_compacted) {
    configs["unclean.leader.election.enable"] = "false";
  } else {
    configs["retention.ms"] = "-1";
  }
  return configs;
}

bool CoordinatorTopic::lacks_brokers(const control::Image& image) const {
  return !image.find_topic(kind_.topic) &&
         std::ssize(image.brokers()) < node_.values->get_int(setting("replication.factor"));
}

void CoordinatorTopic::follow(const control::Image& image) {
  if (!lacks_brokers(image)) node_.problems.clear(kNoCoordinator, kind_.topic);
}

void CoordinatorTopic::make() {
  wire::CreateTopicsRequest request;
  auto& topic = request.topics.emplace_back();
  topic.name = kind_.topic;
  topic.num_partitions = node_.values->get_int(setting("num.partitions"));
  topic.replication_factor = replicas();
  const auto texts = std::make_shared<std::map<std::string, std::string>>(configs(topic.replication_factor));
  for (const auto& [name, value] : *texts) topic.configs.push_back({name, value, {}});
  partitions_.cluster.remote_controller->create_topics(std::move(request), [this, texts](const auto* made) {
    if (made != nullptr) say(*made);
    for (auto waiting = std::exchange(waiting_, {}); auto& one : waiting)
      partitions_.manager->when_current(std::move(one));
  });
}

void CoordinatorTopic::say(const wire::CreateTopicsResponse& made) {
  for (const auto& one : made.topics) {
    if (one.error_code == wire::ErrorCode::kNone || one.error_code == wire::ErrorCode::kTopicAlreadyExists ||
        !node_.storage_log.allow(node_.clock.monotonic_ns()))
      continue;
    spdlog::error("cannot create {}, so {}s have no coordinator: {}", kind_.topic, kind_.subject,
                  one.error_message.value_or(wire::error_name(one.error_code)));
    if (one.error_code != wire::ErrorCode::kInvalidReplicationFactor ||
        !lacks_brokers(*partitions_.manager->image()))
      continue;
    node_.problems.raise(
        {std::string(kNoCoordinator), std::string(kind_.topic),
         fmt::format("{}s have no coordinator, because {} is higher than the number of brokers. Start more "
                     "brokers, or lower it and restart",
                     kind_.subject, setting("replication.factor"))});
  }
}

}  // namespace tributary::broker
