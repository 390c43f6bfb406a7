// The verbs of `tributary tls`. They need no cluster.
#pragma once
#include <string>
#include <vector>

#include "common/session.h"

namespace tributary::cli {

struct TlsInitOptions {
  std::string directory;
  std::vector<std::string> nodes;  // NAME=HOST[,HOST...]
  std::vector<std::string> clients;
  int days = 365;
};
Status tls_init(Session& session, const TlsInitOptions& options);

}  // namespace tributary::cli
