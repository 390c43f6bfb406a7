#include "transactions/markers.h"

#include "groups/shard_groups.h"
#include "transactions/shard_transactions.h"
#include "tributary/net/peer_frame.h"
#include "tributary/wire/messages/write_txn_markers.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;

// While a recovery moves a partition's records, a transaction can add the partition but not write to it. Its
// marker must not extend a log that is being set aside, nor end an earlier transaction that is half copied
// back. Returns null if the marker is to be written.
std::optional<ErrorCode> answer_during_recovery(const replica::Partition& partition,
                                                const txn::Marker& marker) {
  if (!partition.is_restoring) return std::nullopt;
  if (!partition.is_copy) {
    const bool have_all_ended = partition.last_stable_offset() == partition.log().next_offset();
    return have_all_ended ? std::optional(ErrorCode::kNone) : std::nullopt;
  }
  const auto producer = partition.log().find_producer(marker.to_record().producer_id);
  const bool is_half_copied = producer && producer->current_transaction_start >= 0;
  return is_half_copied ? ErrorCode::kNotEnoughReplicas : ErrorCode::kNone;
}

// A failback relies on the end of a log that has no open transaction. A marker that is not committed yet may
// be that of an earlier attempt.
bool is_needless(const replica::Partition& partition, const txn::Marker& marker) {
  if (!partition.is_blocked) return false;
  const auto producer = partition.log().find_producer(marker.to_record().producer_id);
  return (!producer || producer->current_transaction_start < 0) &&
         partition.high_watermark() == partition.log().next_offset();
}

// Appends one marker to one partition. Runs on the partition's shard.
class MarkerAppend final : public replica::AppendObserver, public std::enable_shared_from_this<MarkerAppend> {
 public:
  explicit MarkerAppend(txn::Done done) : done_(std::move(done)) {}

  void start(Shard& here, const txn::TopicPartition& name, const txn::Marker& marker) {
    const PartitionLocation place = here.locate(name.topic, name.partition);
    if (place.error != ErrorCode::kNone) return end(place.error);
    if (place.partition == nullptr || !place.partition->is_leader())
      return end(ErrorCode::kNotLeaderOrFollower);
    // Only the link writes to a mirror. So the transaction has no records here, and a marker would take an
    // offset that belongs to a record of the source.
    if (place.partition->is_mirror) return end(ErrorCode::kNone);
    if (const auto answer = answer_during_recovery(*place.partition, marker)) return end(*answer);
    end_in_time(here);
    if (name.topic == kOffsetsTopic) return append_by_coordinator(here, name, marker);
    if (!is_admitted(here, name, marker)) return;
    is_needless(*place.partition, marker) ? end(ErrorCode::kNone)
                                          : append(here, *place.partition, marker.to_record());
  }

 private:
  bool is_admitted(Shard& here, const txn::TopicPartition& name, const txn::Marker& marker) {
    const ErrorCode error = here.transactions().admit(name, marker);
    if (error != ErrorCode::kNone) end(error);
    return error == ErrorCode::kNone;
  }

  void append(Shard& here, replica::Partition& partition, const wire::EndTxnMarker& marker) {
    const TimestampMs now = here.node().clock.wall_ms();
    batch_ = wire::end_txn_batch(marker, now);
    const auto staged = partition.append(batch_, replica::Acks::kAll, now, shared_from_this(), 0,
                                         storage::AppendOrigin::kCoordinator);
    staged ? here.schedule_write(partition) : end(staged.error().code);
  }

  void append_by_coordinator(Shard& here, const txn::TopicPartition& name, const txn::Marker& marker) {
    GroupHost* host = here.groups().find(name.partition);
    if (host == nullptr) return end(ErrorCode::kNotLeaderOrFollower);
    host->when_ready(
        [self = shared_from_this(), &here, name, marker](group::Coordinator* coordinator, ErrorCode error) {
          if (coordinator == nullptr) return self->end_for_coordinator(error);
          if (!self->is_admitted(here, name, marker)) return;
          coordinator->end_transaction(marker.to_record(),
                                       [self](ErrorCode ended) { self->end_for_coordinator(ended); });
        });
  }

  void end(ErrorCode error) {
    const auto done = std::exchange(done_, nullptr);
    if (!done) return;
    timeout_.cancel();
    done(error);
  }

