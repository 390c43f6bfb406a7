#include "tributary/ops/topics.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "tributary/base/name_patterns.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/client/kafka_error.h"
#include "tributary/wire/messages/create_topics.h"
#include "tributary/wire/messages/list_offsets.h"
#include "tributary/wire/own_tags.h"

namespace tributary::ops {
namespace {

Result<Metadata> matching_topics(Session& session, const std::vector<std::string>& patterns) {
  TRIBUTARY_ASSIGN(const NamePatterns expressions, NamePatterns::compile(patterns));
  TRIBUTARY_ASSIGN(Metadata all, session.cluster().metadata(std::nullopt));
  std::erase_if(all.topics,
                [&](const TopicInfo& topic) { return topic.internal || !expressions.match(topic.name); });
  if (all.topics.empty())
    session.report.failure(fmt::format("{}", fmt::join(patterns, " ")), "no topic matches");
  return all;
}

std::vector<std::string> all_names(Cluster& cluster) {
  std::vector<std::string> names;
  if (const auto all = cluster.metadata(std::nullopt)) {
    names.reserve(all->topics.size());
    for (const TopicInfo& topic : all->topics) names.push_back(topic.name);
  }
  return names;
}

void report_unknown(Session& session, const TopicInfo& topic, const std::vector<std::string>& names) {
  std::string message = "the topic does not exist";
  if (topic.error != wire::ErrorCode::kUnknownTopicOrPartition)
    return session.report.failure(topic.name, topic.error);
  if (const auto other = nearest(topic.name, names)) {
    message += fmt::format("; did you mean '{}'?", *other);
  }
  session.report.failure(topic.name, topic.error, message);
}

bool is_worth_a_retry(wire::ErrorCode code) {
  return code == wire::ErrorCode::kNotLeaderOrFollower || code == wire::ErrorCode::kFencedLeaderEpoch ||
         code == wire::ErrorCode::kUnknownLeaderEpoch || code == wire::ErrorCode::kOffsetNotAvailable;
}

// Returns a topic that the controller has, and `known` lacks.
Result<std::optional<std::string>> find_overlooked(Cluster& cluster, const Metadata& known) {
  wire::CreateTopicsRequest request;
  request.timeout_ms = cluster.timeout_ms();
  request.validate_only = true;
  for (const TopicInfo& topic : known.topics) {
    if (topic.error == wire::ErrorCode::kUnknownTopicOrPartition)
      request.topics.push_back({.name = topic.name, .num_partitions = 1, .replication_factor = 1});
  }
  if (request.topics.empty()) return std::nullopt;
  const auto code_of = [](const auto& response) {
    return response.topics.empty() ? wire::ErrorCode::kNone : response.topics.front().error_code;
  };
  const auto unknown = [](std::string_view topic) {
    return fail(
        Errc::kBusy,
        fmt::format("no controller could confirm whether {} exists; see: tributary cluster health", topic));
  };
  const auto answer = cluster.ask_controller<wire::CreateTopicsResponse>(request, code_of);
  if (!answer)
    return client::is_final(answer.error()) ? tl::unexpected(answer.error())
                                            : unknown(request.topics[0].name);
  for (const auto& topic : (*answer)->topics) {
    if (topic.error_code == wire::ErrorCode::kTopicAlreadyExists) return std::string(topic.name);
    if (topic.error_code == wire::ErrorCode::kRequestTimedOut ||
        topic.error_code == wire::ErrorCode::kNotController)
      return unknown(topic.name);
  }
  return std::nullopt;
}

using Pending = std::set<PartitionId>;

// Asks each leader once for its pending partitions. If all have answered, the partitions that need no other
// attempt are removed from `pending`.
Status ask_leaders(Cluster& cluster, const Metadata& topics, wire::ListOffsetsRequest request,
                   TimestampMs timestamp, Pending& pending, OffsetList& offsets) {
  std::map<int32_t, std::map<std::string, std::vector<int32_t>>> by_leader;
  for (const PartitionId& id : pending) {
    const TopicInfo* topic = topics.find(id.first);
    const auto found = topic == nullptr ? nullptr : topic->find(id.second);
    offsets[id] = {found == nullptr ? wire::ErrorCode::kUnknownTopicOrPartition
                                    : wire::ErrorCode::kLeaderNotAvailable};
    if (found != nullptr && found->leader >= 0) by_leader[found->leader][id.first].push_back(id.second);
  }
  Pending again;
  for (const auto& [leader, its_topics] : by_leader) {
    request.topics.clear();
    for (const auto& [name, partitions] : its_topics) {
      auto& asked = request.topics.emplace_back();
      asked.name = name;
      for (const int32_t index : partitions) {
        auto& partition = asked.partitions.emplace_back();
        partition.partition_index = index;
        partition.timestamp = timestamp;
      }
    }
    TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::ListOffsetsResponse>(leader, request));
    for (const auto& topic : answer->topics) {
      for (const auto& partition : topic.partitions) {
        const PartitionId id{std::string(topic.name), partition.partition_index};
        const auto notes = wire::find_archive_notes(partition.unknown_tags);
        offsets[id] = {partition.error_code, partition.offset, notes.has_value(),
                       notes.value_or(wire::ArchiveNotes{})};
        const auto deleted = wire::find_own_tag(partition.unknown_tags, wire::kDeletedTag);
        if (deleted &&
            deleted->size() >= sizeof(Offset))  // a purge counts too, and follows if it goes further
          offsets[id].deleted_until = load_be<Offset>(deleted->last(sizeof(Offset)).data());
        // The broker has repeated its requests to the store already.
        if (is_worth_a_retry(partition.error_code) && !notes) again.insert(id);
      }
    }
  }
  pending = std::move(again);
  return {};
}

}  // namespace

