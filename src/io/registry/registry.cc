#include "tributary/registry/registry.h"

#include <fmt/format.h>

#include "own_topic.h"
#include "tributary/base/text.h"
#include "tributary/http/uri.h"

namespace tributary::registry {
namespace {

using namespace std::chrono_literals;
using Topics = Follower::Topics;

constexpr auto kLongestCall = 10s;
// For so long after a read, a schema is served by its id without another one. A permanent deletion waits as
// long before it replies.
constexpr auto kLease = 100ms;
constexpr auto kLongestWaitWithHit = 1s;
constexpr auto kStaleAfter = 1000ms, kStaleAfterMiss = 20ms;
constexpr auto kFirstPause = 1ms, kLongestPause = 100ms;
constexpr auto kLongestAdoption = 2s, kAfterFailedAdoption = 5s;
constexpr size_t kLongestTarget = 16 << 10;

Result<schema::Request> request_of(const schema::Call& call) {
  if (call.body.size() > schema::kLongestBody || call.target.size() > kLongestTarget)
    return fail(Errc::kTooLarge, fmt::format("A request may have at most {} bytes, and its URL at most {}",
                                             schema::kLongestBody, kLongestTarget));
  const auto malformed = fail(Errc::kInvalidArgument, "The URL has a % without two hex digits");
  const std::string_view target = call.target;
  const size_t mark = std::min(target.find('?'), target.size());
  schema::Request request{call.method, {}, {}, call.body};
  for (const std::string& part : split(target.substr(0, mark), '/')) {
    auto decoded = http::decode_uri(part, '+');
    if (!decoded) return malformed;
    request.path.push_back(std::move(*decoded));
  }
  const auto query = http::parse_query(target.substr(std::min(mark + 1, target.size())));
  if (!query) return malformed;
  for (const auto& [name, value] : *query) {
    std::string& all = request.query[name];
    all.append(all.empty() ? "" : "\n").append(value);
  }
  return request;
}

// A refusal from memory is not the last word, so it is not noted.
class QuietRights final : public schema::Rights {
 public:
  explicit QuietRights(const schema::Rights& rights) : rights_(rights) {}
  bool has(schema::Right right, std::string_view subject) const override {
    return rights_.has(right, subject);
  }
  std::string deny(schema::Right, std::string_view) const override { return {}; }

