// The host of an access rule.
#pragma once
#include <optional>
#include <string>

namespace tributary::security {

// Brokers compare hosts as text, so an address must be written as they write it. Returns null unless `host`
// is an IP address or *.
std::optional<std::string> address_text(const std::string& host);

}  // namespace tributary::security
