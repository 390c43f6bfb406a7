// The key store and the trust store that the ssl.* settings name.
#pragma once
#include <string>
#include <vector>

#include "openssl.h"
#include "tributary/base/result.h"
#include "tributary/config/security_settings.h"

namespace tributary::transport {

struct Stores {
  Key key;                         // null if no key store is set
  std::vector<Certificate> chain;  // the certificate of the key, and then its issuers
  std::vector<Certificate> trusted;
  // For messages: a path, or the name of the setting that has the text.
  std::string chain_source;
  std::string trust_source;
};

Result<Stores> load_stores(const config::SecuritySettings& settings);

// These return the first one in a file without a password.
Result<Key> read_key(const std::string& path);
Result<Certificate> read_certificate(const std::string& path);

std::vector<std::string> files_of(const config::SecuritySettings& settings);
// Returns a text that changes whenever one of the files is written or replaced, also through a symbolic link.
std::string stamp_of_files(const std::vector<std::string>& paths);

}  // namespace tributary::transport
