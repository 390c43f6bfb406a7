// An address of an identity provider: a file, or a URL.
#pragma once
#include <atomic>
#include <string>

#include "tributary/http/connection.h"
#include "tributary/sasl/login_context.h"

namespace tributary::sasl {

class ProviderAddress {
 public:
  // Reads the setting `key`. `module` may be null; its option ssl.truststore.location names a PEM file.
  static Result<ProviderAddress> of(const config::SecuritySettings& settings, std::string_view key,
                                    const JaasModule* module);
  // Takes only http and https. `ca_file` replaces the system's authorities, unless it is empty.
  static Result<ProviderAddress> of_url(const std::string& url, const std::string& ca_file);

  bool is_file() const { return origin_.empty(); }
  // For messages. It leaves out the query, which may hold a secret.
  std::string name() const { return origin_ + path_; }
  // Changes with the URL, and with the authorities that were named for it.
  std::string fingerprint() const;

  Result<std::string> read_file() const;
  // These block, and fail unless the status is a success. Only post() repeats after a passing fault.
  Result<std::string> get(const std::atomic<bool>& cancelled, const http::Headers& headers = {}) const;
  Result<std::string> post(const http::Headers& headers, std::string_view content,
                           const std::atomic<bool>& cancelled) const;

 private:
  static constexpr std::chrono::milliseconds kTimeout{10'000};

  Result<http::Answer> ask(http::Request request, const std::atomic<bool>& cancelled) const;
  Result<std::string> body_of(const Result<http::Answer>& answer) const;

  std::string origin_;
  std::string path_;
  std::string query_;
  std::string authorities_;
  http::ConnectionOptions options_{kTimeout, kTimeout};
  std::chrono::milliseconds retry_for_ = kTimeout;  // for repetitions
};

}  // namespace tributary::sasl
