// WriteTxnMarkers. A transaction coordinator on any broker ends a transaction in partitions that this broker
// leads (KIP-98). In __consumer_offsets, the group coordinator does this.
#include <map>

#include "api/fan_out.h"
#include "api/handlers.h"
#include "groups/groups_context.h"
#include "groups/shard_groups.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;
using MarkersResponse = wire::WriteTxnMarkersResponse;

// Appends one marker to one partition. Runs on the partition's shard.
class MarkerAppend final : public replica::AppendObserver, public std::enable_shared_from_this<MarkerAppend> {
 public:
  MarkerAppend(ErrorCode& outcome, FanOut::Done done) : outcome_(outcome), done_(std::move(done)) {}

  void append(Shard& here, replica::Partition& partition, const wire::EndTxnMarker& marker) {
    const TimestampMs now = here.context().clock.wall_ms();
    batch_ = wire::end_txn_batch(marker, now);
    const auto staged = partition.append(batch_, replica::Acks::kAll, now, shared_from_this(), 0,
                                         storage::AppendOrigin::kCoordinator);
    if (!staged) return end(staged.error().code);
    end_in_time(here);
    here.schedule_write(partition);
  }

  void append_by_coordinator(Shard& here, int32_t partition, const wire::EndTxnMarker& marker) {
    GroupHost* host = here.groups().find(partition);
    if (host == nullptr) return end(ErrorCode::kNotLeaderOrFollower);
    end_in_time(here);
    host->when_ready([self = shared_from_this(), marker](group::Coordinator* coordinator, ErrorCode error) {
      if (coordinator == nullptr) return self->end_for_coordinator(error);
      coordinator->end_transaction(marker, [self](ErrorCode ended) { self->end_for_coordinator(ended); });
    });
  }

  void end(ErrorCode error) {
    const auto done = std::exchange(done_, nullptr);
    if (!done) return;
    timeout_.cancel();
    outcome_ = error;
    done();
  }

 private:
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

  ErrorCode& outcome_;
  FanOut::Done done_;
  std::vector<uint8_t> batch_;
  net::TimerQueue::Handle timeout_;
};

struct MarkerOutcome {
  ProducerId producer;
  std::string_view topic;
  int32_t partition;
  ErrorCode error = ErrorCode::kNone;
};
using Outcomes = std::vector<MarkerOutcome>;

// The response has one entry per producer, because the transaction coordinator looks results up by producer.
MarkersResponse answer_of(const Outcomes& outcomes) {
  std::map<ProducerId, std::map<std::string_view, std::map<int32_t, ErrorCode>>> by_producer;
  for (const MarkerOutcome& one : outcomes) by_producer[one.producer][one.topic][one.partition] = one.error;
  MarkersResponse answer;
  for (const auto& [producer, topics] : by_producer) {
    auto& marker = answer.markers.emplace_back();
    marker.producer_id = raw(producer);
    for (const auto& [name, partitions] : topics) {
      auto& topic = marker.topics.emplace_back();
      topic.name = name;
      for (const auto& [index, error] : partitions) topic.partitions.push_back({index, error, {}});
    }
  }
  return answer;
}

Outcomes lay_out(const wire::WriteTxnMarkersRequest& message) {
  Outcomes outcomes;
  for (const auto& asked : message.markers) {
    for (const auto& topic : asked.topics) {
      for (const int32_t index : topic.partition_indexes)
        outcomes.push_back({ProducerId{asked.producer_id}, topic.name, index});
    }
  }
  return outcomes;
}

FanOut::Work work_of(const wire::EndTxnMarker& marker, MarkerOutcome& outcome) {
  return [marker, &outcome](Shard& here, replica::Partition* partition, ErrorCode error, FanOut::Done done) {
    const auto ending = std::make_shared<MarkerAppend>(outcome.error, std::move(done));
    if (partition == nullptr) return ending->end(error);
    if (partition->name().topic == kOffsetsTopic)
      return ending->append_by_coordinator(here, partition->name().partition, marker);
    // Only the link writes to a mirror. So the transaction has no records here, and a marker would take an
    // offset that belongs to a record of the source.
    if (partition->is_mirror) return ending->end(ErrorCode::kNone);
    ending->append(here, *partition, marker);
  };
}

}  // namespace

void write_txn_markers(RequestPtr request, const wire::WriteTxnMarkersRequest& message) {
  const auto outcomes = std::make_shared<Outcomes>(lay_out(message));
  const auto fan_out = std::make_shared<FanOut>(
      std::move(request), [outcomes](Request& asked) { asked.respond(answer_of(*outcomes)); });
  auto at = outcomes->begin();
  for (const auto& asked : message.markers) {
    const wire::EndTxnMarker marker{ProducerId{asked.producer_id}, asked.producer_epoch,
                                    asked.transaction_result, asked.coordinator_epoch};
    for (const auto& topic : asked.topics) {
      for (const int32_t index : topic.partition_indexes)
        fan_out->add(topic.name, index, work_of(marker, *at++));
    }
  }
  fan_out->run();
}

}  // namespace tributary::broker
