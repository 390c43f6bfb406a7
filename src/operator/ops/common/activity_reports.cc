#include "common/activity_reports.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>

#include "tributary/client/kafka_error.h"
#include "tributary/ops/configs.h"
#include "tributary/wire/messages/describe_cluster.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::ops {
namespace {

constexpr std::chrono::seconds kActivityTimeout{3};
constexpr size_t kBrokersAtOnce = 32;

// Returns no part if the broker does not know the question.
Result<reports::Parts> ask_activity_of(Cluster& cluster, int32_t broker, const std::string& key) {
  const std::string name = std::to_string(broker);
  wire::DescribeConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<int8_t>(ConfigResource::Type::kBroker);
  resource.resource_name = name;
  resource.configuration_keys = std::vector<std::string_view>{key};
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::DescribeConfigsResponse>(broker, request));
  reports::Parts parts;
  for (const auto& result : answer->results) {
    if (result.error_code != wire::ErrorCode::kNone)
      return fail(Errc::kUnsupported, describe(result.error_code, result.error_message.value_or("")));
    for (const auto& entry : result.configs) {
      if (entry.name == reports::kActivity) parts.emplace_back(entry.value.value_or(""));
    }
  }
  return parts;
}

// Returns none if the broker does not know the questions.
Result<std::vector<reports::Parts>> ask_in_turn(Cluster cluster, int32_t broker,
                                                const std::vector<std::string>& keys) {
  std::vector<reports::Parts> answers;
  for (const std::string& key : keys) {
    TRIBUTARY_ASSIGN(answers.emplace_back(), ask_activity_of(cluster, broker, key));
    if (answers.back().empty()) return std::vector<reports::Parts>{};
  }
  return answers;
}

}  // namespace

Session side_session(Session& session) {
  Session side;
  side.open(session.cluster().with_timeout(kActivityTimeout).options());
  return side;
}

bool may_ask_for_activity(Cluster& cluster) {
  constexpr int32_t kDescribeConfigs = 1 << static_cast<int>(security::AclOperation::kDescribeConfigs);
  wire::DescribeClusterRequest request;
  request.include_cluster_authorized_operations = true;
  const auto answer = cluster.ask<wire::DescribeClusterResponse>(client::kAnyBroker, request);
  return answer && ((*answer)->cluster_authorized_operations & kDescribeConfigs) != 0;
}

int64_t capped_sum(int64_t one, int64_t other) {
  one = std::max<int64_t>(one, 0);
  return one + std::clamp<int64_t>(other, 0, INT64_MAX - one);
}

Status ActivityInquiry::ask_each(
    const Keys& keys, const std::function<Status(int32_t, const std::vector<reports::Parts>&)>& take) {
  for (auto next = keys.begin(); next != keys.end();) {
    std::map<int32_t, std::future<Result<std::vector<reports::Parts>>>> answers;
    for (; next != keys.end() && answers.size() < kBrokersAtOnce; ++next) {
      if (next->second.empty() || failed_.contains(next->first) || unknowing_.contains(next->first)) continue;
      answers[next->first] =
          std::async(std::launch::async, ask_in_turn, session_.cluster().with_timeout(kActivityTimeout),
                     next->first, std::cref(next->second));
    }
    for (auto& [broker, answer] : answers) {
      const auto told = answer.get();
      if (!told && told.error().code == Errc::kCancelled) return tl::unexpected(told.error());
      if (told && told->empty()) {
        unknowing_.insert(broker);
      } else if (const Status taken = told ? take(broker, *told) : tl::unexpected(told.error()); !taken) {
        failed_.insert(broker);
        session_.report.failure(fmt::format("the statistics of broker {} are missing", broker),
                                taken.error().message);
      }
    }
  }
  return {};
}

ActivityInquiry::Keys ActivityInquiry::for_all(const Metadata& metadata,
                                               const std::vector<std::string>& keys) {
  Keys by_broker;
  for (const BrokerInfo& broker : metadata.brokers) by_broker[broker.id] = keys;
  return by_broker;
}

Result<std::map<int32_t, LeaderFacts>> ask_leader_facts(ActivityInquiry& inquiry, const TopicInfo& topic,
                                                        const std::vector<TimestampMs>& times) {
  std::map<int32_t, std::vector<int32_t>> led;
  std::set<int32_t> asked;
  for (const PartitionInfo& partition : topic.partitions) {
    if (partition.leader < 0) continue;
    led[partition.leader].push_back(partition.index);
    asked.insert(partition.index);
  }
  ActivityInquiry::Keys keys;
  for (const auto& [leader, partitions] : led) {
    for (const auto& piece : split_for_questions(partitions))
      keys[leader].push_back(reports::kLeaderFacts.key({topic.name, piece, times}));
  }
  TRIBUTARY_ASSIGN(auto answers, inquiry.ask<LeaderFacts>(keys));
  std::map<int32_t, LeaderFacts> facts;
  for (auto& [broker, told] : answers) {
    for (auto& answer : told) {
      for (LeaderFacts& one : answer.items) {
        one.size_bytes = std::max<int64_t>(one.size_bytes, 0);
        one.start = std::max<Offset>(one.start, 0);
        one.end = std::max(one.end, one.start);
        one.found.resize(times.size());
        if (asked.contains(one.partition)) facts[one.partition] = one;
      }
    }
  }
  return facts;
}

}  // namespace tributary::ops
