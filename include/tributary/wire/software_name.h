// What a client says about itself in ApiVersions, such as the name and version of its software (KIP-511).
#pragma once
#include <algorithm>
#include <string_view>

#include "tributary/wire/messages/api_versions.h"

namespace tributary::wire {

// Matches [a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])? without a regex: it runs for each connection.
inline bool is_software_name(std::string_view text) {
  const auto alnum = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  };
  if (text.empty() || !alnum(text.front()) || !alnum(text.back())) return false;
  return std::all_of(text.begin(), text.end(), [&](char c) { return alnum(c) || c == '-' || c == '.'; });
}

// A client names the cluster and the node that it wants to reach (KIP-1242), or neither.
inline bool is_well_formed(const ApiVersionsRequest& request, int16_t version) {
  if (request.cluster_id.has_value() != (request.node_id != -1)) return false;
  return version < 3 || (is_software_name(request.client_software_name) &&
                         is_software_name(request.client_software_version));
}

}  // namespace tributary::wire
