// Single requests to a chosen broker, for what no well-behaved client would send.
#pragma once
#include "tributary/wire/record_batch.h"
#include "world/cluster.h"
#include "world/ledger.h"

namespace tributary::sim::daemon {

using wire::ErrorCode;

struct Produced {
  ErrorCode error = ErrorCode::kNetworkException;  // also if there was no answer
  Offset offset = -1;
};

// With acks=all.
Produced produce(client::Cluster& cluster, int32_t broker, const Partition& partition, ByteView batch);
// To the leader, again and again until an answer is none that asks for a retry.
Produced produce_at_leader(const Cluster& cluster, const Partition& partition, ByteView batch);
std::vector<uint8_t> filler_batch(const wire::BatchOptions& options = {},
                                  int32_t records = 1);  // of no ledger
ErrorCode try_fetch(client::Cluster& cluster, int32_t broker, const Partition& partition, Offset offset);

// Sends other records with the sequence numbers of the last idempotent batch that a copied topic has. They
// must not pass for a repeat.
void expect_no_false_repeat(const Cluster& cluster, const Partition& partition);

}  // namespace tributary::sim::daemon
