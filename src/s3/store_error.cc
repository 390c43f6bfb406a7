#include "store_error.h"

#include <fmt/format.h>

#include <pugixml.hpp>

namespace tributary::s3 {
namespace {

using std::chrono::system_clock;

struct KnownError {
  std::string_view code;
  Remedy remedy;
  std::string_view advice = "";
};
constexpr KnownError kKnownErrors[] = {
    {"AccessDenied", Remedy::kNone,
     "allow this access key ListBucket, GetObject and PutObject, and DeleteObject if old records are to be "
     "deleted"},
    {"BadDigest", Remedy::kWait},
    {"ConditionalRequestConflict", Remedy::kWait},
    {"ExpiredToken", Remedy::kNewKeys, "renew the session token"},
    {"IncompleteBody", Remedy::kWait},
    {"InvalidAccessKeyId", Remedy::kNewKeys, "check the access key id"},
    {"InvalidToken", Remedy::kNewKeys, "check the session token"},
    {"NoSuchBucket", Remedy::kNone, "create the bucket, or correct its name"},
    {"OperationAborted", Remedy::kWait},
    {"RequestTimeout", Remedy::kWait},
    {"SignatureDoesNotMatch", Remedy::kNone, "check the secret access key"},
    {"SlowDown", Remedy::kWait},
    {"XAmzContentSHA256Mismatch", Remedy::kWait},
};

// The status decides if the code is unknown, or the answer comes from a proxy and has none.
KnownError known_error(std::string_view code, long status) {
  const auto* const known = std::ranges::find(kKnownErrors, code, &KnownError::code);
  if (known != std::end(kKnownErrors)) return *known;
  const bool passes = status == 408 || status == 429 || (status >= 500 && status != 501);
  return {code, passes ? Remedy::kWait : Remedy::kNone};
}

std::string advice_on_clock(const http::Answer& answer, system_clock::time_point now) {
  const time_t theirs = curl_getdate(answer.header("date").c_str(), nullptr);
  if (theirs < 0) return "set this machine's clock";
  const int64_t ahead = system_clock::to_time_t(now) - theirs;
  return fmt::format("this machine's clock is {} s {} the store's: set it", std::abs(ahead),
                     ahead > 0 ? "ahead of" : "behind");
}

std::string advice_on_region(const http::Answer& answer, pugi::xml_node error, const std::string& region) {
  std::string right = answer.header("x-amz-bucket-region");
  if (right.empty()) right = error.child_value("Region");
  if (!right.empty() && right != region)
    return fmt::format("set the region to {} instead of {}", right, region);
  const std::string_view endpoint = error.child_value("Endpoint");
  return endpoint.empty() ? ""
                          : fmt::format("the bucket is at {}: set region and endpoint accordingly", endpoint);
}

}  // namespace

std::optional<Failure> find_failure(const http::Answer& answer, const std::string& region,
                                    system_clock::time_point now) {
  if (answer.is_success()) return std::nullopt;
  pugi::xml_document document;
  document.load_buffer(answer.body.data(), answer.body.size());
  const pugi::xml_node error = document.child("Error");
  const std::string_view code = error.child_value("Code");
  if (code == "NoSuchKey" || answer.status == 412 || answer.status == 416) return std::nullopt;

  const KnownError known = known_error(code, answer.status);
  std::string advice = advice_on_region(answer, error, region);
  if (code == "RequestTimeTooSkewed") advice = advice_on_clock(answer, now);
  if (advice.empty()) advice = known.advice;
  if (code.empty() && known.remedy == Remedy::kNone) advice = "is the endpoint an S3 store?";
  const std::string_view details = error.child_value("Message");
  std::string message = fmt::format("the store answered {}", answer.status);
  if (!code.empty()) message += fmt::format(" {}", code);
  if (!details.empty()) message += fmt::format(" ({})", details);
  if (!advice.empty()) message += ": " + advice;
  return Failure{{known.remedy == Remedy::kWait ? Errc::kIo : Errc::kInvalidArgument, std::move(message)},
                 known.remedy};
}

}  // namespace tributary::s3
