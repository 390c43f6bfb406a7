// A topic of one partition, and its read_committed consumer.
#pragma once
#include "partition.h"

namespace tributary::sim {

class Topic final : public Partition {
 public:
  using Partition::Partition;

  void read() override;
  // Then a new topic gets its name.
  void delete_for(int64_t ms);

 private:
  bool append_write(const Transaction& transaction, int32_t index, int32_t sequence,
                    const txn::Done& done) override;
  void append_end(const wire::EndTxnMarker& marker, const txn::Done& done) override;
  void consume(ByteView batches, std::span<const storage::AbortedTransaction> aborted);

  Offset position_ = 0;
};

}  // namespace tributary::sim
