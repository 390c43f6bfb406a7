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

  bool is_file() const { return origin_.empty(); }
  // For messages. It leaves out the query, which may hold a secret.
  std::string name() const { return origin_ + path_; }

  Result<std::string> read_file() const;
  // These block, and fail unless the status is a success.
  Result<std::string> get(const std::atomic<bool>& cancelled) const;
  Result<std::string> post(const http::Headers& headers, std::string_view content,
                           const std::atomic<bool>& cancelled) const;

 private:
  Result<std::string> ask(http::Request request, const std::atomic<bool>& cancelled) const;

  std::string origin_;
  std::string path_;
  std::string query_;
  http::ConnectionOptions options_{};
};

}  // namespace tributary::sasl
