#include "sender.h"

#include <fmt/format.h>

#include "digest.h"
#include "signer.h"
#include "tributary/base/time_text.h"
#include "tributary/http/pauses.h"
#include "tributary/http/uri.h"

namespace tributary::s3 {
namespace {

using std::chrono::milliseconds;
using std::chrono::system_clock;

constexpr long kForbidden = 403;

// 20150830T123600Z
std::string signing_time(system_clock::time_point now) {
  std::string text = to_rfc3339(std::chrono::duration_cast<milliseconds>(now.time_since_epoch()).count());
  std::erase_if(text, [](char c) { return c == '-' || c == ':'; });
  return text.replace(text.find('.'), std::string::npos, "Z");
}

// TLS protects what is sent. Elsewhere the signature has to, which takes a CPU longer than anything else
// here.
std::string content_sign(const http::Request& request, std::string_view scheme,
                         const ClientOptions& options) {
  const bool signs = request.content.empty() || (scheme != "https" && options.signs_payload);
  return signs ? sha256_hex(request.content) : "UNSIGNED-PAYLOAD";
}

Failure failure_of(Error error) {
  if (error.code == Errc::kIo) return {std::move(error), Remedy::kWait};
  // Keys that are not found must not look like an object that is not found.
  if (error.code != Errc::kCancelled) error.code = Errc::kInvalidArgument;
  return {std::move(error), Remedy::kNone};
}

}  // namespace

Sender::Sender(ClientOptions options)
    : options_(std::move(options)),
      address_(bucket_address(options_)),
      keys_(options_.credentials),
      connections_({.connect_timeout = options_.connect_timeout,
                    .stall_timeout = options_.stall_timeout,
                    .ca_file = options_.ca_file,
                    .cancelled = options_.cancelled}) {}

Result<http::Answer> Sender::send(http::Request request, const std::string& key) {
  if (!address_) return tl::unexpected(address_.error());
  request.origin = address_->scheme + "://" + address_->host;
  request.path = address_->path + http::encode_path(key);
  request.headers["host"] = address_->host;
  if (!options_.owner.empty()) request.headers["x-amz-expected-bucket-owner"] = options_.owner;
  request.headers["x-amz-content-sha256"] = content_sign(request, address_->scheme, options_);
  const http::Deadline deadline = std::chrono::steady_clock::now() + options_.patience;
  http::Pauses pauses(deadline, options_.cancelled);
  for (bool has_new_keys = false;;) {
    Attempt done = attempt(request, deadline);
    if (done) return std::move(*done);
    probe_.failures.add();
    const auto& [error, remedy] = done.error();
    if (remedy == Remedy::kNewKeys && !std::exchange(has_new_keys, true)) {
      keys_.forget();
      continue;
    }
    if (remedy != Remedy::kWait) return tl::unexpected(error);
    if (!pauses.wait_after(error)) return tl::unexpected(pauses.cause());
  }
}

Sender::Attempt Sender::attempt(http::Request request, http::Deadline deadline) {
  if (options_.cancelled && *options_.cancelled)
    return tl::unexpected(Failure{{Errc::kCancelled, "cancelled"}, Remedy::kNone});
  const auto now = system_clock::now();
  const auto keys = keys_.get(now);
  if (!keys) return tl::unexpected(failure_of(keys.error()));
  request.headers["x-amz-date"] = signing_time(now);
  if (!keys->session_token.empty()) request.headers["x-amz-security-token"] = keys->session_token;
  request.headers["authorization"] =
      authorization(request, request.headers["x-amz-content-sha256"], *keys, {options_.region});
  auto answer = exchange(request, deadline);
  if (!answer) return tl::unexpected(failure_of(answer.error()));
  auto failure = find_failure(*answer, options_.region, now);
  if (!failure) return std::move(*answer);
  // The store denies access to the bucket of another account in the same words as to keys that lack a right.
  if (answer->status == kForbidden && !options_.owner.empty())
    failure->error.message += fmt::format("; also check that account {} owns the bucket", options_.owner);
  return tl::unexpected(std::move(*failure));
}

Result<http::Answer> Sender::exchange(const http::Request& request, http::Deadline deadline) {
  auto connection = connections_.take();
  auto answer = connection->exchange(request, deadline);
  probe_.requests.add();
  probe_.sent_bytes.add(connection->sent_bytes());
  probe_.received_bytes.add(connection->received_bytes());
  connections_.give_back(std::move(connection));
  return answer;
}

}  // namespace tributary::s3