Result<Metadata> find_topics(Session& session, const std::vector<std::string>& names, bool regex) {
  if (regex) return matching_topics(session, names);
  const std::set<std::string> once(names.begin(), names.end());
  const auto ask = [&] {
    return session.cluster().metadata(std::vector<std::string>(once.begin(), once.end()));
  };
  TRIBUTARY_ASSIGN(Metadata found, ask());
  std::vector<std::string> all;
  if (std::ranges::contains(found.topics, wire::ErrorCode::kUnknownTopicOrPartition, &TopicInfo::error)) {
    all = all_names(session.cluster());
    // The broker may have learned of a new topic meanwhile.
    TRIBUTARY_ASSIGN(found, ask());
  }
  std::erase_if(found.topics, [&](const TopicInfo& topic) {
    if (topic.error == wire::ErrorCode::kNone) return false;
    report_unknown(session, topic, all);
    return true;
  });
  return found;
}

Result<Metadata> find_whole_topics(Session& session, const std::vector<std::string>& names) {
  TRIBUTARY_ASSIGN(Metadata found, find_topics(session, names, false));
  Cluster hasty = session.cluster().with_timeout(std::chrono::seconds(2));
  for (const BrokerInfo& broker : found.brokers) {
    const auto own = hasty.metadata(names, broker.id);
    if (!own && own.error().code == Errc::kCancelled) return own;
    for (TopicInfo& topic : found.topics) {
      const TopicInfo* other = own ? own->find(topic.name) : nullptr;
      if (other != nullptr && other->id == topic.id && other->partitions.size() > topic.partitions.size())
        topic = *other;
    }
  }
  return found;
}

Result<TopicInfo> find_topic(Session& session, const std::string& name) {
  TRIBUTARY_ASSIGN(Metadata found, session.cluster().metadata(std::vector{name}));
  const wire::ErrorCode code =
      found.topics.empty() ? wire::ErrorCode::kUnknownTopicOrPartition : found.topics.front().error;
  if (code == wire::ErrorCode::kNone) return std::move(found.topics.front());
  if (code == wire::ErrorCode::kUnknownTopicOrPartition || code == wire::ErrorCode::kInvalidTopicException)
    return fail(Errc::kNotFound, fmt::format("there is no topic '{}'", name));
  return fail(Errc::kBusy, fmt::format("{}: {}", name, describe(code, "")));
}

Result<Metadata> confirmed_metadata(Cluster& cluster, const std::vector<std::string>& names) {
  for (const client::Deadline end = cluster.deadline();;) {
    TRIBUTARY_ASSIGN(Metadata known, cluster.metadata(names));
    TRIBUTARY_ASSIGN(const auto overlooked, find_overlooked(cluster, known));
    if (!overlooked) return known;
    if (!Cluster::pause(end))
      return fail(Errc::kBusy,
                  fmt::format("{} exists, but the queried broker does not have its metadata yet; try again",
                              *overlooked));
  }
}

