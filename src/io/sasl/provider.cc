#include "provider.h"

#include "jwt.h"
#include "settings.h"
#include "tributary/base/json.h"
#include "tributary/base/text_input.h"
#include "tributary/base/whole_file.h"
#include "tributary/crypto/hash.h"
#include "tributary/http/pauses.h"
#include "tributary/http/policy.h"
#include "tributary/http/uri.h"

namespace tributary::sasl {

Result<ProviderAddress> ProviderAddress::of(const config::SecuritySettings& settings, std::string_view key,
                                            const JaasModule* module) {
  const std::string url = settings.get(key);
  if (url.starts_with("file:")) {
    ProviderAddress file;
    file.path_ = url.substr(url.starts_with("file://") ? 7 : 5);
    file.path_ = http::decode_uri(file.path_, '+').value_or(file.path_);
    return file;
  }
  if (!of_url(url, ""))
    return fail(
        Errc::kInvalidArgument,
        fmt::format("{} must be https://HOST/PATH, http://HOST/PATH or file:///PATH", settings.name_of(key)));
  TRIBUTARY_ASSIGN(ProviderAddress address,
                   of_url(url, module == nullptr ? "" : module->option("ssl.truststore.location")));
  const auto time_of = [&](std::string_view name) {
    return std::chrono::milliseconds(
        std::min<int64_t>(number_of(settings, name, kTimeout.count()), INT32_MAX));
  };
  address.options_.connect_timeout = time_of("sasl.login.connect.timeout.ms");
  address.options_.stall_timeout = time_of("sasl.login.read.timeout.ms");
  address.retry_for_ = time_of("sasl.login.retry.backoff.max.ms");
  return address;
}

Result<ProviderAddress> ProviderAddress::of_url(const std::string& url, const std::string& ca_file) {
  const auto parts = http::parse_url(url);
  if (!parts)
    return fail(Errc::kInvalidArgument, "the identity provider's URL must be http(s)://HOST[:PORT]/PATH");
  ProviderAddress address;
  address.origin_ = parts->origin();
  address.path_ = parts->path;
  address.query_ = parts->query;
  if (ca_file.empty()) return address;
  address.options_.ca_file = ca_file;
  TRIBUTARY_ASSIGN(address.authorities_, read_whole(ca_file));
  if (address.authorities_.find("CERTIFICATE-----") != std::string::npos) return address;
  return fail(Errc::kInvalidArgument,
              fmt::format("the trust store {} for the identity provider must be a PEM file", ca_file));
}

std::string ProviderAddress::fingerprint() const {
  return crypto::sha256_hex(fmt::format("{}?{}\n{}", name(), query_, authorities_));
}

Result<std::string> ProviderAddress::read_file() const {
  TRIBUTARY_ASSIGN(const std::string bytes, read_whole(path_));
  return decode_file(path_, bytes);
}

Result<std::string> ProviderAddress::get(const std::atomic<bool>& cancelled,
                                         const http::Headers& headers) const {
  return body_of(ask({.headers = headers}, cancelled));
}

Result<std::string> ProviderAddress::post(const http::Headers& headers, std::string_view content,
                                          const std::atomic<bool>& cancelled) const {
  for (http::Pauses pauses(std::chrono::steady_clock::now() + retry_for_, &cancelled);;) {
    const auto answer = ask({.method = "POST", .headers = headers, .content = as_bytes(content)}, cancelled);
    auto body = body_of(answer);
    if (body) return body;
    const bool passes = answer ? http::is_passing_oauth_fault(*answer) : answer.error().code == Errc::kIo;
    if (!passes) return body;
    if (!pauses.wait_after(body.error(), answer ? http::wanted_pause(*answer) : std::chrono::seconds(0)))
      return tl::unexpected(pauses.cause());
  }
}

Result<http::Answer> ProviderAddress::ask(http::Request request, const std::atomic<bool>& cancelled) const {
  request.origin = origin_;
  request.path = path_;
  request.query = query_;
  // Kubernetes has its keys only in the second type, and static servers know nothing better than a guess.
  request.headers["accept"] = "application/json, application/jwk-set+json, */*;q=0.1";
  request.largest_answer = 1 << 20;
  http::ConnectionOptions options = options_;
  options.cancelled = &cancelled;
  const auto deadline = std::chrono::steady_clock::now() + options.connect_timeout + options.stall_timeout;
  http::Connection connection(options);
  return http::exchange_with_redirects(connection, std::move(request), deadline);
}

Result<std::string> ProviderAddress::body_of(const Result<http::Answer>& answer) const {
  if (!answer) return fail(answer.error().code, fmt::format("{}: {}", name(), answer.error().message));
  if (answer->is_success()) return std::string(as_text(answer->body));
  const nlohmann::json document = read_json(as_text(answer->body));
  const std::string error = text_member(document, "error"), details = http::error_description(document);
  return fail(Errc::kIo, fmt::format("{} responded with status {}{}{}", name(), answer->status,
                                     error.empty() ? "" : " and the error " + shown(error),
                                     details.empty() ? "" : fmt::format(" ({})", details)));
}

}  // namespace tributary::sasl
