#include "links/source_details.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "tributary/config/setting.h"
#include "tributary/link/hold.h"
#include "tributary/link/plan.h"
#include "tributary/wire/archive_notes.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {

using wire::ErrorCode;

namespace {

constexpr int64_t kDetailsTimeoutMs = 30'000, kStartsTimeoutMs = 5'000;
constexpr int16_t kCreatesNoTopics = 4;  // the first version of Metadata that can say so
constexpr size_t kMostTopicsAtOnce = 1000, kHoldKeys = 4;
constexpr int8_t kOfTheTopicItself = 1;  // DYNAMIC_TOPIC_CONFIG
constexpr int64_t kLatest = -1, kEarliest = -2;

using DescribedConfig = wire::DescribeConfigsResponse::DescribeConfigsResourceResult;

// What decides which records stay must be the same here, even if it is a default of the source's brokers.
bool is_copied(const DescribedConfig& one, bool is_compacted) {
  constexpr std::array<std::string_view, 4> kKeepRecords{"cleanup.policy", "retention.ms", "retention.bytes",
                                                         "min.compaction.lag.ms"};
  if (one.config_source == kOfTheTopicItself) return true;
  if (one.name == "delete.retention.ms") return is_compacted;
  // The value decides: a broker calls retention.ms a default if log.retention.hours has set it.
  return std::ranges::count(kKeepRecords, one.name) > 0 &&
         one.value != config::find_topic_setting(one.name)->default_value;
}

void take_note(std::string_view name, std::string_view value, link::SourceCatalog& source) {
  const auto topic_behind = [&](std::string_view prefix) {
    const auto topic =
        name.starts_with(prefix) ? source.topics.find(name.substr(prefix.size())) : source.topics.end();
    return topic == source.topics.end() ? nullptr : &topic->second;
  };
  if (name == link::kHoldKey) source.hold = value;
  if (name == link::kIncarnationKey) source.incarnation = value;
  if (name == link::kCheckedArchivesKey) source.archives = value;
  if (name == link::kNoHoldKey && source.incarnation.empty()) source.incarnation = link::kFirstIncarnation;
  if (link::SourceTopic* topic = topic_behind(link::kGatherConfigPrefix))
    topic->layout = link::parse_layout(value);
  // One that does not fit into its first setting is past the steps that concern this cluster.
  if (link::SourceTopic* topic = topic_behind(link::kFailbackPrefix))
    topic->order = link::parse_failback_order(value).value_or(
        link::FailbackOrder{{.step = link::FailbackStep::kSaving}});
  if (link::SourceTopic* topic = topic_behind(link::kMirrorConfigPrefix)) {
    if (auto mirror = link::parse_mirror_topic(value)) topic->mirror = std::move(*mirror);
  }
}

std::optional<std::vector<Offset>>& offsets_at(int64_t timestamp, link::SourceTopic& topic) {
  return timestamp == kLatest ? topic.ends : topic.starts;
}

Offset trimmed_in(const wire::ListOffsetsResponse::ListOffsetsPartitionResponse& start) {
  const auto bytes = wire::find_own_tag(start.unknown_tags, wire::kDeletedTag);
  return bytes && bytes->size() >= sizeof(Offset) ? load_be<Offset>(bytes->data()) : start.offset;
}

// Removes some topics from the end of the list, and returns them.
std::vector<std::string> take_some(std::vector<std::string>& topics) {
  const auto from = topics.end() - static_cast<ptrdiff_t>(std::min(topics.size(), kMostTopicsAtOnce));
  std::vector<std::string> some(std::make_move_iterator(from), std::make_move_iterator(topics.end()));
  topics.erase(from, topics.end());
  return some;
}

}  // namespace

void SourceDetails::ask(link::SourceCatalog& source, const Endpoint& any, Wanted wanted,
                        std::function<void(bool)> done) {
  source_ = &source;
  any_ = any;
  wanted_ = std::move(wanted);
  done_ = std::move(done);
  fault_.clear();
  offsets_.clear();
  sort_by_leader(wanted_.ends, kLatest);
  sort_by_leader(wanted_.starts, kEarliest);
  resume();
}

