// A partition with a real log. Two brokers lead it in turn, each with a real verifier. Replication is a
// delay, and a new leader may lack what was not visible.
#pragma once
#include "coordinators.h"
#include "tributary/storage/log.h"
#include "tributary/storage/memory_file_system.h"
#include "tributary/txn/verifier.h"

namespace tributary::sim {

class Partition {
 public:
  Partition(TxnWorld& world, History& history, Coordinators& coordinators, size_t place);
  virtual ~Partition() = default;

  bool exists() const { return log_ != nullptr; }
  // The record with this index among those of the transaction in this partition.
  void write(const Transaction& transaction, int32_t index, int32_t sequence, const txn::Done& done);
  void mark(const txn::Marker& marker, const txn::Done& done);
  void note_late_marker(const txn::Marker& marker, int64_t sent);
  virtual void read() = 0;

  virtual void change_leader();
  void refuse_appends_for(int64_t ms) { refuses_until_ = world_.now + ms; }
  // As an operator would, but only those that a deposed coordinator has caused.
  void abort_hanging();
  bool is_stable() const { return log_->last_stable_offset(high_watermark_) == log_->end_offset(); }

 protected:
  // Returns false if it adds nothing to the log.
  virtual bool append_write(const Transaction& transaction, int32_t index, int32_t sequence,
                            const txn::Done& done) = 0;
  virtual void append_end(const wire::EndTxnMarker& marker, const txn::Done& done) = 0;
  // Calls `done` later, in the order of the calls; and before it `on_visible`, if the log keeps the batch.
  bool append_batch(std::vector<uint8_t> batch, storage::AppendOrigin origin, txn::Done done,
                    std::function<void(Offset)> on_visible = {});
  void open_log();

  TxnWorld& world_;
  History& history_;
  const size_t place_;
  storage::MemoryFileSystem files_;
  std::unique_ptr<storage::Log> log_;
  Offset high_watermark_ = 0;

 private:
  struct Broker final : txn::Verifier::Environment {
    explicit Broker(Partition& of) : partition(of) {}
    txn::ProducerInLog look_up(const txn::TopicPartition&, ProducerId producer) override;
    void ask_coordinator(const txn::Append& append, txn::Done done) override;

    Partition& partition;
    txn::Verifier verifier{*this};
  };
  struct Pending {
    ErrorCode error;
    Offset end;
    txn::Done done;
    std::function<void(Offset)> on_visible;
  };

  Broker& leader() { return brokers_[static_cast<size_t>(epoch_ % 2)]; }
  void admitted(const Transaction& transaction, int32_t index, int32_t sequence, const txn::Done& done);
  void end_first_append(ErrorCode error);

  Coordinators& coordinators_;
  const txn::TopicPartition name_ = partition_name(place_);
  std::array<Broker, 2> brokers_{Broker(*this), Broker(*this)};
  int32_t epoch_ = 0;
  int64_t refuses_until_ = 0;
  std::deque<Pending> pending_;
  bool hears_deposed_ = false;  // while a verifier handles such an answer
  std::set<ProducerId> may_hang_;
  std::map<ProducerId, int64_t> last_markers_;                                 // their ticks
  std::map<ProducerId, std::pair<const Transaction*, int64_t>> first_writes_;  // of the newest, with its tick
};

}  // namespace tributary::sim
