// Signs requests with AWS Signature Version 4, or with Google's copy of it. The functions are pure.
#pragma once
#include <string>

#include "tributary/cloud/api.h"
#include "tributary/s3/credentials.h"

namespace tributary::s3 {

// The words in which the two differ.
struct Vendor {
  std::string_view algorithm;
  std::string_view terminator;
  std::string_view header_prefix;
};
constexpr Vendor kAmazon{"AWS4", "aws4_request", "x-amz-"};
constexpr Vendor kGoogle{"GOOG4", "goog4_request", "x-goog-"};

struct SigningScope {
  std::string region;
  std::string service = "s3";
  Vendor vendor = kAmazon;
};

// Returns the header `authorization` for a request with the headers `host` and `x-amz-date` or `x-goog-date`
// (20150830T123600Z). All its headers are signed, so they must not change on the way.
std::string authorization(const http::Request& request, const std::string& content_sha256,
                          const Credentials& keys, const SigningScope& scope);

// Adds the time, the hash of the content, the session token and the signature to a request with the header
// `host`.
void sign(http::Request& request, const std::string& content_sha256, const Credentials& keys,
          const SigningScope& scope, cloud::Time now);

// Returns the region for which sign() has signed a request.
std::string signed_region(const http::Request& request);

}  // namespace tributary::s3