void SourceDetails::resume() {
  if (!wanted_.configs.empty()) return ask_configs();
  if (std::exchange(wanted_.hold, false) || !wanted_.mirrors.empty()) return ask_mirrors();
  if (!wanted_.absent.empty()) return ask_absent();
  if (!offsets_.empty()) return ask_offsets();
  std::exchange(done_, nullptr)(true);
}

void SourceDetails::give_up() {
  fault_ = channel_->fault();
  std::exchange(done_, nullptr)(false);
}

void SourceDetails::ask_configs() {
  names_ = take_some(wanted_.configs);
  request_ = {};
  for (const std::string& topic : names_) {
    auto& resource = request_.resources.emplace_back();
    resource.resource_type = static_cast<int8_t>(control::ResourceType::kTopic);
    resource.resource_name = topic;
    const auto names = link::mirrored_configs();
    resource.configuration_keys.emplace(names.begin(), names.end());
  }
  channel_->call<wire::DescribeConfigsResponse>(
      any_, request_, kDetailsTimeoutMs,
      while_alive_([this](const wire::DescribeConfigsResponse* answer) { take_configs(answer); }));
}

void SourceDetails::take_configs(const wire::DescribeConfigsResponse* answer) {
  if (answer == nullptr) return give_up();
  for (const auto& result : answer->results) {
    const auto topic = source_->topics.find(result.resource_name);
    if (topic == source_->topics.end()) continue;
    if (result.error_code != ErrorCode::kNone) {
      topic->second.configs_fault = fmt::format(
          "the source does not return the topic's settings: {}{}", wire::error_name(result.error_code),
          result.error_code == ErrorCode::kTopicAuthorizationFailed
              ? "; grant the link's user DESCRIBE_CONFIGS on the source topic"
              : "");
      continue;
    }
    topic->second.configs_fault.clear();
    auto& configs = topic->second.configs.emplace();
    const bool is_compacted = std::ranges::any_of(result.configs, [](const DescribedConfig& one) {
      return one.name == "cleanup.policy" && one.value.value_or("").find("compact") != std::string_view::npos;
    });
    topic->second.defaults.clear();
    for (const auto& config : result.configs) {
      if (!config.value || std::ranges::count(link::mirrored_configs(), config.name) == 0) continue;
      if (is_copied(config, is_compacted)) configs.emplace(config.name, *config.value);
      if (config.config_source != kOfTheTopicItself)
        topic->second.defaults.emplace(config.name, *config.value);
    }
  }
  resume();
}

// Finds out which topics are mirrors or gathered at the source, and whether it is held.
// Only a Tributary cluster has such entries.
void SourceDetails::ask_mirrors() {
  names_ = take_some(wanted_.mirrors);
  request_ = {};
  auto& resource = request_.resources.emplace_back();
  resource.resource_type = static_cast<int8_t>(control::ResourceType::kBroker);
  auto& keys = resource.configuration_keys.emplace();
  const std::vector<std::string> of_holds{std::string(link::kHoldKey), std::string(link::kNoHoldKey),
                                          std::string(link::kIncarnationKey),
                                          std::string(link::kCheckedArchivesKey)};
  for (const std::string& topic : std::exchange(names_, of_holds)) {
    source_->topics.at(topic).mirror.reset();
    source_->topics.at(topic).layout = {};
    source_->topics.at(topic).order.reset();
    names_.push_back(link::failback_key(topic));
    names_.push_back(std::string(link::kMirrorConfigPrefix) + topic);
    names_.push_back(std::string(link::kGatherConfigPrefix) + topic);
  }
  source_->hold.reset();
  source_->incarnation.clear();
  source_->archives.clear();
  for (const std::string& name : names_) keys.emplace_back(name);
  channel_->call<wire::DescribeConfigsResponse>(
      any_, request_, kDetailsTimeoutMs,
      while_alive_([this](const wire::DescribeConfigsResponse* answer) { take_mirrors(answer); }));
}

