#include "bucket_address.h"

#include <fmt/format.h>

#include "tributary/base/text.h"
#include "tributary/http/uri.h"

namespace tributary::s3 {
namespace {

bool is_numeric(std::string_view host) {
  return host.starts_with('[') ||
         host.substr(0, host.find(':')).find_first_not_of("0123456789.") == host.npos;
}

// Numeric addresses have no subdomains, and certificates for *.HOST cover no bucket with a dot.
bool needs_path(const ClientOptions& options, const BucketAddress& address) {
  return options.path_style || is_numeric(address.host) ||
         (address.scheme == "https" && options.bucket.find('.') != std::string::npos);
}

}  // namespace

std::string endpoint_of(const ClientOptions& options, const std::string& region) {
  if (!options.endpoint.empty()) return options.endpoint;
  return fmt::format("https://s3.{}.amazonaws.com{}", region, region.starts_with("cn-") ? ".cn" : "");
}

bool is_googles(const std::string& endpoint) {
  const auto origin = http::parse_origin(endpoint);
  return origin && to_lower(origin->host.substr(0, origin->host.find(':'))).ends_with(".googleapis.com");
}

bool is_region_name(std::string_view text) {
  const auto fits = [](unsigned char c) { return std::isalnum(c) || c == '-' || c == '_'; };
  return !text.empty() && std::ranges::all_of(text, fits);
}

Result<BucketAddress> bucket_address(const ClientOptions& options, const std::string& region) {
  if (options.bucket.empty()) return fail(Errc::kInvalidArgument, "no bucket is configured");
  const auto endpoint = http::parse_origin(endpoint_of(options, region));
  if (!endpoint) return fail(endpoint.error().code, "the endpoint " + endpoint.error().message);
  BucketAddress address{endpoint->scheme, endpoint->host, "/"};
  if (needs_path(options, address)) {
    address.path = http::encode_path("/" + options.bucket + "/");
  } else {
    address.host = options.bucket + "." + address.host;
  }
  return address;
}

}  // namespace tributary::s3
