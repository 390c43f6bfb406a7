// The client of a forwarded request, as it stands in an Envelope (KIP-590). Pure functions.
#pragma once
#include <optional>
#include <vector>

#include "tributary/security/principal.h"

namespace tributary::security {

// Kafka's DefaultPrincipalData, behind its version.
std::vector<uint8_t> encode_principal(const Principal& principal);
// Returns null if the bytes are malformed, or if the name is longer than any login gives.
std::optional<Principal> decode_principal(ByteView bytes);

// Like host_text(), but an IPv4 address within an IPv6 address becomes the former, as in Java.
std::string envelope_host(ByteView address);

}  // namespace tributary::security
