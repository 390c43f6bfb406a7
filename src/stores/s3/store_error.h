// What the errors of stores with the S3 API mean, and what helps against them.
#pragma once
#include <string>

#include "tributary/cloud/api.h"

namespace tributary::s3 {

// The request that the store has refused.
struct RefusedRequest {
  cloud::Verb verb;
  std::string region;  // for which it was signed
  cloud::Time time;
  bool is_google = false;
};

// Returns true for the codes by which any service of AWS asks for another attempt, often with the status 400.
bool is_passing_code(std::string_view code);

class StoreError {
 public:
  // The status of `answer` is not a success.
  explicit StoreError(const http::Answer& answer);

  cloud::Failure failure(const RefusedRequest& request) const;
  // Returns the region of the bucket, or "" if the answer does not tell it.
  std::string right_region() const;
  // Returns true if a checksum header that the store does not know may be the cause.
  bool may_refuse_checksum() const;

 private:
  std::string advice(const RefusedRequest& request) const;

  const long status_;
  const std::string date_;
  std::string code_, message_, region_, endpoint_;
};

}  // namespace tributary::s3
