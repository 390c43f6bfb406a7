#include "client_hello.h"

namespace tributary::transport {
namespace {

constexpr size_t kRecordHeader = 5, kMessageHeader = 4;
constexpr char kHandshakeRecord = 22, kMajorVersion = 3, kClientHello = 1;

tl::unexpected<Error> not_tls(std::string_view bytes) {
  const bool is_http = bytes[0] >= 'A' && bytes[0] <= 'Z';
  return fail(Errc::kInvalidArgument,
              fmt::format("plaintext on a TLS listener; set security.protocol=SSL or SASL_SSL{}",
                          is_http ? ", or use https:// if this was an HTTP request" : ""));
}

}  // namespace

Result<bool> has_whole_client_hello(std::string_view bytes) {
  if (bytes.empty()) return false;
  if ((bytes[0] & 0x80) != 0)
    return fail(Errc::kInvalidArgument, "the client speaks SSL 2 or no TLS at all; it needs TLS 1.2 or 1.3");
  if (bytes[0] != kHandshakeRecord || (bytes.size() > 1 && bytes[1] != kMajorVersion)) return not_tls(bytes);
  const auto malformed = [] {
    return fail(Errc::kInvalidArgument, "the TLS handshake has no valid ClientHello");
  };
  const auto too_large = [] { return fail(Errc::kTooLarge, "the TLS ClientHello is larger than 32 KiB"); };
  std::string header;  // of the message, which may be spread over several records
  for (size_t at = 0, received = 0; at + kRecordHeader <= bytes.size();) {
    const size_t size = load_be<uint16_t>(as_bytes(bytes).data() + at + 3);
    if (bytes[at] != kHandshakeRecord || size == 0) return malformed();
    header += bytes.substr(at + kRecordHeader, std::min(size, kMessageHeader - header.size()));
    if (!header.empty() && header[0] != kClientHello) return malformed();
    at += kRecordHeader + size;
    received += size;
    if (at > kLargestClientHello) return too_large();
    if (header.size() < kMessageHeader) continue;
    const size_t whole = kMessageHeader + (load_be<uint32_t>(as_bytes(header).data()) & 0xFFFFFF);
    if (whole > kLargestClientHello) return too_large();
    if (received >= whole) return at <= bytes.size();
  }
  return false;
}

}  // namespace tributary::transport
