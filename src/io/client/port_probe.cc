#include "port_probe.h"

#include <algorithm>
#include <array>

namespace tributary::client {
namespace {

// Returns the first bytes that the port answers, or an empty text if it does not answer.
std::string answer_to(const Address& address, ByteView question, Deadline last) {
  const Deadline deadline = std::min(last, std::chrono::steady_clock::now() + std::chrono::milliseconds(500));
  auto socket = connect_to(address, deadline);
  if (!socket) return {};
  const auto port = transport::plaintext(std::move(*socket));
  iovec piece{const_cast<uint8_t*>(question.data()), question.size()};
  if (!port->send({&piece, 1}, false) ||
      !wait_for_socket(port->descriptor(), transport::Wait::kReadable, address, deadline))
    return {};
  std::array<char, 5> answer{};
  piece = {answer.data(), answer.size()};
  return {answer.data(), port->receive({&piece, 1}).value_or(0).value_or(0)};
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
    return "it is a TLS port; give --tls or --tls-ca, or set security.protocol to SSL or SASL_SSL";
  }
  if (tls.starts_with("HTTP/") ||
      answer_to(address, as_bytes("GET / HTTP/1.0\r\n\r\n"), last).starts_with("HTTP/")) {
    return "it is an HTTP port, maybe the admin port; give the address of a Kafka listener";
  }
  return std::nullopt;
}

}  // namespace tributary::client
