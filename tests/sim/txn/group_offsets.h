// A partition of __consumer_offsets with its real group coordinator. A transaction commits its number twice:
// as the position of its id, and for a partition that no other transaction overwrites.
#pragma once
#include "partition.h"
#include "tributary/group/coordinator.h"
#include "unit/group/memory_environment.h"

namespace tributary::sim {

class GroupOffsets final : public Partition, private group::MemoryEnvironment {
 public:
  GroupOffsets(TxnWorld& world, History& history, Coordinators& coordinators);

  void read() override;
  void change_leader() override;
  // Once, when all transactions have ended.
  void read_all();

 private:
  bool append_write(const Transaction& transaction, int32_t, int32_t, const txn::Done& done) override;
  void append_end(const wire::EndTxnMarker& marker, const txn::Done& done) override;
  // Passes nothing if there is no stable offset now.
  void fetch(size_t id, size_t partition, const std::function<void(std::optional<int32_t>)>& done);

  TimestampMs wall_ms() const override { return world_.now; }
  int64_t monotonic_ms() const override { return world_.now; }
  std::unique_ptr<coordinator::Timer> after(std::chrono::milliseconds delay,
                                            std::function<void()> action) override {
    return world_.timer(delay, std::move(action));
  }
  void append_in(const group::Transaction& transaction, std::vector<group::Record> records,
                 AppendDone done) override;
  void append_marker(const wire::EndTxnMarker& marker, AppendDone done) override;
  void load(const std::string& group, LoadDone done) override;

  group::CoordinatorConfig config_;
  group::CoordinatorProbe probe_;
  std::optional<group::Coordinator> coordinator_;
};

}  // namespace tributary::sim
