// Finds out what a port speaks that does not answer like a Kafka broker, so that the error can name it. It
// opens its own connections and takes a second at most.
#pragma once
#include <optional>
#include <string>

#include "tributary/client/socket.h"

namespace tributary::client {

// Returns a sentence for an error message, or nothing if the port does not show what it is.
std::optional<std::string> identify_port(const Address& address, Deadline last);

}  // namespace tributary::client
