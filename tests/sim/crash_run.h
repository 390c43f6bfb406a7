// What the crash simulations of the log and of the cleaner share: what their models know of a batch and of a
// producer, and the frame of a run.
#pragma once
#include <array>
#include <cstdio>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "partitions/bounded_file_system.h"
#include "tributary/storage/log.h"
#include "tributary/storage/memory_file_system.h"

namespace tributary::sim {

struct WrittenBatch {
  std::vector<uint8_t> bytes;  // offset and epoch stamped
  Offset base = 0;
  Offset last = 0;
  int64_t producer_id = -1;
  int16_t producer_epoch = -1;
  int32_t first_sequence = -1;
  int32_t last_sequence = -1;
  bool transactional = false;
  bool is_marker = false;
  bool is_abort = false;  // set by whoever reads the records

  void take_header(const wire::BatchView& view) {
    bytes.assign(view.bytes().begin(), view.bytes().end());
    base = view.base_offset();
    last = view.last_offset();
    producer_id = raw(view.producer_id());
    producer_epoch = view.producer_epoch();
    first_sequence = view.base_sequence();
    last_sequence = view.base_sequence() < 0 ? -1 : view.last_sequence();
    transactional = view.is_transactional();
    is_marker = view.is_control();
  }
};

struct ModelProducer {
  int16_t epoch = -1;
  int32_t last_sequence = -1;
  Offset last_batch_base = -1;  // of anything the producer wrote
  Offset last_data_base = -1;
  Offset sequence_base =
      -1;  // of the batch that tells the last sequence, or that there is none in this epoch
  Offset txn_first_offset = -1;
};

// Every batch ever written and not truncated.
template <typename Batch>
struct WrittenLog {
  std::vector<Batch> batches;
  Offset start = 0;
  Offset end = 0;
  Offset synced = 0;  // everything below must survive a power cut

  void push(Batch batch) {
    end = batch.last + 1;
    batches.push_back(std::move(batch));
  }

  std::map<int64_t, ModelProducer> producers() const {
    std::map<int64_t, ModelProducer> all;
    for (const WrittenBatch& batch : batches) {
      if (batch.producer_id < 0) continue;
      ModelProducer& producer = all[batch.producer_id];
      if (producer.epoch != batch.producer_epoch) {
        producer.last_sequence = -1;
        producer.sequence_base = batch.base;
      }
      producer.epoch = batch.producer_epoch;
      producer.last_batch_base = batch.base;
      if (batch.is_marker) {
        producer.txn_first_offset = -1;
        continue;
      }
      producer.last_sequence = batch.last_sequence;
      producer.last_data_base = producer.sequence_base = batch.base;
      if (batch.transactional && producer.txn_first_offset < 0) producer.txn_first_offset = batch.base;
    }
    return all;
  }
};

class CrashRun {
 public:
  CrashRun(uint64_t seed, bool trace)
      : random_(seed), seed_(seed), trace_(trace), files_(fs_, 1 + seed % 6) {}
  uint64_t crashes() const { return crashes_; }

 protected:
  using Batch = std::vector<uint8_t>;
  static constexpr int64_t kProducers = 4;

  static Batch marker(int64_t producer_id, int16_t epoch, bool abort, TimestampMs now) {
    wire::BatchOptions options;
    options.producer_id = ProducerId{producer_id};
    options.producer_epoch = epoch;
    options.transactional = options.control = true;
    wire::BatchBuilder builder(options);
    std::array<uint8_t, 4> key{};
    store_be<int16_t>(key.data() + 2, abort ? 0 : 1);
    const std::array<uint8_t, 6> value{};
    builder.append(now, ByteView(key), ByteView(value));
    return builder.build();
  }
  void fail(const std::string& why) {
    if (!failed_)
      std::fprintf(stderr, "seed %llu: %s\n", static_cast<unsigned long long>(seed_), why.c_str());
    failed_ = true;
  }
  void trace(const std::string& what) const {
    if (trace_) std::fprintf(stderr, "%s\n", what.c_str());
  }

  Random random_;
  uint64_t seed_;
  bool trace_;
  storage::MemoryFileSystem fs_;
  broker::BoundedFileSystem files_;  // as the log sees them
  storage::LogProbe probe_;
  storage::LogConfig config_;
  std::unique_ptr<storage::Log> log_;
  TimestampMs now_ = 1'700'000'000'000;
  std::map<int64_t, int16_t> epochs_of_;  // producer -> its epoch
  uint64_t crashes_ = 0;
  bool failed_ = false;
};

}  // namespace tributary::sim
