#include "provider.h"

#include "jwt.h"
#include "settings.h"
#include "tributary/base/json.h"
#include "tributary/base/text_input.h"
#include "tributary/http/text.h"
#include "tributary/http/uri.h"

namespace tributary::sasl {

Result<ProviderAddress> ProviderAddress::of(const config::SecuritySettings& settings, std::string_view key,
                                            const JaasModule* module) {
  const std::string url = settings.get(key);
  ProviderAddress address;
  if (url.starts_with("file:")) {
    address.path_ = url.substr(url.starts_with("file://") ? 7 : 5);
    // A '+' in a path is no space.
    if (address.path_.find('+') == std::string::npos)
      address.path_ = http::decode_uri(address.path_).value_or(address.path_);
    return address;
  }
  const size_t query = std::min(url.find('?'), url.size());
  const size_t path = std::min(url.find('/', url.find("//") + 2), query);
  address.origin_ = url.substr(0, path);
  address.path_ = url.substr(path, query - path);
  address.query_ = url.substr(std::min(query + 1, url.size()));
  if (!http::parse_origin(address.origin_))
    return fail(
        Errc::kInvalidArgument,
        fmt::format("{} must be https://HOST/PATH, http://HOST/PATH or file:///PATH", settings.name_of(key)));
  constexpr int64_t kTimeoutMs = 10'000;
  address.options_.connect_timeout =
      std::chrono::milliseconds(number_of(settings, "sasl.login.connect.timeout.ms", kTimeoutMs));
  address.options_.stall_timeout =
      std::chrono::milliseconds(number_of(settings, "sasl.login.read.timeout.ms", kTimeoutMs));
  if (module == nullptr || module->option("ssl.truststore.location").empty()) return address;
  address.options_.ca_file = module->option("ssl.truststore.location");
  TRIBUTARY_ASSIGN(const std::string trusted, http::read_text(address.options_.ca_file));
  if (trusted.find("-----BEGIN CERTIFICATE-----") != std::string::npos) return address;
  return fail(Errc::kInvalidArgument,
              fmt::format("the trust store {} for the identity provider must be a PEM file",
                          address.options_.ca_file));
}

Result<std::string> ProviderAddress::read_file() const {
  TRIBUTARY_ASSIGN(const std::string bytes, http::read_text(path_));
  return decode_text(as_bytes(bytes));
}

Result<std::string> ProviderAddress::get(const std::atomic<bool>& cancelled) const {
  return ask({}, cancelled);
}

Result<std::string> ProviderAddress::post(const http::Headers& headers, std::string_view content,
                                          const std::atomic<bool>& cancelled) const {
  return ask({.method = "POST", .headers = headers, .content = as_bytes(content)}, cancelled);
}

Result<std::string> ProviderAddress::ask(http::Request request, const std::atomic<bool>& cancelled) const {
  request.origin = origin_;
  request.path = path_;
  request.query = query_;
  request.headers["accept"] = "application/json";
  request.largest_answer = 1 << 20;
  http::ConnectionOptions options = options_;
  options.cancelled = &cancelled;
  const auto deadline = std::chrono::steady_clock::now() + options.connect_timeout + options.stall_timeout;
  const auto answer = http::Connection(options).exchange(request, deadline);
  if (!answer) return fail(answer.error().code, fmt::format("{}: {}", name(), answer.error().message));
  if (answer->is_success()) return std::string(as_text(answer->body));
  const std::string error = text_member(read_json(as_text(answer->body)), "error");
  return fail(Errc::kIo, fmt::format("{} answers with status {}{}", name(), answer->status,
                                     error.empty() ? "" : " and the error " + shown(error)));
}

}  // namespace tributary::sasl
