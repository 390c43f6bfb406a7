// The protocols that members of a classic group offer (for consumers: the assignors), and how many members
// support each. A generation uses one that all members support. One thread.
#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/wire/messages/join_group.h"

namespace tributary::group {

// A protocol as a member offers it. Only clients understand the metadata.
struct Protocol {
  std::string name;
  std::vector<uint8_t> metadata;
};
// In the member's order of preference.
using Protocols = std::vector<Protocol>;

using OfferedProtocol = wire::JoinGroupRequest::JoinGroupRequestProtocol;
// Has no duplicates: the first occurrence of a name counts. Points into the request.
using OfferedProtocols = std::vector<const OfferedProtocol*>;
OfferedProtocols distinct(const std::vector<OfferedProtocol>& offered);

Protocols owned(const OfferedProtocols& offered);
bool same(const Protocols& known, const OfferedProtocols& offered);
// Returns null if `protocols` does not have it.
const Protocol* find(const Protocols& protocols, std::string_view name);

// Counts the members that support each protocol.
class ProtocolCounts {
 public:
  void add(const Protocols& protocols);
  void remove(const Protocols& protocols);
  size_t of(std::string_view name) const;

 private:
  std::map<std::string, size_t, std::less<>> counts_;
};

}  // namespace tributary::group
