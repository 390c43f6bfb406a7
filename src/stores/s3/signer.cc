#include "signer.h"

#include <fmt/format.h>

#include "tributary/base/hex.h"
#include "tributary/base/time_text.h"
#include "tributary/crypto/hash.h"

namespace tributary::s3 {
namespace {

// 20150830T123600Z
std::string signing_time(cloud::Time now) {
  std::string text =
      to_rfc3339(std::chrono::duration_cast<std::chrono::milliseconds>(now.time_since_epoch()).count());
  std::erase_if(text, [](char c) { return c == '-' || c == ':'; });
  return text.replace(text.find('.'), std::string::npos, "Z");
}

std::string header_name(const SigningScope& scope, std::string_view end) {
  return fmt::format("{}{}", scope.vendor.header_prefix, end);
}

}  // namespace

std::string authorization(const http::Request& request, const std::string& content_sha256,
                          const Credentials& keys, const SigningScope& scope) {
  std::string headers;
  std::string names;
  for (const auto& [name, value] : request.headers) {
    headers += fmt::format("{}:{}\n", name, value);
    names += (names.empty() ? "" : ";") + name;
  }
  const std::string canonical = fmt::format("{}\n{}\n{}\n{}\n{}\n{}", request.method, request.path,
                                            request.query, headers, names, content_sha256);
  const Vendor& vendor = scope.vendor;
  const std::string& time = request.headers.at(header_name(scope, "date"));
  const std::string day = time.substr(0, 8);
  const std::string range = fmt::format("{}/{}/{}/{}", day, scope.region, scope.service, vendor.terminator);
  std::string key = std::string(vendor.algorithm) + keys.secret_access_key;
  for (const std::string_view part : {std::string_view(day), std::string_view(scope.region),
                                      std::string_view(scope.service), vendor.terminator})
    key = crypto::hmac(crypto::Hash::kSha256, key, part);
  const std::string signature =
      to_hex(crypto::hmac(crypto::Hash::kSha256, key,
                          fmt::format("{}-HMAC-SHA256\n{}\n{}\n{}", vendor.algorithm, time, range,
                                      crypto::sha256_hex(canonical))));
  return fmt::format("{}-HMAC-SHA256 Credential={}/{}, SignedHeaders={}, Signature={}", vendor.algorithm,
                     keys.access_key_id, range, names, signature);
}

void sign(http::Request& request, const std::string& content_sha256, const Credentials& keys,
          const SigningScope& scope, cloud::Time now) {
  request.headers[header_name(scope, "date")] = signing_time(now);
  request.headers[header_name(scope, "content-sha256")] = content_sha256;
  if (!keys.session_token.empty()) request.headers[header_name(scope, "security-token")] = keys.session_token;
  request.headers["authorization"] = authorization(request, content_sha256, keys, scope);
}

// The header ends with /REGION/SERVICE/TERMINATOR and fields that have no slash.
std::string signed_region(const http::Request& request) {
  std::string_view header = request.headers.at("authorization");
  for (int part = 0; part < 2; ++part) header = header.substr(0, header.rfind('/'));
  return std::string(header.substr(header.rfind('/') + 1));
}

}  // namespace tributary::s3
