// The rules of the transaction protocol: what a command does to a transactional id. Pure functions.
#pragma once
#include "tributary/txn/coordinator.h"

namespace tributary::txn {

struct Circumstances {
  const CoordinatorConfig& config;
  TimestampMs now;
  int16_t level;        // transaction.version
  ProducerId spare_id;  // a new producer id, if one is at hand
};

struct NeedsProducerId {};
struct Write {
  Metadata next;
  bool answers = true;  // otherwise the command is decided again afterwards
};
// An error code, also kNone, is the answer, and nothing changes.
using Decision = std::variant<wire::ErrorCode, NeedsProducerId, Write>;

// The transaction must not be prepared, except for Describe.
Decision decide(const Metadata& now, const Command& command, const Circumstances& in);
// Aborts an ongoing transaction with a higher epoch, so that its producer can write nothing more.
Decision fence(const Metadata& now, const Circumstances& in);
// All markers of a prepared transaction are written.
Metadata completed(Metadata prepared, TimestampMs now);

}  // namespace tributary::txn
