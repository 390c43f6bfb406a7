#include "topics/declared_topics.h"

#include <fmt/format.h>

#include "topics/declared_facts.h"
#include "tributary/client/kafka_error.h"
#include "tributary/ops/links.h"
#include "tributary/ops/topics.h"
#include "tributary/wire/messages/delete_topics.h"

namespace tributary::ops {
namespace {

Status await_mirror_record(Cluster& cluster, int32_t broker, const std::string& topic,
                           const std::string& record) {
  const Deadline end = cluster.deadline();
  do {
    TRIBUTARY_ASSIGN(
        const std::string known,
        read_config(cluster, {ConfigResource::Type::kBroker, std::to_string(broker)}, mirror_key(topic)));
    if (known == record) return {};
  } while (Cluster::pause(end));
  return fail(Errc::kBusy, fmt::format("broker {} has not yet learned of the restore of {}", broker, topic));
}

}  // namespace

Result<bool> are_unused_declared(Session& session, const Metadata& topics) {
  if (topics.topics.empty()) return true;
  TRIBUTARY_ASSIGN(const auto defaults, read_broker_defaults(session));
  const declared::Marks marks = declared::read_marks(defaults);
  ptrdiff_t partitions = 0;
  for (const TopicInfo& topic : topics.topics) {
    if (!marks.contains(declared::mark_of_topic(topic.name))) return false;
    partitions += std::ssize(topic.partitions);
  }
  TRIBUTARY_ASSIGN(const OffsetList ends, list_offsets(session.cluster(), topics, kLatest));
  return partitions == std::ranges::count_if(ends, [](const auto& end) {
           return end.second.error == wire::ErrorCode::kNone && end.second.offset == 0;
         });
}

Result<bool> delete_unused(Session& session, const Metadata& topics, const std::string& record) {
  Cluster& cluster = session.cluster();
  const TopicInfo& topic = topics.topics.front();
  for (const BrokerInfo& broker : topics.brokers)
    TRIBUTARY_TRY(await_mirror_record(cluster, broker.id, topic.name, record));
  TRIBUTARY_ASSIGN(const bool is_unused, are_unused_declared(session, topics));
  if (!is_unused) return false;
  wire::DeleteTopicsRequest request;
  request.timeout_ms = cluster.timeout_ms();
  request.topics.push_back({std::nullopt, topic.id, {}});  // another restore may have taken the name
  const auto code_of = [](const auto& response) {
    return response.responses.empty() ? wire::ErrorCode::kUnknownServerError
                                      : response.responses.front().error_code;
  };
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask_controller<wire::DeleteTopicsResponse>(request, code_of));
  const wire::ErrorCode code = code_of(*answer);
  if (code == wire::ErrorCode::kNone || code == wire::ErrorCode::kUnknownTopicId) return true;
  return fail(Errc::kBusy,
              fmt::format("cannot replace the empty topic {}: {}", topic.name, describe(code, {})));
}

}  // namespace tributary::ops
