// Clients that connect, make their TLS handshake, log in if they have a login, ask ApiVersions and close.
#pragma once
#include "options.h"

namespace tributary::bench {

// Keeps `connections` of them under way, until `requests` have begun or `seconds` have passed. Returns how
// many there were. A failure ends the program.
uint64_t reconnect(const Options& options);

}  // namespace tributary::bench
