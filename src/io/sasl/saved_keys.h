// A copy of an identity provider's public keys on the disk, so that a node can start while the provider is
// down. Any thread.
#pragma once
#include <string>

#include "provider.h"
#include "tributary/base/mutex.h"

namespace tributary::sasl {

class SavedKeys {
 public:
  // With an empty folder nothing is saved.
  SavedKeys(const std::string& folder, const ProviderAddress& provider);

  Result<std::string> load() const;
  // Writes only if the file has something else.
  Status save(const std::string& text);

 private:
  const std::string path_;
  Mutex mutex_;  // for writing
};

}  // namespace tributary::sasl
