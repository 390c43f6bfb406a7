#include "port_probe.h"

#include <algorithm>
#include <array>

namespace tributary::cli {
namespace {

// Returns the first bytes that the port answers, or an empty text if it does not answer.
std::string answer_to(const Address& address, ByteView question, Deadline last) {
  const Deadline deadline = std::min(last, std::chrono::steady_clock::now() + std::chrono::milliseconds(500));
  auto socket = Socket::connect(address, deadline);
  if (!socket || !socket->send(question, deadline)) return {};
  std::array<uint8_t, 5> answer{};
  const auto received = socket->receive(answer, deadline);
  return received ? std::string(as_text(ByteView(answer).first(*received))) : std::string();
}

// This hello offers TLS 1.2 with one cipher suite. A server answers it with a handshake or an alert record.
constexpr std::array<uint8_t, 50> kClientHello = {
    0x16, 3, 1, 0,    45,                                     // record
    0x01, 0, 0, 41,   3,    3,                                // hello
    0,    0, 0, 0,    0,    0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0,  // random
    0,    0, 0, 0,    0,    0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0,  // random
    0,    0, 2, 0x00, 0x2f, 1, 0};                            // no session, AES128-SHA, no compression

}  // namespace

std::optional<std::string> identify_port(const Address& address, Deadline last) {
  const std::string tls = answer_to(address, kClientHello, last);
  if (tls.starts_with('\x15') || tls.starts_with('\x16')) {
    return "it is a TLS port; give the address of a plaintext listener";
  }
  if (tls.starts_with("HTTP/") ||
      answer_to(address, as_bytes("GET / HTTP/1.0\r\n\r\n"), last).starts_with("HTTP/")) {
    return "it is an HTTP port, maybe the admin port; give the address of a Kafka listener";
  }
  return std::nullopt;
}

}  // namespace tributary::cli
