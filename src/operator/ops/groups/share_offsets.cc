#include "groups/share_offsets.h"

#include <fmt/format.h>

#include "tributary/client/kafka_error.h"
#include "tributary/wire/messages/alter_share_group_offsets.h"
#include "tributary/wire/messages/describe_share_group_offsets.h"

namespace tributary::ops {
namespace {

using DescribedStarts = wire::DescribeShareGroupOffsetsResponse;
using AlteredStarts = wire::AlterShareGroupOffsetsResponse;

struct ShareFault {
  wire::ErrorCode code{};
  std::string_view message = {};
};

ShareFault first_share_fault(const auto& whole, const auto& topics) {
  if (whole.error_code != wire::ErrorCode::kNone) return {whole.error_code, whole.error_message.value_or("")};
  for (const auto& topic : topics) {
    for (const auto& one : topic.partitions)
      if (one.error_code != wire::ErrorCode::kNone) return {one.error_code, one.error_message.value_or("")};
  }
  return {};
}

ShareFault fault_of_starts(const DescribedStarts& response) {
  if (response.groups.empty()) return {wire::ErrorCode::kUnknownServerError, "the response lacks the group"};
  return first_share_fault(response.groups.front(), response.groups.front().topics);
}

CommittedOffsets decided_starts(const DescribedStarts& response) {
  CommittedOffsets offsets;
  for (const auto& topic : response.groups.front().topics) {
    for (const auto& one : topic.partitions) {
      if (one.start_offset < 0) continue;
      offsets[{std::string(topic.topic_name), one.partition_index}] = {
          one.start_offset, "", one.lag >= 0 ? std::optional(one.lag) : std::nullopt};
    }
  }
  return offsets;
}

}  // namespace

// The lag needs the leaders of all partitions, but the offsets do not.
Result<CommittedOffsets> read_start_offsets(Cluster& cluster, const std::string& group) {
  constexpr int16_t kWithLag = 1, kWithoutLag = 0;
  wire::DescribeShareGroupOffsetsRequest request;
  request.groups.push_back({.group_id = group, .topics = std::nullopt});
  const auto code_of = [](const DescribedStarts& response) { return fault_of_starts(response).code; };
  std::string why;
  for (const int16_t version : {kWithLag, kWithoutLag}) {
    TRIBUTARY_ASSIGN(const auto answer,
                     cluster.ask_coordinator<DescribedStarts>(group, request, code_of, version));
    const ShareFault fault = fault_of_starts(*answer);
    if (fault.code == wire::ErrorCode::kNone) return decided_starts(*answer);
    why = describe(fault.code, fault.message);
    if (answer->groups.empty() || answer->groups.front().error_code != wire::ErrorCode::kNone) break;
  }
  return fail(Errc::kNotFound, fmt::format("offsets of group '{}': {}", group, why));
}

Result<PartitionErrors> alter_start_offsets(Cluster& cluster, const std::string& group,
                                            const Positions& offsets) {
  wire::AlterShareGroupOffsetsRequest request;
  request.group_id = group;
  for (const auto& [id, offset] : offsets) {
    if (request.topics.empty() || request.topics.back().topic_name != id.first)
      request.topics.emplace_back().topic_name = id.first;
    request.topics.back().partitions.push_back({.partition_index = id.second, .start_offset = offset});
  }
  const auto code_of = [](const AlteredStarts& response) {
    return first_share_fault(response, response.responses).code;
  };
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask_coordinator<AlteredStarts>(group, request, code_of));
  const bool is_refused = answer->error_code != wire::ErrorCode::kNone;
  PartitionErrors codes;
  for (const auto& [id, offset] : offsets)
    codes[id] = is_refused ? answer->error_code : wire::ErrorCode::kUnknownServerError;
  if (is_refused) return codes;
  for (const auto& topic : answer->responses) {
    for (const auto& one : topic.partitions)
      codes[{std::string(topic.topic_name), one.partition_index}] = one.error_code;
  }
  return codes;
}

}  // namespace tributary::ops
