// A partition of __transaction_state and the real coordinators that lead it one after the other. A deposed
// one may live on for a while: it answers from its memory and sends markers, but its appends never end.
#pragma once
#include "history.h"

namespace tributary::sim {

class Partition;
using Places = std::array<Partition*, kTopics + 1>;

class Coordinators {
 public:
  Coordinators(TxnWorld& world, History& history, const Places& partitions);
  ~Coordinators();

  // Returns the epoch of a coordinator. Metadata may be outdated.
  int32_t find();
  // With `verified`, the answer says whether that partition is in the transaction.
  void handle(int32_t epoch, size_t id, txn::Command command, const Respond& respond,
              const std::optional<txn::TopicPartition>& verified = {});
  void move();
  void refuse_appends_for(int64_t ms) { refuses_until_ = world_.now + ms; }
  void stall_for(int64_t ms) { stalls_until_ = world_.now + ms; }

  // Whether the log has an unfinished transaction of this producer with that partition.
  bool owes_marker(ProducerId producer, const txn::TopicPartition& partition) const;
  // Returns what still has to happen, or nothing.
  std::string unfinished() const;

 private:
  class Host;
  using View = std::map<std::string, txn::Metadata>;

  void store(const coordinator::Record& record);

  TxnWorld& world_;
  History& history_;
  const Places& partitions_;
  txn::CoordinatorConfig config_;
  txn::CoordinatorProbe probe_;
  View view_;
  int64_t next_producer_id_ = 0;
  int64_t refuses_until_ = 0, stalls_until_ = 0;
  std::vector<std::unique_ptr<Host>> hosts_;  // by epoch
};

}  // namespace tributary::sim
