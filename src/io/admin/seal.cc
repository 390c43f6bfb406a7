#include "tributary/admin/seal.h"

#include <fmt/format.h>
#include <openssl/crypto.h>
#include <openssl/hmac.h>

#include "tributary/base/assert.h"
#include "tributary/base/bytes.h"
#include "tributary/base/hex.h"
#include "tributary/base/parse_number.h"

namespace tributary::admin {

std::string Seal::code_of(std::string_view purpose, std::string_view text) const {
  const std::string message = fmt::format("{}:{}{}", purpose.size(), purpose, text);
  std::array<uint8_t, 32> code{};
  const uint8_t* made = HMAC(EVP_sha256(), key_.data(), static_cast<int>(key_.size()),
                             as_bytes(message).data(), message.size(), code.data(), nullptr);
  TRIBUTARY_ASSERT(made != nullptr, "OpenSSL has no HMAC");
  return to_hex(as_text(code));
}

std::string Seal::close(std::string_view purpose, const Content& content) const {
  const std::string plain = fmt::format("{}.{}", to_hex(content.text), content.expiry_ms);
  return plain + "." + code_of(purpose, plain);
}

std::optional<Seal::Content> Seal::open(std::string_view purpose, std::string_view sealed,
                                        TimestampMs now) const {
  const size_t first = sealed.find('.'), last = sealed.rfind('.');
  if (first == last) return std::nullopt;
  const std::string code = code_of(purpose, sealed.substr(0, last));
  const std::string_view given = sealed.substr(last + 1);
  if (given.size() != code.size() || CRYPTO_memcmp(given.data(), code.data(), code.size()) != 0)
    return std::nullopt;
  auto text = from_hex(sealed.substr(0, first));
  const auto expiry = parse_number<TimestampMs>(sealed.substr(first + 1, last - first - 1));
  if (!text || !expiry || *expiry <= now) return std::nullopt;
  return Content{std::move(*text), *expiry};
}

}  // namespace tributary::admin