 private:
  const schema::Rights& rights_;
};

bool removes_records(const schema::Outcome& outcome) {
  return std::ranges::any_of(outcome.records, [](const schema::Record& record) { return !record.value; });
}

}  // namespace

Registry::Registry(Host& host, schema::Site site, int16_t replicas)
    : follower(host), host_(host), site_(std::move(site)), replicas_(replicas) {}

Registry::Plan Registry::plan(const schema::Request& request, const schema::Rights& rights) {
  Follower::State state = follower.state();
  const std::string topic_id = state.topic ? state.topic->id.to_string() : "";
  schema::Outcome outcome = schema::answer(request, rights, site_, *state.store, topic_id, cache_);
  return {std::move(state), std::move(outcome)};
}

// An id never gets another schema. So it is also served while the topic cannot be read.
std::optional<schema::Reply> Registry::from_memory(const schema::Request& request,
                                                   const schema::Rights& rights) {
  if (!request.asks_for_one_schema()) return std::nullopt;
  follower.refresh(kLease / 2);
  const auto asked_at = Clock::now();
  auto [state, outcome] = plan(request, QuietRights(rights));
  const bool is_recent = state.as_of && asked_at - *state.as_of < kLease;
  if (outcome.reply.status != 200 || !(is_recent || state.is_failing)) return std::nullopt;
  return std::move(outcome.reply);
}

std::optional<schema::Reply> Registry::call_at_once(const schema::Call& call, const schema::Rights& rights) {
  const auto request = request_of(call);
  if (!request || request->query.contains("format")) return std::nullopt;  // that may have to parse
  return from_memory(*request, rights);
}

schema::Outcome Registry::call(const schema::Call& call, const schema::Rights& rights) {
  const auto request = request_of(call);
  if (!request)
    return {
        schema::error_reply(request.error().code == Errc::kTooLarge ? schema::kTooLarge : schema::kBadRequest,
                            request.error().message)};
  if (auto reply = from_memory(*request, rights)) return {std::move(*reply)};
  auto outcome = read_and_answer(*request, rights);
  if (outcome) return std::move(*outcome);
  const Errc fault = outcome.error().code;
  const int code = fault == Errc::kExists        ? schema::kNotPermitted
                   : fault == Errc::kUnsupported ? schema::kStoreFailed
                                                 : schema::kTimedOut;
  return {schema::error_reply(code, outcome.error().message)};
}

Result<schema::Outcome> Registry::read_and_answer(const schema::Request& request,
                                                  const schema::Rights& rights) {
  const auto deadline = Clock::now() + kLongestCall;
  // Until an adoption succeeds, the subjects are found in the context of their link.
  if (!request.asks_for_one_schema()) std::ignore = adopt();
  if (request.asks_for_one_schema()) {
    std::ignore = follower.catch_up(Topics::kOwn, Clock::now() + kLongestWaitWithHit);
    if (Plan hit = plan(request, QuietRights(rights)); hit.outcome.reply.status == 200)
      return std::move(hit.outcome);
  }
  TRIBUTARY_TRY(follower.catch_up(request.asks_for_one_schema() ? Topics::kAll : Topics::kOwn, deadline));
  Plan first = plan(request, rights);
  if (first.outcome.records.empty()) return std::move(first.outcome);
  TRIBUTARY_ASSIGN(schema::Outcome outcome, write(std::move(first), request, rights, deadline));
  if (removes_records(outcome)) follower.pause(kLease);
  return outcome;
}

// If a write may have succeeded and the next plan has nothing left to do, it has.
Result<schema::Outcome> Registry::write(Plan next, const schema::Request& request,
                                        const schema::Rights& rights, Clock::time_point deadline) {
  const Lock lock(writing_);
  std::optional<schema::Outcome> in_doubt;
  for (auto pause = 0ms;; pause = std::clamp(2 * pause, kFirstPause, kLongestPause)) {
    Status written =
        Clock::now() < deadline ? append(next) : fail(Errc::kBusy, "too many writes are waiting");
    if (written) return std::move(next.outcome);
    if (written.error().code == Errc::kIo) in_doubt = std::move(next.outcome);
    if ((written.error().code == Errc::kBusy || written.error().code == Errc::kIo) &&
        Clock::now() + kLongestPause < deadline) {
      follower.pause(pause);
      written = follower.catch_up(Topics::kOwn, deadline);
    }
    if (!written)
      return fail(written.error().code,
                  written.error().message + (in_doubt ? "; the change may have been made" : ""));
    next = plan(request, rights);
    if (!next.outcome.records.empty()) continue;
    const bool is_gone = request.method == "DELETE" && next.outcome.reply.status == 404;
    return in_doubt && (is_gone || next.outcome.reply.body == in_doubt->reply.body) ? std::move(*in_doubt)
                                                                                    : std::move(next.outcome);
  }
}

Status Registry::append(const Plan& plan) {
  if (!writer_) {
    TRIBUTARY_ASSIGN(client::ClusterOptions options, host_.cluster());
    writer_.emplace(std::move(options));
  }
  if (!plan.state.topic) {
    const Status created = create_own_topic(*writer_, replicas_);
    return fail(Errc::kBusy, created ? "the topic _schemas is being created" : created.error().message);
  }
  Status appended = append_at(*writer_, *plan.state.topic, plan.state.end, plan.outcome.records);
  if (!appended && appended.error().code != Errc::kBusy) writer_.reset();
  return appended;
}

void Registry::set_promotions(std::vector<schema::Promotion> promotions) {
  const Lock lock(mutex_);
  if (promotions == promotions_) return;
  unadopted_ = promotions_ = std::move(promotions);
  next_adoption_ = {};
}

bool Registry::has_unadopted() const {
  const Lock lock(mutex_);
  return !unadopted_.empty();
}

bool Registry::is_adoption_due() const {
  const Lock lock(mutex_);
  return !unadopted_.empty() && Clock::now() >= next_adoption_;
}

Status Registry::adopt() {
  if (!is_adoption_due()) return {};
  const Lock writing(writing_);
  if (!is_adoption_due()) return {};
  const auto deadline = Clock::now() + kLongestAdoption;
  Status done = follower.catch_up(Topics::kAll, deadline);
  Lock lock(mutex_);
  while (done && !unadopted_.empty()) {
    const schema::Promotion promotion = unadopted_.back();
    lock.unlock();
    done = adopt(promotion, deadline);
    lock.lock();
    if (done && !unadopted_.empty() && unadopted_.back() == promotion) unadopted_.pop_back();
  }
  if (!done) next_adoption_ = Clock::now() + kAfterFailedAdoption;
  return done;
}

// All brokers try it. One that loses a race reads what the winner has written, and has less to do.
Status Registry::adopt(const schema::Promotion& promotion, Clock::time_point deadline) {
  for (;;) {
    Plan next{follower.state(), {}};
    next.outcome.records = schema::adopt(promotion, *next.state.store);
    if (next.outcome.records.empty()) return {};
    if (Clock::now() >= deadline) return fail(Errc::kBusy, "the topic _schemas could not be written in time");
    Status appended = append(next);
    if (!appended && appended.error().code != Errc::kBusy) return appended;
    if (!appended) follower.pause(kStaleAfterMiss);
    TRIBUTARY_TRY(follower.catch_up(Topics::kOwn, deadline));
  }
}

Result<schema::Choice> Registry::choose(const schema::SchemaName& name, std::string_view subject) {
  const Follower::State state = follower.state();
  auto choice = schema::choose(*state.store, name, subject, site_.origins_of);
  follower.refresh(choice ? kStaleAfter : kStaleAfterMiss);
  if (!choice && !state.as_of) return fail(Errc::kBusy, "the schemas have not been loaded yet");
  return choice;
}

Result<schema::SchemaPtr> Registry::parsed(const schema::SchemaName& name, std::string_view subject) {
  TRIBUTARY_ASSIGN(const schema::Choice choice, choose(name, subject));
  return cache_.parsed(*follower.state().store, *choice.version);
}

Result<schema::SchemaPtr> Registry::Finder::find(const schema::SchemaName& name, std::string_view subject) {
  auto schema = registry_.parsed(name, subject);
  if (schema || !may_wait_) return schema;
  TRIBUTARY_TRY(registry_.follower.catch_up(Topics::kAll, Clock::now() + kLongestCall));
  return registry_.parsed(name, subject);
}

Result<schema::SchemaPtr> Registry::Finder::latest(std::string_view subject) {
  if (may_wait_) TRIBUTARY_TRY(registry_.follower.catch_up(Topics::kAll, Clock::now() + kLongestCall));
  const auto store = registry_.follower.state().store;
  const schema::VersionPtr version = schema::latest_version(*store, subject, registry_.site_.origins_of);
  if (!version) return fail(Errc::kNotFound, fmt::format("Subject '{}' not found", subject));
  return registry_.cache_.parsed(*store, *version);
}

}  // namespace tributary::registry
