#include "tributary/admin/seal.h"

#include <fmt/format.h>

#include "tributary/base/hex.h"
#include "tributary/base/parse_number.h"
#include "tributary/crypto/hash.h"

namespace tributary::admin {

std::string Seal::code_of(std::string_view purpose, std::string_view text) const {
  return to_hex(
      crypto::hmac(crypto::Hash::kSha256, key_, fmt::format("{}:{}{}", purpose.size(), purpose, text)));
}

std::string Seal::close(std::string_view purpose, const Content& content) const {
  const std::string plain = fmt::format("{}.{}", to_hex(content.text), content.expiry_ms);
  return plain + "." + code_of(purpose, plain);
}

std::optional<Seal::Content> Seal::open(std::string_view purpose, std::string_view sealed,
                                        TimestampMs now) const {
  const size_t first = sealed.find('.'), last = sealed.rfind('.');
  if (first == last) return std::nullopt;
  if (!crypto::same_secret(sealed.substr(last + 1), code_of(purpose, sealed.substr(0, last))))
    return std::nullopt;
  auto text = from_hex(sealed.substr(0, first));
  const auto expiry = parse_number<TimestampMs>(sealed.substr(first + 1, last - first - 1));
  if (!text || !expiry || *expiry <= now) return std::nullopt;
  return Content{std::move(*text), *expiry};
}

}  // namespace tributary::admin
