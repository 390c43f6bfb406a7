// The records that the sources of a gathered partition have kept since the last write, in batches with their
// positions. Large batches that are kept completely stay unchanged. The other records are combined into new
// batches, also across sources, so that small sources do not lead to small batches. One thread; the log must
// outlive this object.
#pragma once
#include <optional>
#include <vector>

#include "tributary/link/definition.h"
#include "tributary/link/position.h"
#include "tributary/storage/log.h"

namespace tributary::link {

inline constexpr std::string_view kKeyIsMissing = "it has no key, but the topic is compacted";

// Buffers for reuse, so that the kernel need not free and allocate their pages in every turn.
class SpareBuffers {
 public:
  std::vector<uint8_t> take() {
    if (spare_.empty()) return {};
    std::vector<uint8_t> buffer = std::move(spare_.back());
    spare_.pop_back();
    bytes_ -= buffer.capacity();
    return buffer;
  }
  void give(std::vector<uint8_t> buffer) {
    if (buffer.capacity() == 0 || bytes_ + buffer.capacity() > kMostBytes) return;
    bytes_ += buffer.capacity();
    spare_.push_back(std::move(buffer));
  }

 private:
  static constexpr size_t kMostBytes = 8 << 20;
  std::vector<std::vector<uint8_t>> spare_;
  size_t bytes_ = 0;
};

class GatherStage {
 public:
  struct Pair {
    PositionBatch position;     // gets the CRC of `data` when it is written
    std::vector<uint8_t> data;  // one batch; offsets and leader epoch are set when it is written
    Timestamps timestamps = Timestamps::kKeep;
    bool is_spare = false;  // `data` is from the SpareBuffers

    bool is_marker() const { return position.is_complete() && !data.empty(); }
  };

  GatherStage(const storage::Log& log, SpareBuffers& buffers) : log_(log), buffers_(buffers) {}

  // Returns whether the topic accepts the batch unchanged, provided that all its records are kept. A small
  // one is combined with others instead, unless it is known to have many `plain_bytes`.
  bool takes_whole(const wire::BatchView& batch, size_t plain_bytes) const;
  // Returns why the topic cannot store this record, or null if it can.
  std::optional<std::string> objection(const wire::BatchView& batch, const wire::RecordView& record,
                                       Timestamps timestamps) const;

  // `from` names the source and says how far it has been read with this batch. Records with an objection are
  // left out.
  void add_whole(SourcePosition from, const wire::BatchView& batch);
  void add(const SourcePosition& from, const wire::BatchView& batch,
           std::span<const wire::RecordView> records, Timestamps timestamps);
  // Keeps the batch's producer id, epoch and sequence numbers, from which the log rebuilds the producer's
  // state. It must get aborted batches and transaction markers too. A marker is written without a position.
  // So a new leader may repeat the markers after the last records, which ends no other transaction.
  void add_unchanged(SourcePosition from, const wire::BatchView& batch);

  // Returns the last staged position of the source, or null if nothing of it is staged.
  const SourcePosition* last_of(const SourceKey& source) const;
  // Returns everything in order and leaves the stage empty.
  std::vector<Pair> take();

 private:
  void seal();
  void push(PositionBatch position, std::vector<uint8_t> data, Timestamps timestamps);
  SourcePosition& part_for(const SourcePosition& from, Offset offset);
  wire::BatchOptions options_for(const wire::BatchView& batch) const;
  std::optional<std::vector<uint8_t>> alone(const wire::BatchView& batch, const wire::RecordView& record,
                                            Timestamps timestamps) const;
  size_t shared_limit() const;

  const storage::Log& log_;
  SpareBuffers& buffers_;
  std::vector<Pair> pairs_;
  std::optional<wire::BatchBuilder> open_;
  wire::Codec codec_ = wire::Codec::kNone;  // of open_, like the next one
  Timestamps timestamps_ = Timestamps::kKeep;
  PositionBatch position_;
};

}  // namespace tributary::link
