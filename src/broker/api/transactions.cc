// The requests of producers to their transaction coordinator. This broker cannot be one. But Apache Kafka's
// brokers name it for the transactional ids whose partition it leads. Those clients retry until another
// broker leads the partition.
#include "api/handlers.h"

namespace tributary::broker {

using wire::ErrorCode;

namespace {

constexpr int16_t kFirstOfMany = 4;

using TxnTopics = std::vector<wire::AddPartitionsToTxnRequest::AddPartitionsToTxnTopic>;

template <typename ErrorOf>
auto refuse(const TxnTopics& topics, ErrorOf error_of) {
  std::vector<wire::AddPartitionsToTxnResponse::AddPartitionsToTxnTopicResult> refused;
  for (const auto& topic : topics) {
    auto& answer = refused.emplace_back();
    answer.name = topic.name;
    const auto error = static_cast<int16_t>(error_of(topic.name));
    for (const int32_t index : topic.partitions) answer.results_by_partition.push_back({index, error, {}});
  }
  return refused;
}

ErrorCode transaction_error(const Access& access, std::string_view id) {
  return access.authorize(AclOperation::kWrite, AclResource::transactional_id(id))
             ? ErrorCode::kCoordinatorNotAvailable
             : ErrorCode::kTransactionalIdAuthorizationFailed;
}

auto refuse_for_client(const Access& access, std::string_view id, const TxnTopics& topics) {
  const ErrorCode error = transaction_error(access, id);
  const auto is_writable = [&](const auto& topic) {
    return access.allows(AclOperation::kWrite, AclResource::topic(topic.name));
  };
  if (error != ErrorCode::kCoordinatorNotAvailable || std::ranges::all_of(topics, is_writable))
    return refuse(topics, [&](std::string_view) { return error; });
  return refuse(topics, [&](std::string_view topic) {
    const ErrorCode denial = access.topic_error(AclOperation::kWrite, topic);
    return denial != ErrorCode::kNone ? denial : ErrorCode::kOperationNotAttempted;
  });
}

}  // namespace

wire::AddPartitionsToTxnResponse add_partitions_to_txn(Request& request,
                                                       const wire::AddPartitionsToTxnRequest& message) {
  wire::AddPartitionsToTxnResponse response;
  if (request.version() < kFirstOfMany) {
    response.results_by_topic_v3_and_below = refuse_for_client(
        request.access(), message.v3_and_below_transactional_id, message.v3_and_below_topics);
    return response;
  }
  if (!request.authorize(AclOperation::kClusterAction, AclResource::cluster())) {
    response.error_code = ErrorCode::kClusterAuthorizationFailed;
    return response;
  }
  const auto unavailable = [](std::string_view) { return ErrorCode::kCoordinatorNotAvailable; };
  for (const auto& transaction : message.transactions)
    response.results_by_transaction.push_back(
        {transaction.transactional_id, refuse(transaction.topics, unavailable), {}});
  return response;
}

wire::AddOffsetsToTxnResponse add_offsets_to_txn(Request& request,
                                                 const wire::AddOffsetsToTxnRequest& message) {
  wire::AddOffsetsToTxnResponse response;
  response.error_code = transaction_error(request.access(), message.transactional_id);
  if (response.error_code == ErrorCode::kCoordinatorNotAvailable &&
      !request.authorize(AclOperation::kRead, AclResource::group(message.group_id)))
    response.error_code = ErrorCode::kGroupAuthorizationFailed;
  return response;
}

wire::EndTxnResponse end_txn(Request& request, const wire::EndTxnRequest& message) {
  wire::EndTxnResponse response;
  response.error_code = transaction_error(request.access(), message.transactional_id);
  return response;
}

}  // namespace tributary::broker
