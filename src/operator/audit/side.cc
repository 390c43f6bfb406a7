#include "side.h"

#include "tributary/base/parse_number.h"
#include "tributary/client/kafka_error.h"
#include "tributary/ops/configs.h"
#include "tributary/wire/messages/list_offsets.h"

namespace tributary::audit {
namespace {

constexpr std::chrono::seconds kElectionWait{5};
constexpr size_t kMostHours = 24 * 100;  // the last one takes the rest

// Ends the last hour at the record that was found for `asked`. Returns the time to ask for next, if any.
std::optional<TimestampMs> add_hour(Log& log, const Side::Found& found, TimestampMs asked, const Scope& scope,
                                    const archive::TimeZone& zone, TimestampMs now) {
  const TimestampMs until = scope.until.value_or(INT64_MAX);
  // A producer whose clock is ahead must not hide all later records.
  const bool is_behind_span = asked >= until || found.time >= until;
  const bool is_found =
      found.offset >= 0 && found.offset < log.stable && !(is_behind_span && found.time > now);
  const Offset offset = is_found ? std::max(found.offset, log.span.until) : log.stable;
  if (log.hours.empty()) log.span.from = scope.from && (is_found || found.time <= now) ? offset : log.start;
  if (!log.hours.empty()) log.hours.back().offsets.until = offset;
  log.span.until = offset;
  if (!is_found || is_behind_span) return std::nullopt;
  log.hours.push_back({found.time, {log.hours.empty() ? log.span.from : offset, log.stable}});
  const TimestampMs next = archive::end_of(archive::hour_of(found.time, zone), zone);
  return log.hours.size() < kMostHours && next > found.time ? std::min(next, until) : until;
}

}  // namespace

Result<client::Metadata> Side::read_metadata() {
  return ask_once_more(kAnyBroker, [this] { return session_.cluster().metadata(std::nullopt); });
}

Result<control::ConfigMap> Side::read_settings(const std::string& topic) {
  using Type = ops::ConfigResource::Type;
  session_.report = {};
  const ops::ConfigResource resource{topic.empty() ? Type::kBroker : Type::kTopic, topic};
  TRIBUTARY_ASSIGN(const auto lists, ask_once_more(kAnyBroker, [&] {
                     return ops::describe_configs(session_, {resource}, {});
                   }));
  if (session_.report.failed()) return fail(Errc::kUnsupported, session_.report.remarks().front().text);
  control::ConfigMap settings;
  for (const ops::ConfigEntry& entry : lists.front()) settings.set(entry.name, entry.value.value_or(""));
  return settings;
}

Status Side::refresh() {
  TRIBUTARY_ASSIGN(metadata_, read_metadata());
  if (metadata_.cluster_id != place_.id)
    return fail(Errc::kExists,
                fmt::format("the cluster at this address has the ID {}, but the platform file says {}",
                            metadata_.cluster_id, place_.id));
  TRIBUTARY_ASSIGN(defaults_, read_settings(""));
  mirrors_.clear();
  for (const auto& [key, text] : defaults_) {
    if (!key.starts_with(link::kMirrorConfigPrefix)) continue;
    auto record = link::parse_mirror_topic(text);
    if (!record) return fail(Errc::kCorruption, fmt::format("{}: {}", key, record.error().message));
    mirrors_.emplace(key.substr(link::kMirrorConfigPrefix.size()), std::move(*record));
  }
  return {};
}

const link::MirrorTopic* Side::mirror(const std::string& topic) const {
  const auto found = mirrors_.find(topic);
  return found == mirrors_.end() ? nullptr : &found->second;
}

link::Lineage Side::lineage(const std::string& name) const {
  const link::MirrorTopic* record = mirror(name);
  const client::TopicInfo& info = *topic(name);
  return link::descend(
      {place_.id, name, info.id},
      record != nullptr ? record->lineage_of(name, info.id, info.partitions.size()) : link::Lineage{});
}

std::string Side::setting(const std::string& key) const {
  const auto found = defaults_.find(key);
  return found == defaults_.end() ? "" : found->second;
}

Result<Cleanup> Side::cleanup(const std::string& topic) {
  if (const auto known = cleanups_.find(topic); known != cleanups_.end()) return known->second;
  TRIBUTARY_ASSIGN(const auto settings, read_settings(topic));
  const auto text = [&](const char* key) { return settings.contains(key) ? settings.at(key) : ""; };
  const auto number = [&](const char* key) { return parse_number<int64_t>(text(key)).value_or(-1); };
  const auto has_policy = [&](const char* word) { return text("cleanup.policy").contains(word); };
  Cleanup cleanup{has_policy("compact"), {}, number("max.message.bytes")};
  if (has_policy("delete")) cleanup.retention_ms = number("retention.ms");
  if (cleanup.retention_ms >= 0) cleanup.expires_after_ms = cleanup.retention_ms;
  if (has_policy("delete") && number("retention.bytes") >= 0) cleanup.expires_after_ms = 0;
  return cleanups_[topic] = cleanup;
}

int32_t Side::leader(const PartitionId& id) const {
  const client::TopicInfo* info = topic(id.first);
  const client::PartitionInfo* partition = info != nullptr ? info->find(id.second) : nullptr;
  return partition != nullptr ? partition->leader : -1;
}

// A topic that was replaced meanwhile has no leaders, so that nobody takes its records for the old ones.
Status Side::find_leaders() {
  TRIBUTARY_ASSIGN(const client::Metadata now, read_metadata());
  for (client::TopicInfo& known : metadata_.topics) {
    const client::TopicInfo* same = now.find(known.name);
    for (client::PartitionInfo& partition : known.partitions) {
      const auto* found = same != nullptr && same->id == known.id ? same->find(partition.index) : nullptr;
      partition.leader = found != nullptr ? found->leader : -1;
    }
  }
  return {};
}

void Side::ask_leader(int32_t leader, const Times& times, ops::Isolation isolation,
                      std::map<PartitionId, Result<Found>>& found) {
  wire::ListOffsetsRequest request;
  request.replica_id = -1;
  request.isolation_level = static_cast<int8_t>(isolation);
  request.timeout_ms = session_.cluster().timeout_ms();
  for (const auto& [id, time] : times) {
    if (request.topics.empty() || request.topics.back().name != id.first)
      request.topics.emplace_back().name = id.first;
    auto& partition = request.topics.back().partitions.emplace_back();
    partition.partition_index = id.second;
    partition.timestamp = time;
    found.insert_or_assign(id, fail(Errc::kBusy, "the partition has no leader"));
  }
  if (leader < 0) return;
  const auto answer = ask_once_more(
      leader, [&] { return session_.cluster().ask<wire::ListOffsetsResponse>(leader, request); });
  if (!answer) {
    for (const auto& [id, time] : times) found.at(id) = tl::unexpected(answer.error());
    return;
  }
  for (const auto& topic : (*answer)->topics) {
    for (const auto& one : topic.partitions) {
      const PartitionId id{std::string(topic.name), one.partition_index};
      if (!times.contains(id)) continue;
      found.at(id) = Found{one.offset, one.timestamp};
      if (one.error_code != wire::ErrorCode::kNone)
        found.at(id) = fail(Errc::kBusy, client::describe(one.error_code, ""));
    }
  }
}

std::map<PartitionId, Result<Side::Found>> Side::look_up(Times times, ops::Isolation isolation) {
  std::map<PartitionId, Result<Found>> found;
  const client::Deadline end = std::chrono::steady_clock::now() + kElectionWait;
  do {
    std::map<int32_t, Times> by_leader;
    for (const auto& asked : times) by_leader[leader(asked.first)].insert(asked);
    for (const auto& [leader, part] : by_leader) ask_leader(leader, part, isolation, found);
    std::erase_if(times, [&](const auto& asked) { return found.at(asked.first).has_value(); });
  } while (!times.empty() && client::Cluster::pause(end) && find_leaders());
  for (const auto& [id, time] : times) {
    Error& error = found.at(id).error();
    error.message = fmt::format("{} did not return the offsets of {}-{}: {}", place_.name, id.first,
                                id.second, error.message);
  }
  return found;
}

Result<Offset> Side::look_up(const PartitionId& id, TimestampMs time) {
  return look_up({{id, time}}, ops::Isolation::kReadUncommitted).at(id).map([](Found found) {
    return found.offset;
  });
}

Logs Side::logs(const std::set<std::string>& topics) {
  Logs logs;
  for (const client::TopicInfo& info : metadata_.topics) {
    if (!topics.contains(info.name)) continue;
    for (const client::PartitionInfo& partition : info.partitions)
      logs.emplace(PartitionId{info.name, partition.index}, Log{});
  }
  const auto fill = [&](Offset Log::* field, TimestampMs time, ops::Isolation isolation) {
    Times times;
    for (const auto& [id, log] : logs) {
      if (log) times.emplace(id, time);
    }
    for (const auto& [id, found] : look_up(std::move(times), isolation)) {
      if (found) (*logs.at(id)).*field = found->offset;
      if (!found) logs.at(id) = tl::unexpected(found.error());
    }
  };
  fill(&Log::start, ops::kEarliest, ops::Isolation::kReadUncommitted);
  fill(&Log::stable, ops::kLatest, ops::Isolation::kReadCommitted);
  fill(&Log::end, ops::kLatest, ops::Isolation::kReadUncommitted);
  return logs;
}

// Each answer has the time of its record, so hours without records cost nothing.
void Side::cut_into_hours(Logs& logs, const Scope& scope, const archive::TimeZone& zone) {
  Times times;
  for (const auto& [id, log] : logs) {
    if (log) times.emplace(id, scope.from.value_or(0));
  }
  while (!times.empty()) {
    for (const auto& [id, found] : look_up(times, ops::Isolation::kReadUncommitted)) {
      Result<Log>& log = logs.at(id);
      if (!found) log = tl::unexpected(found.error());
      const auto next =
          found ? add_hour(*log, *found, times.at(id), scope, zone, session_.now()) : std::nullopt;
      if (next) times.at(id) = *next;
      if (!next) times.erase(id);
    }
  }
}

}  // namespace tributary::audit
