#include "tributary/cloud/api.h"

#include <fmt/format.h>

#include "tributary/http/policy.h"

namespace tributary::cloud {
namespace {

constexpr uint64_t kLargestListing = 16 << 20;  // a thousand keys of 1024 bytes, encoded, have 4 MiB
constexpr size_t kLongestDetails = 600;

std::string range_of(uint64_t position, uint64_t size) {
  const bool is_open = size > UINT64_MAX - position;
  return is_open ? fmt::format("bytes={}-", position)
                 : fmt::format("bytes={}-{}", position, position + size - 1);
}

}  // namespace

std::string start_after(const ListRequest& request) {
  const auto& [prefix, after, delimiter, _] = request;
  const bool is_prefix = !delimiter.empty() && after.size() > prefix.size() && after.starts_with(prefix) &&
                         after.ends_with(delimiter);
  return is_prefix ? after + std::string(kLastCharacter) : after;
}

// The first key behind all that begin with "a/" is "a0".
std::string start_from(const ListRequest& request) {
  std::string start = start_after(request);
  if (!start.ends_with(kLastCharacter)) return start;
  start.resize(start.size() - kLastCharacter.size());
  if (start.ends_with('/')) ++start.back();
  return start;
}

http::Request plain_request(const Call& call) {
  if (is_put(call.verb)) return {.method = "PUT", .content = call.content};
  if (call.verb == Verb::kRemove) return {.method = "DELETE"};
  if (call.verb == Verb::kList || call.verb == Verb::kListVersions)
    return {.largest_answer = kLargestListing};
  http::Request request{.largest_answer = call.size};
  if (call.position > 0 || call.size < UINT64_MAX)
    request.headers["range"] = range_of(call.position, call.size);
  return request;
}

Failure no_such_object() { return {{Errc::kNotFound, "there is no such object"}, Remedy::kNone}; }
Failure object_exists() { return {{Errc::kExists, "the object already exists"}, Remedy::kNone}; }
Failure range_behind_end() {
  return {{Errc::kOutOfRange, "the object ends before the requested range"}, Remedy::kNone};
}

Remedy remedy_for(long status) {
  // Stores report some wrong or expired keys with 400. The same keys are not sent again, so that costs
  // little.
  if (status == 400 || status == 401 || status == 403) return Remedy::kNewKeys;
  return http::is_passing_status(status) ? Remedy::kWait : Remedy::kNone;
}

Failure refusal(long status, std::string_view code, std::string_view details, std::string_view advice,
                Remedy remedy) {
  details = details.substr(0, std::min(details.find_first_of("\r\n"), kLongestDetails));
  std::string message = fmt::format("the store responded with {}", status);
  if (!code.empty()) message += fmt::format(" {}", code);
  if (!details.empty()) message += fmt::format(" ({})", details);
  if (!advice.empty()) message += fmt::format(": {}", advice);
  return {{remedy == Remedy::kWait ? Errc::kIo : Errc::kInvalidArgument, std::move(message)}, remedy};
}

Status Api::check(const Call&, const http::Answer& answer) const {
  if (!answer.header("etag").empty()) return {};
  return fail(Errc::kIo, "the response has no ETag, so it does not come from an object store");
}

}  // namespace tributary::cloud
