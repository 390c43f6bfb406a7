// Reads the log of a partition from the disk of a node, without asking the daemon.
#pragma once
#include "tributary/wire/record_batch.h"
#include "world/ledger.h"

namespace tributary::sim::daemon {

struct Replica {
  Offset start = 0, end = 0;
  bool is_changing = false;               // the cleaner is swapping its files
  std::map<Offset, std::string> batches;  // by base offset

  std::vector<Seen> committed_records() const;
  std::optional<uint64_t> id_at(Offset offset) const;
};

// It may leave out the batches before `from`.
Replica read_replica(const Node& node, const Partition& partition, Offset from = 0);
std::vector<Seen> records_of(const wire::BatchView& batch);

}  // namespace tributary::sim::daemon
