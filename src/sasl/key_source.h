// The current keys of an identity provider. If they cannot be read again, the last ones stay. Any thread.
#pragma once
#include "jwt.h"
#include "provider.h"

namespace tributary::sasl {

class KeySource {
 public:
  virtual ~KeySource() = default;
  virtual std::shared_ptr<const KeySet> keys() = 0;
  // A token names a key that keys() did not have. It may wait a moment for new ones.
  virtual std::shared_ptr<const KeySet> keys_after_miss() = 0;

  Counter faults;
  Gauge key_count;
};

Result<std::unique_ptr<KeySource>> open_key_source(ProviderAddress address,
                                                   const config::SecuritySettings& settings,
                                                   const ServerOptions& options);

}  // namespace tributary::sasl
