// What a broker tells about the partitions that it leads, as far as a failback waits for them
// (link/failback.h).
#pragma once
#include "tributary/reports/report.h"

namespace tributary::reports {

// It rejects writes. `end` is -1 until all that it has accepted is committed, and no transaction is open.
struct ClosedPartition {
  std::string topic;
  int32_t partition = 0;
  int64_t order = 0, end = -1;
  int32_t epoch = -1;
  bool has_open_transaction = false;

  void cells(auto& f) { f.cells(topic, partition, order, end, epoch, has_open_transaction); }
};

// A partition of a side topic. The positions are offsets of the original.
struct SavingPartition {
  std::string topic;
  int32_t partition = 0;
  Uuid topic_id;
  int64_t position = -1;
  bool is_done = false;  // all in-sync replicas have the records up to the position
  std::string reason;

  void cells(auto& f) { f.cells(topic, partition, topic_id, position, is_done, reason); }
};

// A partition that is to become a mirror.
struct ReturningPartition {
  std::string topic;
  int32_t partition = 0;
  bool is_cut = false;      // on every replica
  bool is_unsaved = false;  // it has records that it must not delete

  void cells(auto& f) { f.cells(topic, partition, is_cut, is_unsaved); }
};

// A partition of __consumer_offsets.
struct LoweringPartition {
  int32_t partition = 0;
  std::string mark;  // link::Failbacks::lowering_mark() once it has lowered all offsets
  std::string reason;

  void cells(auto& f) { f.cells(partition, mark, reason); }
};

inline constexpr std::string_view kFailbacks = "tributary.failbacks";
struct Failbacks {
  std::vector<ClosedPartition> closed = {};
  std::vector<SavingPartition> saving = {};
  std::vector<ReturningPartition> returning = {};
  std::vector<LoweringPartition> lowering = {};

  void fields(auto& f) {
    f("closed", closed, "lowering", lowering, "returning", returning, "saving", saving);
  }
};

}  // namespace tributary::reports
