#include "cluster/quorum_facts.h"

#include "tributary/client/kafka_error.h"

namespace tributary::ops {

Result<Quorum> ask_quorum(Cluster& cluster) {
  wire::DescribeQuorumRequest request;
  auto& topic = request.topics.emplace_back();
  topic.topic_name = "__cluster_metadata";
  topic.partitions.emplace_back();
  const auto code_of = [](const auto& response) { return response.error_code; };
  TRIBUTARY_ASSIGN(auto answer, cluster.ask_controller<wire::DescribeQuorumResponse>(request, code_of));
  wire::ErrorCode error = answer->error_code;
  std::string message(answer->error_message.value_or(""));
  if (error == wire::ErrorCode::kNone && !answer->topics.empty() &&
      !answer->topics.front().partitions.empty()) {
    const auto& log = answer->topics.front().partitions.front();
    if (log.error_code == wire::ErrorCode::kNone) return Quorum{std::move(answer)};
    error = log.error_code;
    message = log.error_message.value_or("");
  }
  return fail(error == wire::ErrorCode::kClusterAuthorizationFailed ? Errc::kDenied : Errc::kUnsupported,
              "cannot describe the quorum: " + describe(error, message));
}

}  // namespace tributary::ops
