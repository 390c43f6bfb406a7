// The markers that end a transaction: a coordinator's requests for them, and their way into a partition.
#pragma once
#include "coordinators/batch_sender.h"
#include "tributary/txn/environment.h"

namespace tributary::broker {

// Appends a marker to a partition that this broker leads, on whichever shard. `done` runs on `home`, when the
// marker is visible or has failed.
void write_marker(Shard& home, const txn::TopicPartition& partition, const txn::Marker& marker,
                  txn::Done done);

// A WriteTxnMarkers request.
class MarkerBatch final : public Batch {
 public:
  static constexpr BatchSender::Protocol kProtocol{wire::ApiKey::kWriteTxnMarkers, 1, 2, 35'000};

  bool add(const txn::TopicPartition& partition, const txn::Marker& marker, txn::Done& done);
  void run_here(Shard& shard) override;
  void encode(wire::Writer& out, int16_t version) const override;
  Status take(Result<ByteView>& response, int16_t version, int32_t correlation) override;
  void fail(wire::ErrorCode error) override;

 private:
  struct Transaction {
    txn::Marker marker;
    std::map<txn::TopicPartition, txn::Done> partitions;
  };
  std::map<ProducerId, Transaction> transactions_;  // the response names only the producer id
};

}  // namespace tributary::broker
