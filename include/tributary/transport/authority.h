// A small certificate authority in a directory: ca.crt, ca.key, and NAME.pem with the key and the certificate
// of each node and client. Every file appears whole or not at all.
#pragma once
#include <filesystem>
#include <string>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/base/result.h"

namespace tributary::transport {

struct Holder {
  std::string name;
  std::vector<std::string> hosts;  // of a node; a client has none
};

struct IssuedFile {
  enum class Action : uint8_t { kCreated, kRenewed, kKept };

  std::filesystem::path path;
  Action action = Action::kCreated;
  std::string subject;
  TimestampMs expires = 0;
};

// Creates the authority unless it is there, and gives each holder a new key and a certificate for `days`, at
// most until the authority expires. Returns ca.crt, and then the holders' files.
Result<std::vector<IssuedFile>> issue_certificates(const std::filesystem::path& directory,
                                                   const std::vector<Holder>& holders, int days,
                                                   TimestampMs now);

}  // namespace tributary::transport
