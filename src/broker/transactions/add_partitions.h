// AddPartitionsToTxn: a leader's requests to coordinators, and the way of one transaction to its coordinator.
#pragma once
#include "coordinators/batch_sender.h"
#include "tributary/txn/coordinator.h"
#include "tributary/txn/verifier.h"

namespace tributary::broker {

using PartitionErrors = std::map<txn::TopicPartition, wire::ErrorCode>;

// Asks this broker's coordinator, on whichever shard. All partitions are added, or none. `done` runs on
// `home`.
void add_partitions(Shard& home, std::string id, txn::AddPartitions command, bool verify_only,
                    std::function<void(const PartitionErrors&)> done);

// Returns what a client understands for an error of txn::Verifier. It gets `retriable` if the coordinator
// could not answer.
wire::ErrorCode verification_error_for_client(wire::ErrorCode error, wire::ErrorCode retriable,
                                              bool knows_abortable);

class AddPartitionsBatch final : public Batch {
 public:
  static constexpr BatchSender::Protocol kProtocol{wire::ApiKey::kAddPartitionsToTxn, 4, 5, 10'000};

  bool add(const txn::Append& append, txn::Done& done);
  void run_here(Shard& shard) override;
  void encode(wire::Writer& out, int16_t version) const override;
  Status take(Result<ByteView>& response, int16_t version, int32_t correlation) override;
  void fail(wire::ErrorCode error) override;

 private:
  struct Transaction {
    txn::Producer producer;
    bool adds;
    std::map<txn::TopicPartition, txn::Done> partitions;
  };
  std::map<std::string, Transaction, std::less<>> transactions_;  // the response names only the id
};

}  // namespace tributary::broker
