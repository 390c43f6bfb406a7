// Looks at the first bytes of a client. OpenSSL takes 40 KB for a handshake, so it only gets whole hellos.
#pragma once
#include <string_view>

#include "tributary/base/result.h"

namespace tributary::transport {

inline constexpr size_t kLargestClientHello = 32 * 1024;  // with the headers of its records

// Returns false if more bytes are needed. Fails if they cannot become a ClientHello.
Result<bool> has_whole_client_hello(std::string_view bytes);

}  // namespace tributary::transport