Result<Metadata> visible_topics(Cluster& cluster, const std::vector<std::string>& names) {
  TRIBUTARY_ASSIGN(Metadata found, cluster.metadata(names));
  for (const TopicInfo& topic : found.topics) {
    if (topic.error == wire::ErrorCode::kTopicAuthorizationFailed)
      return fail(Errc::kDenied, fmt::format("{}: {}", topic.name,
                                             describe(topic.error, "this principal lacks DESCRIBE on it")));
  }
  return found;
}

Result<Metadata> existing_topics(Cluster& cluster, const std::vector<std::string>& names) {
  TRIBUTARY_ASSIGN(Metadata found, visible_topics(cluster, names));
  for (const std::string& name : names) {
    const TopicInfo* topic = found.find(name);
    const wire::ErrorCode code = topic != nullptr ? topic->error : wire::ErrorCode::kUnknownTopicOrPartition;
    if (code != wire::ErrorCode::kNone)
      return fail(Errc::kBusy, fmt::format("{}: {}", name, describe(code, "")));
  }
  return found;
}

Result<OffsetList> list_offsets(Cluster& cluster, const Metadata& topics, TimestampMs timestamp,
                                Isolation isolation, Reach reach) {
  constexpr int kRounds = 5;
  wire::ListOffsetsRequest request;
  request.replica_id = -1;
  request.isolation_level = static_cast<int8_t>(isolation);
  request.timeout_ms = cluster.timeout_ms();
  if (reach == Reach::kWholeArchive) request.unknown_tags.add(wire::kWholeArchiveTag, {});
  wire::ask_for_archive_notes(request.unknown_tags);
  OffsetList offsets;
  Pending pending;
  std::set<std::string> names;
  for (const TopicInfo& topic : topics.topics) {
    for (const PartitionInfo& partition : topic.partitions) pending.emplace(topic.name, partition.index);
    names.insert(topic.name);
  }
  const Deadline end = cluster.deadline();
  Status asked = ask_leaders(cluster, topics, request, timestamp, pending, offsets);
  const auto tries_again = [&](int round) {
    if (!asked) return Cluster::waits_for_successor(asked.error(), round, end);
    return round < kRounds && !pending.empty() && Cluster::pause(cluster.deadline());
  };
  for (int round = 1; tries_again(round); ++round) {
    TRIBUTARY_ASSIGN(const Metadata now,
                     cluster.metadata(std::vector<std::string>(names.begin(), names.end())));
    asked = ask_leaders(cluster, now, request, timestamp, pending, offsets);
  }
  TRIBUTARY_TRY(asked);
  return offsets;
}

Result<std::vector<int32_t>> parse_partitions(std::string_view list) {
  std::vector<int32_t> partitions;
  for (const std::string& text : split(list, ',')) {
    const auto number = parse_number<int32_t>(text);
    if (!number || *number < 0) {
      return fail(Errc::kInvalidArgument,
                  fmt::format("'{}' is not a partition; expected numbers such as 0,1,2", text));
    }
    partitions.push_back(*number);
  }
  return partitions;
}

Result<PartitionChoices> parse_partition_choices(const std::vector<std::string>& texts) {
  PartitionChoices choices;
  std::set<std::string> whole;
  for (const std::string& text : texts) {
    const size_t colon = text.find(':');
    const std::string topic = text.substr(0, colon);
    if (topic.empty()) return fail(Errc::kInvalidArgument, fmt::format("'{}': the topic is missing", text));
    if (colon == std::string::npos) {
      whole.insert(topic);
      continue;
    }
    TRIBUTARY_ASSIGN(const auto partitions, parse_partitions(std::string_view(text).substr(colon + 1)));
    if (partitions.empty())
      return fail(Errc::kInvalidArgument, fmt::format("'{}': expected TOPIC or TOPIC:0,1", text));
    std::vector<int32_t>& chosen = choices[topic];
    for (const int32_t index : partitions) {
      if (std::ranges::count(chosen, index) == 0) chosen.push_back(index);
    }
  }
  for (const std::string& topic : whole) choices[topic].clear();
  return choices;
}

}  // namespace tributary::ops
