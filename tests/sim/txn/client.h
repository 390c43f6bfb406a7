// One transactional producer, from its InitProducerId to its death. By version 0 it dies of any error; by 1
// it asks for a new epoch (KIP-360); by 2 it leaves its partitions to their leaders (KIP-890). A zombie tries
// the same ways out as any other.
#pragma once
#include "partition.h"

namespace tributary::sim {

class Client {
 public:
  Client(TxnWorld& world, History& history, Coordinators& coordinators, const Places& partitions, size_t id);

  void die();
  bool is_alive() const { return is_alive_; }
  bool has_committed() const { return has_committed_; }

 private:
  // Both are void once the client has gone on to another step.
  void later(int64_t ms, SimWorld::Event event);
  void call(const TxnWorld::Serve& serve, Respond done);
  // Repeats the command until the answer is final.
  void ask(const txn::Command& command, const Respond& done);
  int64_t pause();

  void initialize();
  void recover();
  void take(txn::Producer producer);
  void begin();
  void add(size_t place);
  void write_all(size_t place);
  void write(size_t place, int32_t index, int32_t sequence, int tries);
  void end(bool commit);
  void ended(bool commit, const Answer& answer);

  TxnWorld& world_;
  History& history_;
  Coordinators& coordinators_;
  const Places& partitions_;
  const size_t id_;
  const int16_t version_;
  const int32_t timeout_ms_;
  const int64_t born_ = world_.tick();
  int64_t has_id_since_ = 0;
  int32_t coordinator_ = coordinators_.find();
  int32_t newest_coordinator_ = 0;
  uint64_t step_ = 0;
  bool is_alive_ = true, has_committed_ = false;

  txn::Producer producer_;
  Transaction::Counts sequences_ = {};
  Transaction* transaction_ = nullptr;
  int32_t unanswered_ = 0;  // writes
};

}  // namespace tributary::sim
