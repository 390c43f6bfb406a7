#include "tributary/txn/verifier.h"

namespace tributary::txn {
namespace {

using wire::ErrorCode;

// Returns null if only the coordinator can tell.
std::optional<ErrorCode> verdict_of_log(const Append& append, const ProducerInLog& log) {
  if (log.leader_epoch == kNoLeaderEpoch) return ErrorCode::kNotLeaderOrFollower;
  if (append.producer.epoch < log.epoch) return ErrorCode::kInvalidProducerEpoch;
  if (append.producer.epoch == log.epoch && log.is_in_transaction) return ErrorCode::kNone;
  // The log takes any sequence number from an unknown producer, but this one begins each transaction with 0.
  if (append.adds && log.epoch < 0 && append.first_sequence != 0) return ErrorCode::kOutOfOrderSequenceNumber;
  return std::nullopt;
}

}  // namespace

void Verifier::admit(Append append, Done proceed) {
  const auto [at, is_first] = queues_.try_emplace({append.producer.id, append.partition});
  at->second.waiting.push_back({std::move(append), std::move(proceed)});
  if (is_first) verify_next(at);
}

void Verifier::verify_next(Queues::iterator at) {
  Queue& queue = at->second;
  for (; !queue.waiting.empty(); queue.waiting.pop_front()) {
    const auto& [append, proceed] = queue.waiting.front();
    const ProducerInLog log = environment_.look_up(append.partition, append.producer.id);
    if (const auto verdict = verdict_of_log(append, log)) {
      proceed(*verdict);
      continue;
    }
    queue.asked_in = log.leader_epoch;
    queue.has_seen_marker = false;
    return environment_.ask_coordinator(append, [this, at](ErrorCode error) { answered(at, error); });
  }
  queues_.erase(at);
}

void Verifier::answered(Queues::iterator at, ErrorCode error) {
  auto& [key, queue] = *at;
  // The transaction may have ended since the coordinator has answered, also under another leader.
  const bool is_outdated =
      queue.has_seen_marker || environment_.look_up(key.second, key.first).leader_epoch != queue.asked_in;
  if (error == ErrorCode::kNone && is_outdated) return verify_next(at);
  const Producer asked = queue.waiting.front().append.producer;
  do {
    queue.waiting.front().proceed(error);
    queue.waiting.pop_front();
  } while (error != ErrorCode::kNone && !queue.waiting.empty() &&
           queue.waiting.front().append.producer == asked);
  verify_next(at);
}

ErrorCode Verifier::admit(const TopicPartition& partition, const Marker& marker) {
  if (marker.version < kEpochBumpVersion) {
    if (const auto at = queues_.find({marker.producer.id, partition}); at != queues_.end())
      at->second.has_seen_marker = true;
    return ErrorCode::kNone;
  }
  // Such a marker has the epoch of the next transaction, so the log refuses late records by itself. If that
  // transaction has begun, the marker is a late copy.
  const ProducerInLog log = environment_.look_up(partition, marker.producer.id);
  const bool is_late = log.is_in_transaction && log.epoch == marker.producer.epoch && log.epoch < INT16_MAX;
  return is_late ? ErrorCode::kInvalidProducerEpoch : ErrorCode::kNone;
}

}  // namespace tributary::txn
