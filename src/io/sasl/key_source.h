// The current keys of an identity provider. If they cannot be read again, the last ones stay. Any thread.
#pragma once
#include "jwt.h"
#include "provider.h"

namespace tributary::sasl {

class KeySource {
 public:
  using Time = std::chrono::steady_clock::time_point;
  struct Keys {
    std::shared_ptr<const KeySet> set;
    bool is_fresh = false;  // the provider has no others
  };

  virtual ~KeySource() = default;
  // They are fresh if they were read after `since`. Neither method waits for the provider.
  virtual Keys keys(Time since) = 0;
  // A token has come at `since` with a key that keys() did not have.
  virtual void note_miss(Time since) = 0;
  virtual std::optional<Trouble> trouble() = 0;

  Counter faults;
  Gauge key_count;
};

Result<std::unique_ptr<KeySource>> open_key_source(ProviderAddress address,
                                                   const config::SecuritySettings& settings,
                                                   const ServerOptions& options);

}  // namespace tributary::sasl
