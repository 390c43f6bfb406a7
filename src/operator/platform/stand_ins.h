// A cluster that stands in for the source of a link lets that source's applications use its mirrors.
#pragma once
#include "reader.h"

namespace tributary::platform {

// Returns the name under which a user of `source` logs in at a stand-in. Its password stays the same.
inline std::string guest_name(const std::string& user, const Cluster& source) {
  return user + "@" + source.name;
}

// Returns the ACLs of that user for the stand-in: those for the mirrors that `link` makes of the source's
// declared topics, and those for groups and transactional ids.
std::vector<YamlNode> guest_rules(const std::string& user, const Cluster& source, const YamlNode& link);

}  // namespace tributary::platform