  void on_append_done(uint32_t, ErrorCode error, const storage::AppendInfo&) override { end(error); }

  void end_in_time(Shard& here) {
    timeout_ = here.timers().after(std::chrono::milliseconds(here.values().get_int("request.timeout.ms")),
                                   [self = shared_from_this()] { self->end(ErrorCode::kRequestTimedOut); });
  }

  // A transaction coordinator does not expect the errors of a group coordinator.
  void end_for_coordinator(ErrorCode error) {
    const bool translated = error == ErrorCode::kCoordinatorNotAvailable ||
                            error == ErrorCode::kCoordinatorLoadInProgress ||
                            error == ErrorCode::kNotCoordinator;
    end(translated ? ErrorCode::kNotLeaderOrFollower : error);
  }

  txn::Done done_;
  std::vector<uint8_t> batch_;
  net::TimerQueue::Handle timeout_;
};

}  // namespace

void write_marker(Shard& home, const txn::TopicPartition& partition, const txn::Marker& marker,
                  txn::Done done) {
  const size_t owner = home.locate(partition.topic, partition.partition).shard;
  home.submit(owner, [&home, partition, marker, done = std::move(done)](Shard& here) mutable {
    // Not at once: the partition may be in the middle of reporting its appends.
    auto report = [&home, &here, done = std::move(done)](ErrorCode error) mutable {
      auto later = [done = std::move(done), error] { done(error); };
      &home == &here ? home.schedule(std::move(later)) : home.post(std::move(later));
    };
    std::make_shared<MarkerAppend>(std::move(report))->start(here, partition, marker);
  });
}

bool MarkerBatch::add(const txn::TopicPartition& partition, const txn::Marker& marker, txn::Done& done) {
  Transaction& known = transactions_.try_emplace(marker.producer.id, Transaction{marker, {}}).first->second;
  return known.marker == marker && known.partitions.try_emplace(partition, std::move(done)).second;
}

void MarkerBatch::run_here(Shard& shard) {
  for (auto& [producer, transaction] : transactions_) {
    for (auto& [partition, done] : transaction.partitions)
      write_marker(shard, partition, transaction.marker, std::move(done));
  }
}

void MarkerBatch::encode(wire::Writer& out, int16_t version) const {
  wire::WriteTxnMarkersRequest request;
  for (const auto& [producer, transaction] : transactions_) {
    const txn::Marker& marker = transaction.marker;
    request.markers.push_back({.producer_id = raw(producer),
                               .producer_epoch = marker.producer.epoch,
                               .transaction_result = marker.commit,
                               .coordinator_epoch = marker.coordinator_epoch,
                               .transaction_version = static_cast<int8_t>(marker.version)});
    auto& topics = request.markers.back().topics;
    for (const auto& [one, done] : transaction.partitions) {
      if (topics.empty() || topics.back().name != one.topic) topics.emplace_back().name = one.topic;
      topics.back().partition_indexes.push_back(one.partition);
    }
  }
  request.encode(out, version);
}

Status MarkerBatch::take(Result<ByteView>& response, int16_t version, int32_t correlation) {
  wire::WriteTxnMarkersResponse decoded;
  TRIBUTARY_TRY(net::decode_answer(response, decoded, version, correlation));
  bool is_denied = false;
  for (const auto& result : decoded.markers) {
    const auto asked = transactions_.find(ProducerId{result.producer_id});
    if (asked == transactions_.end()) continue;
    for (const auto& topic : result.topics) {
      for (const auto& one : topic.partitions) {
        if (const auto waiting =
                asked->second.partitions.extract({std::string(topic.name), one.partition_index}))
          waiting.mapped()(one.error_code);
        is_denied = is_denied || one.error_code == ErrorCode::kClusterAuthorizationFailed;
      }
    }
  }
  return is_denied ? tributary::fail(Errc::kDenied, "this broker lacks CLUSTER_ACTION there") : Status{};
}

void MarkerBatch::fail(ErrorCode error) {
  for (const auto& [producer, transaction] : std::exchange(transactions_, {})) {
    for (const auto& [partition, done] : transaction.partitions) done(error);
  }
}

}  // namespace tributary::broker
