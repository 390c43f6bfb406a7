// InitProducerId. The ids come from blocks that the controller gives to this broker.
#include "api/answer_in_time.h"
#include "api/cut_off.h"
#include "api/services.h"
#include "api/transaction_handlers.h"
#include "replication/shard_replicas.h"
#include "shard/shard.h"
#include "transactions/producer_ids.h"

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

void init_producer_id(RequestPtr request, const wire::InitProducerIdRequest& message) {
  const Access access = request->access();
  if (message.transactional_id &&
      !access.authorize(AclOperation::kWrite, AclResource::transactional_id(*message.transactional_id)))
    return request->refuse(ErrorCode::kTransactionalIdAuthorizationFailed);
  if (!message.transactional_id && !access.authorize_producer_id())
    return request->refuse(ErrorCode::kClusterAuthorizationFailed);
  // A client that wants to keep its producer id must send both the id and its epoch. Without transactions, it
  // gets a new id anyway.
  if ((message.producer_id == -1) != (message.producer_epoch == -1))
    return request->refuse(ErrorCode::kInvalidRequest);
  if (message.transactional_id) return init_transactional_id(std::move(request), message);
  Services& services = request->services();
  const Answer late = answer_with(fail(Errc::kBusy, "no controller answered"));
  if (request->shard().replicas().is_replaced()) return relay_init_producer_id(std::move(request), late);
  net::post(services.node.control, [&services, end = answer_in_time(std::move(request), late)] {
    services.transactions.producer_ids->next([end](const Result<int64_t>& id) { end(answer_with(id)); });
  });
}

}  // namespace tributary::broker
