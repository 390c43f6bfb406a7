// Where somebody else's schema registry is.
#pragma once
#include <string>

namespace tributary::ops {

struct RegistryOptions {
  // Empty: the cluster's own registry. Of several URLs with commas between them, the first that answers
  // counts.
  std::string url = {};
  std::string login = {};    // NAME:PASSWORD, unless the URL has them
  std::string ca_file = {};  // empty: the system's authorities
};

}  // namespace tributary::ops
