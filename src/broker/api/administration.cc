// Administrative requests, most of which the controller answers on its thread. The response to a change of
// topics waits until the shards have applied it, so that a client can produce to a new partition at once.
#include "api/answer_in_time.h"
#include "api/change_then_answer.h"
#include "api/cut_off.h"
#include "api/handlers.h"
#include "api/producer_ids.h"
#include "partitions/partition_manager.h"
#include "replication/shard_replicas.h"
#include "shard/shard.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;

Answer answer_with(const Result<int64_t>& producer_id) {
  wire::InitProducerIdResponse response;
  // Kafka's code. After others, Java's clients look for a transaction coordinator.
  response.error_code = producer_id ? ErrorCode::kNone : ErrorCode::kCoordinatorLoadInProgress;
  response.producer_id = producer_id.value_or(-1);
  response.producer_epoch = producer_id ? 0 : -1;
  return [response](Request& request) {
    request.respond(response);
    if (response.producer_id < 0 && request.shard().replicas().is_cut_off()) send_away(request);
  };
}

}  // namespace

void create_topics(RequestPtr request, const wire::CreateTopicsRequest& message) {
  change_then_answer(
      std::move(request), message,
      [](control::Controller& controller, Request& asked, const wire::CreateTopicsRequest& what) {
        return controller.create_topics(what, asked.version(), asked.arena());
      });
}

void create_partitions(RequestPtr request, const wire::CreatePartitionsRequest& message) {
  change_then_answer(
      std::move(request), message,
      [](control::Controller& controller, Request& asked, const wire::CreatePartitionsRequest& what) {
        return controller.create_partitions(what, asked.arena());
      });
}

void delete_topics(RequestPtr request, const wire::DeleteTopicsRequest& message) {
  change_then_answer(
      std::move(request), message,
      [](control::Controller& controller, Request& asked, const wire::DeleteTopicsRequest& what) {
        return controller.delete_topics(what, asked.version(), asked.arena());
      });
}

wire::ElectLeadersResponse elect_leaders(Request& request, const wire::ElectLeadersRequest& message) {
  return request.context<ClusterContext>().controller->elect_leaders(message, request.version(),
                                                                     request.arena());
}

wire::AlterPartitionReassignmentsResponse alter_partition_reassignments(
    Request& request, const wire::AlterPartitionReassignmentsRequest& message) {
  return request.context<ClusterContext>().controller->alter_partition_reassignments(message,
                                                                                     request.arena());
}

wire::ListPartitionReassignmentsResponse list_partition_reassignments(
    Request& request, const wire::ListPartitionReassignmentsRequest& message) {
  return control::list_reassignments(*request.shard().image(), message, request.arena());
}

wire::UnregisterBrokerResponse unregister_broker(Request& request,
                                                 const wire::UnregisterBrokerRequest& message) {
  return request.context<ClusterContext>().controller->unregister_broker(message, request.arena());
}

wire::DescribeQuorumResponse describe_quorum(Request& request, const wire::DescribeQuorumRequest& message) {
  return request.context<ClusterContext>().controller->describe_quorum(message, request.version(),
                                                                       request.arena());
}

wire::UpdateFeaturesResponse update_features(Request& request, const wire::UpdateFeaturesRequest& message) {
  return request.context<ClusterContext>().controller->update_features(message, request.version(),
                                                                       request.arena());
}

void init_producer_id(RequestPtr request, const wire::InitProducerIdRequest& message) {
  wire::InitProducerIdResponse response;
  response.producer_epoch = -1;
  if (message.transactional_id) {
    // Transactions are not supported. Clients may retry only in a cluster: another broker may support them.
    const auto refused = request->context<ClusterContext>().member ? ErrorCode::kCoordinatorNotAvailable
                                                                   : ErrorCode::kUnsupportedVersion;
    response.error_code = message.transactional_id->empty() ? ErrorCode::kInvalidRequest : refused;
    return request->respond(response);
  }
  // A client that wants to keep its producer id must send both the id and its epoch. Without transactions, it
  // gets a new id anyway.
  if ((message.producer_id == -1) != (message.producer_epoch == -1)) {
    response.error_code = ErrorCode::kInvalidRequest;
    return request->respond(response);
  }
  BrokerContext& context = request->context<BrokerContext>();
  const Answer late = answer_with(fail(Errc::kBusy, "no controller answered"));
  if (request->shard().replicas().is_replaced()) return relay_init_producer_id(std::move(request), late);
  net::post(context.control, [&context, end = answer_in_time(std::move(request), late)] {
    context.producer_ids->next([end](const Result<int64_t>& id) { end(answer_with(id)); });
  });
}

}  // namespace tributary::broker