void SourceDetails::take_mirrors(const wire::DescribeConfigsResponse* answer) {
  if (answer == nullptr) return give_up();
  for (const auto& result : answer->results) {
    // Without the answer, a loop of links would go unseen.
    if (result.error_code == ErrorCode::kClusterAuthorizationFailed && names_.size() > kHoldKeys) {
      fault_ =
          "the source does not report which of its topics are mirrors; grant the link's user "
          "DESCRIBE_CONFIGS on the source cluster";
      return std::exchange(done_, nullptr)(false);
    }
    for (const auto& config : result.configs) {
      if (config.value) take_note(config.name, *config.value, *source_);
    }
  }
  resume();
}

// A request for all topics leaves out those that the user may not see. One by name says so.
void SourceDetails::ask_absent() {
  names_ = take_some(wanted_.absent);
  metadata_request_.allow_auto_topic_creation = false;
  auto& topics = metadata_request_.topics.emplace();
  for (const std::string& name : names_) topics.emplace_back().name = name;
  channel_->call<wire::MetadataResponse>(
      any_, metadata_request_, kDetailsTimeoutMs,
      while_alive_([this](const wire::MetadataResponse* answer) { take_absent(answer); }), kCreatesNoTopics);
}

void SourceDetails::take_absent(const wire::MetadataResponse* answer) {
  if (answer == nullptr) return give_up();
  for (const auto& topic : answer->topics) {
    const bool is_hidden = topic.error_code == ErrorCode::kTopicAuthorizationFailed;
    if (topic.name && (is_hidden || topic.error_code == ErrorCode::kUnknownTopicOrPartition))
      source_->absent.emplace(*topic.name, is_hidden ? link::Absence::kHidden : link::Absence::kDeleted);
  }
  resume();
}

void SourceDetails::sort_by_leader(const std::set<std::string>& topics, int64_t timestamp) {
  for (const std::string& name : topics) {
    const auto topic = source_->topics.find(name);
    offsets_at(timestamp, topic->second).emplace(topic->second.partitions.size(), -1);
    if (timestamp == kEarliest) topic->second.trimmed.assign(topic->second.partitions.size(), -1);
    for (size_t i = 0; i < topic->second.partitions.size(); ++i) {
      const NodeId leader = topic->second.partitions[i].leader;
      if (!source_->brokers.contains(leader)) continue;
      wire::ListOffsetsRequest& request = offsets_[{timestamp, leader}];
      if (request.topics.empty() && timestamp == kEarliest) wire::ask_for_archive_notes(request.unknown_tags);
      request.replica_id = -1;
      request.timeout_ms = kDetailsTimeoutMs;
      if (request.topics.empty() || request.topics.back().name != name)
        request.topics.emplace_back().name = topic->first;
      request.topics.back().partitions.push_back({static_cast<int32_t>(i), -1, timestamp, {}});
    }
  }
}

// A leader that hangs keeps the others waiting, and the log starts can be requested again.
void SourceDetails::ask_offsets() {
  const auto& [key, request] = *offsets_.begin();
  const link::SourceBroker& broker = source_->brokers.at(key.second);
  channel_->call<wire::ListOffsetsResponse>(
      {"", broker.host, broker.port}, request, key.first == kLatest ? kDetailsTimeoutMs : kStartsTimeoutMs,
      while_alive_([this](const wire::ListOffsetsResponse* answer) { take_offsets(answer); }));
}

void SourceDetails::take_offsets(const wire::ListOffsetsResponse* answer) {
  const int64_t timestamp = offsets_.begin()->first.first;
  if (answer == nullptr && timestamp == kLatest) fault_ = channel_->fault();
  for (size_t i = 0; answer != nullptr && i < answer->topics.size(); ++i) {
    const auto topic = source_->topics.find(answer->topics[i].name);
    if (topic == source_->topics.end()) continue;
    auto& offsets = offsets_at(timestamp, topic->second);
    for (const auto& part : answer->topics[i].partitions) {
      const auto index = static_cast<size_t>(part.partition_index);
      if (part.error_code != ErrorCode::kNone || !offsets || index >= offsets->size()) continue;
      (*offsets)[index] = part.offset;
      if (timestamp == kEarliest) topic->second.trimmed[index] = trimmed_in(part);
    }
  }
  offsets_.erase(offsets_.begin());
  resume();
}

}  // namespace tributary::broker
