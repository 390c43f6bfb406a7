// Connects and waits for the tool, whose calls block. Each call ends at a deadline. Errors name the address.
// They are Errc::kIo, or Errc::kCancelled if a signal ended the wait.
#pragma once
#include <chrono>

#include "address.h"
#include "tributary/transport/transport.h"

namespace tributary::cli {

using Deadline = std::chrono::steady_clock::time_point;

// Tries each address of the host. The DNS look-up is not bound by the deadline. The socket does not block.
Result<Descriptor> connect_to(const Address& address, Deadline deadline);
Status wait_for_socket(int socket, transport::Wait wait, const Address& address, Deadline deadline);

}  // namespace tributary::cli
