// Connects and waits for the tool, whose calls block. Each call ends at a deadline. Errors name the address.
// They are Errc::kIo, or Errc::kCancelled if a signal ended the wait.
#pragma once
#include <chrono>

#include "tributary/client/address.h"
#include "tributary/transport/transport.h"

struct addrinfo;

namespace tributary::client {

using Deadline = std::chrono::steady_clock::time_point;

// Tries each address of the host. The DNS look-up is not bound by the deadline. The socket does not block.
Result<Descriptor> connect_to(const Address& address, Deadline deadline);
// The same for a list that was looked up. A dead machine in it does not take the others' time.
Result<Descriptor> connect_to_any(const addrinfo& first, const Address& address, Deadline deadline);
Status wait_for_socket(int socket, transport::Wait wait, const Address& address, Deadline deadline);

}  // namespace tributary::client
