// A further rule for the records that clients write. It is checked in the same pass as Kafka's rules.
#pragma once
#include "tributary/storage/log.h"

namespace tributary::storage {

class RecordRule {
 public:
  virtual ~RecordRule() = default;
  virtual bool allows(const wire::RecordView& record) = 0;
  virtual std::string why_not() const = 0;  // for the last record
};

// Like validate() for a client.
Validation validate(MutableBytes batch, const LogConfig& config, TimestampMs now, RecordRule& rule);

}  // namespace tributary::storage
