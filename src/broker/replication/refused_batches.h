// Keeps the batches of an idempotent producer in order when one is refused for a reason that passes.
//
// The producer has sent the next batches before it learns of the refusal. If the reason has passed when they
// arrive, the log must not see them. A log that knows the producer would answer OUT_OF_ORDER_SEQUENCE_NUMBER,
// which can be fatal for librdkafka. One that does not would take them, and librdkafka would then report the
// refused batch as delivered. So they get the same error, and the producer sends all again.
#pragma once
#include <map>
#include <optional>

#include "tributary/storage/log.h"
#include "tributary/wire/record_batch.h"

namespace tributary::broker {

// A batch's place among those that one producer sends to one partition.
struct SequenceRange {
  struct Stream {
    int64_t producer;
    int16_t epoch;
    size_t topic;  // a hash of its name or id: the broker may not know the topic yet
    int32_t partition;
    auto operator<=>(const Stream&) const = default;
  };
  Stream stream;
  int32_t first;
  int32_t next;  // the first of the next batch
  bool is_transactional = false;

  // Null unless the records are a batch of an idempotent producer.
  static std::optional<SequenceRange> of(size_t topic, int32_t partition, ByteView records) {
    const auto batch = wire::BatchView::parse(records);
    if (!batch || !batch->has_producer()) return std::nullopt;
    const int32_t last = batch->last_sequence();
    return SequenceRange{{raw(batch->producer_id()), batch->producer_epoch(), topic, partition},
                         batch->base_sequence(),
                         last == INT32_MAX ? 0 : last + 1,
                         batch->is_transactional()};
  }
};

class RefusedBatches {
 public:
  using Refusal = std::optional<storage::AppendError>;

  // Returns what `append` returns, unless the batch directly follows a refused one. A batch that comes again
  // always passes, so a producer that has given the refused one up loses only one attempt. `append` is told
  // whether this is a retry: the producer's last attempt began with the same batch, and was refused.
  template <typename Append>
  Refusal keep_order(const std::optional<SequenceRange>& batch, Append append) {
    if (!batch) return append(false);
    const auto earlier = refused_.extract(batch->stream);
    const bool follows = earlier && earlier.mapped().next == batch->first;
    Refusal refusal =
        follows ? storage::AppendError{earlier.mapped().code, "The producer's previous batch was refused", {}}
                : append(earlier && earlier.mapped().first == batch->first);
    if (refusal && passes(refusal->code)) {
      if (refused_.size() >= kMost) forget_half();
      refused_.emplace(batch->stream,
                       Refused{follows ? earlier.mapped().first : batch->first, batch->next, refusal->code});
    }
    return refusal;
  }

 private:
  // Consecutive batches.
  struct Refused {
    int32_t first;
    int32_t next;
    wire::ErrorCode code;
  };
  static constexpr size_t kMost = 10'000;

  static bool passes(wire::ErrorCode code) {
    using enum wire::ErrorCode;
    return code == kNotLeaderOrFollower || code == kNotEnoughReplicas || code == kKafkaStorageError ||
           code == kUnknownTopicOrPartition || code == kUnknownTopicId;
  }

  // Some retries must be recognized, however many producers are refused at once.
  void forget_half() {
    bool forgets = false;
    std::erase_if(refused_, [&](const auto&) { return forgets = !forgets; });
  }

  std::map<SequenceRange::Stream, Refused> refused_;  // the last batches of each, if those were refused
};

}  // namespace tributary::broker
