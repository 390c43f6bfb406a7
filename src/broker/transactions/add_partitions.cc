#include "transactions/add_partitions.h"

#include "transactions/shard_transactions.h"
#include "tributary/net/peer_frame.h"
#include "tributary/wire/messages/add_partitions_to_txn.h"

namespace tributary::broker {

using wire::ErrorCode;

void add_partitions(Shard& home, std::string id, txn::AddPartitions command, bool verify_only,
                    std::function<void(const PartitionErrors&)> done) {
  struct Call {
    std::string id;
    txn::AddPartitions command;
    std::function<void(const PartitionErrors&)> done;
    PartitionErrors errors = {};
  };
  const auto call = std::make_shared<Call>(std::move(id), std::move(command), std::move(done));
  home.transactions().at(
      call->id, [&home, call, verify_only](Shard& there, txn::Coordinator* coordinator, ErrorCode error) {
        for (const txn::TopicPartition& one : call->command.partitions) {
          const bool exists = find_in(*there.image(), one) != nullptr;
          call->errors.emplace(one, exists ? ErrorCode::kNone : ErrorCode::kUnknownTopicOrPartition);
          if (!exists) error = ErrorCode::kOperationNotAttempted;
        }
        const auto reply = [&home, &there, call](const txn::Outcome& outcome) {
          for (auto& [partition, code] : call->errors) {
            if (code == ErrorCode::kNone) code = outcome.error_of(partition);
          }
          there.submit(home.index(), [call](Shard&) { std::exchange(call->done, nullptr)(call->errors); });
        };
        if (error != ErrorCode::kNone) return reply({error});
        if (verify_only)
          return coordinator->handle(call->id, txn::VerifyPartitions{call->command.producer}, reply);
        coordinator->handle(call->id, std::move(call->command), reply);
      });
}

ErrorCode verification_error_for_client(ErrorCode error, ErrorCode retriable, bool knows_abortable) {
  switch (error) {
    case ErrorCode::kProducerFenced:
      return ErrorCode::kInvalidProducerEpoch;
    case ErrorCode::kTransactionAbortable:
      return knows_abortable ? error : ErrorCode::kInvalidTxnState;
    case ErrorCode::kClusterAuthorizationFailed:  // of this broker, not of the client
      return ErrorCode::kInvalidTxnState;
    case ErrorCode::kConcurrentTransactions:
    case ErrorCode::kCoordinatorLoadInProgress:
    case ErrorCode::kCoordinatorNotAvailable:
    case ErrorCode::kNetworkException:
    case ErrorCode::kNotCoordinator:
    case ErrorCode::kOperationNotAttempted:
    case ErrorCode::kUnknownTopicOrPartition:  // the coordinator has not heard of it yet
      return retriable;
    default:
      return error;
  }
}

bool AddPartitionsBatch::add(const txn::Append& append, txn::Done& done) {
  Transaction& known =
      transactions_.try_emplace(append.transactional_id, Transaction{append.producer, append.adds, {}})
          .first->second;
  return known.producer == append.producer && known.adds == append.adds &&
         known.partitions.try_emplace(append.partition, std::move(done)).second;
}

void AddPartitionsBatch::run_here(Shard& shard) {
  for (auto& [id, transaction] : transactions_) {
    txn::AddPartitions command{transaction.producer, {}, txn::kEpochBumpVersion};
    for (const auto& [partition, done] : transaction.partitions) command.partitions.insert(partition);
    add_partitions(shard, id, std::move(command), !transaction.adds,
                   [waiting = std::move(transaction.partitions)](const PartitionErrors& errors) {
                     for (const auto& [partition, done] : waiting) done(errors.at(partition));
                   });
  }
}

void AddPartitionsBatch::encode(wire::Writer& out, int16_t version) const {
  wire::AddPartitionsToTxnRequest request;
  for (const auto& [id, transaction] : transactions_) {
    request.transactions.push_back({.transactional_id = id,
                                    .producer_id = raw(transaction.producer.id),
                                    .producer_epoch = transaction.producer.epoch,
                                    .verify_only = !transaction.adds});
    auto& topics = request.transactions.back().topics;
    for (const auto& [one, done] : transaction.partitions) {
      if (topics.empty() || topics.back().name != one.topic) topics.emplace_back().name = one.topic;
      topics.back().partitions.push_back(one.partition);
    }
  }
  request.encode(out, version);
}

Status AddPartitionsBatch::take(Result<ByteView>& response, int16_t version, int32_t correlation) {
  wire::AddPartitionsToTxnResponse decoded;
  TRIBUTARY_TRY(net::decode_answer(response, decoded, version, correlation));
  if (decoded.error_code != ErrorCode::kNone) {
    fail(decoded.error_code);
    return tributary::fail(Errc::kDenied, std::string(wire::error_name(decoded.error_code)));
  }
  for (const auto& result : decoded.results_by_transaction) {
    const auto asked = transactions_.find(result.transactional_id);
    if (asked == transactions_.end()) continue;
    for (const auto& topic : result.topic_results) {
      for (const auto& one : topic.results_by_partition) {
        if (const auto waiting =
                asked->second.partitions.extract({std::string(topic.name), one.partition_index}))
          waiting.mapped()(ErrorCode{one.partition_error_code});
      }
    }
  }
  return {};
}

void AddPartitionsBatch::fail(ErrorCode error) {
  for (const auto& [id, transaction] : std::exchange(transactions_, {})) {
    for (const auto& [partition, done] : transaction.partitions) done(error);
  }
}

}  // namespace tributary::broker
