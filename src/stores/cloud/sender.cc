#include "sender.h"

#include <fmt/format.h>

#include "tributary/http/pauses.h"

namespace tributary::cloud {
namespace {

constexpr int kMostOtherForms = 3;

Failure failure_of(Error error) {
  if (error.code == Errc::kIo) return {std::move(error), Remedy::kWait};
  // Keys that are not found must not look like an object that is not found.
  if (error.code != Errc::kCancelled) error.code = Errc::kInvalidArgument;
  return {std::move(error), Remedy::kNone};
}

bool is_regular_answer(const Error& error) {
  return error.code == Errc::kNotFound || error.code == Errc::kExists || error.code == Errc::kOutOfRange;
}

std::string_view name_of(Verb verb) {
  if (is_put(verb)) return "store";
  if (verb == Verb::kGet) return "read";
  if (verb == Verb::kListVersions) return "list the versions of";
  return verb == Verb::kList ? "list" : "delete";
}

}  // namespace

Sender::Sender(Api& api, const TransportOptions& options)
    : api_(api),
      options_(options),
      connections_({.connect_timeout = options.connect_timeout,
                    .stall_timeout = options.stall_timeout,
                    .ca_file = options.ca_file,
                    .cancelled = options.cancelled,
                    .has_transfers = true}) {}

Error Sender::named(const Call& call, const Error& error) const {
  const std::string& key = call.verb == Verb::kList ? call.listing.prefix : call.key;
  return {error.code,
          fmt::format("cannot {} {}/{}: {}", name_of(call.verb), api_.bucket_url(), key, error.message)};
}

Sender::Outcome Sender::send(const Call& call) {
  Outcome outcome;
  outcome.answer = repeat(call, outcome.was_repeated);
  if (!outcome.answer) outcome.answer = tl::unexpected(named(call, outcome.answer.error()));
  return outcome;
}

Result<http::Answer> Sender::repeat(const Call& call, bool& was_repeated) {
  // The same request without a key would mean the bucket.
  if (call.verb != Verb::kList && call.key.empty())
    return fail(Errc::kInvalidArgument, "an object needs a key");
  const http::Deadline deadline = std::chrono::steady_clock::now() + options_.call_timeout;
  http::Pauses pauses(deadline, options_.cancelled);
  http::Delays::Entry delay(delays_);
  std::optional<std::pair<size_t, Error>> refused;  // the hash of the keys, and what the store said to them
  for (int other_forms = 0;;) {
    if (options_.cancelled && *options_.cancelled) return fail(Errc::kCancelled, "cancelled");
    const Time now = std::chrono::system_clock::now();
    const auto request = api_.request_for(call, now);
    if (request && refused && request->keys_hash == refused->first) return tl::unexpected(refused->second);
    Attempt done = attempt(call, request, now, deadline);
    if (done) return std::move(*done);
    const auto& [error, remedy] = done.error();
    if (!is_regular_answer(error)) probe_.failures.add();
    if (remedy == Remedy::kOtherForm && ++other_forms <= kMostOtherForms) continue;
    if (remedy == Remedy::kNewKeys && !refused) {
      refused.emplace(request->keys_hash, error);
      api_.forget_keys();
      continue;
    }
    if (remedy != Remedy::kWait) return tl::unexpected(error);
    was_repeated = true;
    delay.set(named(call, error).message);
    if (!pauses.wait_after(error)) return tl::unexpected(pauses.cause());
  }
}

Sender::Attempt Sender::attempt(const Call& call, const Result<SignedRequest>& request, Time now,
                                http::Deadline deadline) {
  if (!request) return tl::unexpected(failure_of(request.error()));
  auto answer = exchange(request->request, deadline);
  if (!answer) return tl::unexpected(failure_of(answer.error()));
  if (!answer->is_success()) return tl::unexpected(api_.explain(call, request->request, *answer, now));
  if (is_put(call.verb) || call.verb == Verb::kGet) {
    if (Status genuine = api_.check(call, *answer); !genuine)
      return tl::unexpected(Failure{std::move(genuine.error()), Remedy::kNone});
  }
  return std::move(*answer);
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

}  // namespace tributary::cloud
