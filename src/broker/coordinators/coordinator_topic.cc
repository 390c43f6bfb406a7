#include "coordinators/coordinator_topic.h"

#include <cstdlib>

#include "cluster/controller_access.h"
#include "partitions/partition_manager.h"

namespace tributary::broker {
namespace {

constexpr uint32_t kReplacement = 0xFFFD;

struct CodePoint {
  uint32_t value;
  size_t bytes;
};

// Decodes the first code point. Each byte that is not valid UTF-8 becomes a replacement character.
CodePoint decode_front(std::string_view text) {
  const auto first = static_cast<uint8_t>(text.front());
  if (first < 0x80) return {first, 1};
  const size_t length = first >= 0xF0 && first < 0xF8 ? 4 : first >= 0xE0 ? 3 : first >= 0xC2 ? 2 : 0;
  if (length == 0 || first >= 0xF8 || text.size() < length) return {kReplacement, 1};
  uint32_t value = first & (0xFFu >> (length + 1));
  for (size_t i = 1; i < length; ++i) {
    const auto next = static_cast<uint8_t>(text[i]);
    if ((next & 0xC0) != 0x80) return {kReplacement, 1};
    value = value << 6 | (next & 0x3Fu);
  }
  return {value, length};
}

}  // namespace

int32_t java_hash(std::string_view utf8) {
  uint32_t hash = 0;
  while (!utf8.empty()) {
    const auto [value, bytes] = decode_front(utf8);
    utf8.remove_prefix(bytes);
    if (value >= 0x10000) {
      hash = 31 * hash + (0xD800 + ((value - 0x10000) >> 10));
      hash = 31 * hash + (0xDC00 + ((value - 0x10000) & 0x3FF));
    } else {
      hash = 31 * hash + value;
    }
  }
  return static_cast<int32_t>(hash);
}

int32_t partition_of_key(std::string_view key, int32_t partitions) {
  const int32_t hash = java_hash(key);
  return (hash == INT32_MIN ? 0 : std::abs(hash)) % partitions;
}

void CoordinatorTopic::ensure(std::function<void()> done) {
  net::post(context_.control, [this, done = std::move(done)]() mutable {
    if (context_.partitions->image()->find_topic(kind_.topic)) return context_.partitions->when_current(done);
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
  const config::Values& values = *context_.values;
  if (!context_.is_single_node || values.is_set(factor)) return static_cast<int16_t>(values.get_int(factor));
  spdlog::info("{} gets one replica, because this node is a cluster of its own and {} is not set",
               kind_.topic, factor);
  return 1;
}

std::map<std::string, std::string> CoordinatorTopic::configs(int16_t replicas) const {
  const config::Values& values = *context_.values;
  std::map<std::string, std::string> configs{
      {"cleanup.policy", "compact"},
      {"compression.type", "producer"},
      {"segment.bytes", std::to_string(values.get_int(setting("segment.bytes")))}};
  if (kind_.min_isr_setting.empty()) return configs;
  configs["min.insync.replicas"] =
      std::to_string(std::min<int32_t>(values.get_int(kind_.min_isr_setting), replicas));
  configs["unclean.leader.election.enable"] = "false";
  return configs;
}

void CoordinatorTopic::make() {
  wire::CreateTopicsRequest request;
  auto& topic = request.topics.emplace_back();
  topic.name = kind_.topic;
  topic.num_partitions = context_.values->get_int(setting("num.partitions"));
  topic.replication_factor = replicas();
  const auto texts = std::make_shared<std::map<std::string, std::string>>(configs(topic.replication_factor));
  for (const auto& [name, value] : *texts) topic.configs.push_back({name, value, {}});
  context_.metadata->create_topics(std::move(request), [this, texts](const auto* made) {
    if (made != nullptr) say(*made);
    for (auto waiting = std::exchange(waiting_, {}); auto& one : waiting)
      context_.partitions->when_current(std::move(one));
  });
}

void CoordinatorTopic::say(const wire::CreateTopicsResponse& made) {
  for (const auto& one : made.topics) {
    if (one.error_code == wire::ErrorCode::kNone || one.error_code == wire::ErrorCode::kTopicAlreadyExists ||
        !context_.storage_log.allow(context_.clock.monotonic_ns()))
      continue;
    spdlog::error("cannot create {}, so {}s have no coordinator: {}", kind_.topic, kind_.subject,
                  one.error_message.value_or(wire::error_name(one.error_code)));
  }
}

}  // namespace tributary::broker
