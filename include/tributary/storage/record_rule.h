// A further rule for the records that clients write. It is checked in the same pass as Kafka's rules.
#pragma once
#include "tributary/storage/log.h"

#include "tributary/wire/inflated.h"

namespace tributary::storage {

class RecordRule {
 public:
  virtual ~RecordRule() = default;
  virtual bool allows(const wire::RecordView& record) = 0;
  virtual std::string why_not() const = 0;  // for the last record
};

struct ClientTerms {
  RecordRule* rule = nullptr;
  wire::IfLarge if_large = wire::IfLarge::kWait;
  wire::InflationAllowance* allowance = nullptr;
};
// Like validate() for a client. Returns null if the terms refuse the batch as large.
std::optional<Validation> validate(MutableBytes batch, const LogConfig& config, TimestampMs now,
                                   const ClientTerms& terms);

}  // namespace tributary::storage
