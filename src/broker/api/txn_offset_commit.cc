// TxnOffsetCommit. To the group's coordinator it is an OffsetCommit that names a transaction, and to the
// transaction it is an append to a partition of __consumer_offsets.
#include "api/group_call.h"
#include "api/transaction_handlers.h"
#include "transactions/add_partitions.h"
#include "transactions/shard_transactions.h"
#include "tributary/group/answers.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;

class TxnCommit : public std::enable_shared_from_this<TxnCommit> {
 public:
  TxnCommit(RequestPtr request, const wire::TxnOffsetCommitRequest& message)
      : request_(std::move(request)),
        transactional_id_(message.transactional_id),
        info_(info_of(*request_)),
        commit_{.group_id = message.group_id,
                .generation_id_or_member_epoch = message.generation_id_or_member_epoch,
                .member_id = message.member_id,
                .group_instance_id = message.group_instance_id} {
    info_.transaction = {ProducerId{message.producer_id}, message.producer_epoch};
    const bool by_id = request_->version() >= kByIdSince;
    if (by_id) info_.version = kLikeOffsetCommit;
    const Access access = request_->access();
    for (const auto& topic : message.topics) {
      const std::string_view name = by_id ? topic_name_of(*request_, topic.topic_id) : topic.name;
      if (by_id && name.empty()) {
        deny(topic, ErrorCode::kUnknownTopicId);
      } else if (access.authorize(AclOperation::kRead, AclResource::topic(name))) {
        add(topic, name);
      } else {
        deny(topic, ErrorCode::kTopicAuthorizationFailed);
      }
    }
  }

  void start() {
    if (commit_.topics.empty()) return request_->respond(response_);
    at_coordinator(request_->shard(), commit_.group_id,
                   [self = shared_from_this()](Shard& there, const group::Coordinator*, ErrorCode error) {
                     error == ErrorCode::kNone ? self->verify(there) : self->refuse(there, error);
                   });
  }

 private:
  using Topic = wire::TxnOffsetCommitRequest::TxnOffsetCommitRequestTopic;
  static constexpr int16_t kRetriesLoadsSince = 2, kAbortableSince = 4, kAddsSince = 5, kByIdSince = 6;
  // The version of OffsetCommit that has the same topic ids and errors as kByIdSince (KIP-1319).
  static constexpr int16_t kLikeOffsetCommit = 10;

  void add(const Topic& topic, std::string_view name) {
    commit_.topics.push_back({.name = name, .topic_id = topic.topic_id});
    for (const auto& one : topic.partitions) {
      commit_.topics.back().partitions.push_back({.partition_index = one.partition_index,
                                                  .committed_offset = one.committed_offset,
                                                  .committed_leader_epoch = one.committed_leader_epoch,
                                                  .committed_metadata = one.committed_metadata});
    }
  }

  void deny(const Topic& topic, ErrorCode error) {
    response_.topics.push_back({.name = topic.name, .topic_id = topic.topic_id});
    for (const auto& one : topic.partitions)
      response_.topics.back().partitions.push_back({one.partition_index, error, {}});
  }

  void verify(Shard& there) {
    const control::TopicPtr& offsets = there.groups().topic();
    if (!offsets) return refuse(there, ErrorCode::kNotCoordinator);
    const int32_t index =
        partition_of_key(commit_.group_id, static_cast<int32_t>(offsets->partitions.size()));
    there.transactions().admit(
        {std::string(transactional_id_),
         {info_.transaction->producer_id, info_.transaction->producer_epoch},
         {offsets->name, index},
         info_.version >= kAddsSince},
        [self = shared_from_this(), &there, index](ErrorCode error) { self->commit(there, index, error); });
  }

  void commit(Shard& there, int32_t index, ErrorCode verdict) {
    GroupHost* host = there.groups().find(index);
    if (host == nullptr || host->coordinator() == nullptr) return refuse(there, ErrorCode::kNotCoordinator);
    if (verdict != ErrorCode::kNone)
      return refuse(there, verification_error_for_client(verdict, ErrorCode::kCoordinatorLoadInProgress,
                                                         info_.version >= kAbortableSince));
    host->coordinator()->offset_commit(
        info_, commit_,
        [self = shared_from_this(), &there](const auto& committed) { self->respond(there, committed); });
  }

  void refuse(Shard& there, ErrorCode error) { respond(there, group::refuse_commit(info_, commit_, error)); }

  void respond(Shard& there, const wire::OffsetCommitResponse& committed) {
    for (const auto& topic : committed.topics) {
      response_.topics.push_back({.name = topic.name, .topic_id = topic.topic_id});
      for (const auto& one : topic.partitions) {
        const bool is_unknown =
            one.error_code == ErrorCode::kCoordinatorLoadInProgress && info_.version < kRetriesLoadsSince;
        response_.topics.back().partitions.push_back(
            {one.partition_index, is_unknown ? ErrorCode::kCoordinatorNotAvailable : one.error_code, {}});
      }
    }
    answer_from(there, request_, response_);
  }

  const RequestPtr request_;
  const std::string_view transactional_id_;
  group::RequestInfo info_;
  wire::OffsetCommitRequest commit_;
  wire::TxnOffsetCommitResponse response_;
};

}  // namespace

void txn_offset_commit(RequestPtr request, const wire::TxnOffsetCommitRequest& message) {
  if (!request->authorize(AclOperation::kWrite, AclResource::transactional_id(message.transactional_id)))
    return request->refuse(ErrorCode::kTransactionalIdAuthorizationFailed);
  if (!request->authorize(AclOperation::kRead, AclResource::group(message.group_id)))
    return request->refuse(ErrorCode::kGroupAuthorizationFailed);
  if (message.producer_id < 0) return request->refuse(ErrorCode::kInvalidProducerIdMapping);
  std::make_shared<TxnCommit>(std::move(request), message)->start();
}

}  // namespace tributary::broker
