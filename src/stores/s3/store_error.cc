#include "store_error.h"

#include <fmt/format.h>

#include <pugixml.hpp>

#include "bucket_address.h"
#include "tributary/base/text.h"

namespace tributary::s3 {
namespace {

using cloud::Remedy;
using cloud::Verb;

struct KnownError {
  std::string_view code;
  Remedy remedy;
  std::string_view advice = "";
};
constexpr KnownError kKnownErrors[] = {
    {"AccessDenied", Remedy::kNewKeys},
    {"AuthorizationHeaderMalformed", Remedy::kNewKeys, "check the region and the access key ID"},
    {"BadDigest", Remedy::kWait},
    {"ConditionalRequestConflict", Remedy::kWait},
    {"ExpiredToken", Remedy::kNewKeys, "renew the session token"},
    {"IncompleteBody", Remedy::kWait},
    {"InvalidAccessKeyId", Remedy::kNewKeys, "check the access key ID"},
    {"InvalidObjectState", Remedy::kNone,
     "the object is in an archive storage class such as Glacier; restore it there (aws s3api "
     "restore-object), and make sure that no lifecycle rule moves the archive to such a class"},
    {"InvalidSecurity", Remedy::kNewKeys, "check the credentials"},
    {"InvalidToken", Remedy::kNewKeys, "check the session token"},
    {"InvalidTokenId", Remedy::kNewKeys, "check the session token"},
    {"NoSuchBucket", Remedy::kNone, "create the bucket, or correct its name"},
    {"NoSuchKey", Remedy::kNone, "the endpoint must not have the name of the bucket in it"},
    {"OperationAborted", Remedy::kWait},
    {"SignatureDoesNotMatch", Remedy::kNewKeys, "check the secret access key"},
    {"TokenRefreshRequired", Remedy::kNewKeys, "renew the session token"},
    {"XAmzContentChecksumMismatch", Remedy::kWait},
    {"XAmzContentSHA256Mismatch", Remedy::kWait},
};

// The status decides if the code is unknown, or the answer comes from a proxy and has none.
KnownError known_error(std::string_view code, long status) {
  if (is_passing_code(code)) return {code, Remedy::kWait};
  const auto* const known = std::ranges::find(kKnownErrors, code, &KnownError::code);
  return known != std::end(kKnownErrors) ? *known : KnownError{code, cloud::remedy_for(status)};
}

std::string advice_on_clock(const std::string& date, cloud::Time now) {
  const time_t theirs = curl_getdate(date.c_str(), nullptr);
  if (theirs < 0) return "set this machine's clock";
  const int64_t ahead = std::chrono::system_clock::to_time_t(now) - theirs;
  return fmt::format("this machine's clock is {} s {} the store's: set it", std::abs(ahead),
                     ahead > 0 ? "ahead of" : "behind");
}

std::string_view permission_for(const RefusedRequest& request) {
  if (cloud::is_put(request.verb))
    return request.is_google ? "storage.objects.create and storage.objects.delete" : "s3:PutObject";
  if (request.verb == Verb::kGet) return request.is_google ? "storage.objects.get" : "s3:GetObject";
  if (request.verb == Verb::kList) return request.is_google ? "storage.objects.list" : "s3:ListBucket";
  if (request.verb == Verb::kListVersions) return "s3:ListBucketVersions and s3:DeleteObjectVersion";
  return request.is_google ? "storage.objects.delete" : "s3:DeleteObject";
}

}  // namespace

bool is_passing_code(std::string_view code) {
  constexpr std::string_view kCodes[] = {"BandwidthLimitExceeded",  "PriorRequestNotComplete",
                                         "RequestLimitExceeded",    "RequestTimeout",
                                         "RequestTimeoutException", "SlowDown",
                                         "TooManyRequestsException"};
  // There are many of the kind Throttling, RequestThrottled and KMS.ThrottlingException.
  return std::ranges::count(kCodes, code) > 0 || code.find("Throttl") != std::string_view::npos;
}

StoreError::StoreError(const http::Answer& answer)
    : status_(answer.status), date_(answer.header("date")), region_(answer.header("x-amz-bucket-region")) {
  pugi::xml_document document;
  document.load_buffer(answer.body.data(), answer.body.size());
  const pugi::xml_node error = document.child("Error");
  code_ = error.child_value("Code");
  message_ = error.child_value("Message");
  endpoint_ = error.child_value("Endpoint");
  if (region_.empty()) region_ = error.child_value("Region");
}

cloud::Failure StoreError::failure(const RefusedRequest& request) const {
  const Verb verb = request.verb;
  if (code_ == "NoSuchKey" && (verb == Verb::kGet || verb == Verb::kRemove)) return cloud::no_such_object();
  if (status_ == 412 && verb == Verb::kPutNew) return cloud::object_exists();
  if (status_ == 416 && verb == Verb::kGet) return cloud::range_behind_end();
  return cloud::refusal(status_, code_, message_, advice(request), known_error(code_, status_).remedy);
}

std::string StoreError::advice(const RefusedRequest& request) const {
  if (code_ == "RequestTimeTooSkewed") return advice_on_clock(date_, request.time);
  if (!region_.empty() && region_ != request.region)
    return fmt::format("set the region to {} instead of {}", region_, request.region);
  if (!endpoint_.empty())
    return fmt::format("the bucket is at {}: set region and endpoint accordingly", endpoint_);
  if (code_.starts_with("KMS.") || message_.find("kms:") != std::string::npos)
    return "check that the KMS key is enabled, and allow these credentials kms:GenerateDataKey and "
           "kms:Decrypt on it";
  if (code_ == "AccessDenied") return fmt::format("allow these credentials {}", permission_for(request));
  if (status_ == 501 && request.verb == Verb::kPutNew)
    return "hourly files need a store that supports conditional writes (If-None-Match)";
  const KnownError known = known_error(code_, status_);
  return std::string(code_.empty() && known.remedy != Remedy::kWait ? "is the endpoint an S3 store?"
                                                                    : known.advice);
}

// Stores that have only one region do not name it, and call it as AWS calls its first.
std::string StoreError::right_region() const {
  if (is_region_name(region_)) return region_;
  return code_ == "AuthorizationHeaderMalformed" || code_ == "InvalidRegion" ? "us-east-1" : "";
}

bool StoreError::may_refuse_checksum() const {
  if ((status_ != 400 && status_ != 501) || known_error(code_, status_).remedy == Remedy::kWait) return false;
  return code_ == "NotImplemented" || code_ == "InvalidArgument" || code_ == "InvalidRequest" ||
         to_lower(code_ + message_).find("checksum") != std::string::npos;
}

}  // namespace tributary::s3
