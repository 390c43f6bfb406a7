#include "tributary/registry/follower.h"

#include "own_topic.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::registry {
namespace {

constexpr std::chrono::seconds kReadEvery{10};
constexpr std::chrono::seconds kWhileIncomplete{2};  // a starting broker soon knows that it is not held
constexpr std::chrono::milliseconds kAfterFailure{50};

std::optional<SchemaTopic> own_of(const std::vector<SchemaTopic>& topics) {
  const auto own = std::ranges::find(topics, wire::kSchemasTopic, &SchemaTopic::name);
  return own == topics.end() ? std::nullopt : std::optional(*own);
}

}  // namespace

void Follower::start() {
  thread_ = std::thread([this] { run(); });
}

void Follower::stop() {
  {
    const Lock lock(mutex_);
    is_stopped_ = true;
  }
  asked_.notify_all();
  ended_.notify_all();
  if (thread_.joinable()) thread_.join();
}

Follower::State Follower::state() const {
  const Lock lock(mutex_);
  return state_;
}

void Follower::refresh(Clock::duration age) {
  const Lock lock(mutex_);
  if (wanted_ > begun_ || Clock::now() - begun_at_ < age) return;
  wanted_ = begun_ + 1;
  asked_.notify_one();
}

void Follower::pause(Clock::duration time) {
  Lock lock(mutex_);
  ended_.wait_for(lock, time, [this]() REQUIRES(mutex_) { return is_stopped_; });
}

Status Follower::catch_up(Topics topics, Clock::time_point deadline) {
  Lock lock(mutex_);
  const uint64_t first = begun_ + 1;  // an earlier round may have missed a record
  const Clock::time_point brief = Clock::now() + kWhileIncomplete;
  while (last_good_.at(static_cast<size_t>(topics)) < first) {
    if (is_stopped_) return fail(Errc::kCancelled, "the broker is stopping");
    const Status& fault = topics == Topics::kOwn ? outcome_.own : outcome_.all;
    const bool is_late = Clock::now() >= deadline;
    if (!fault && (is_late || (Clock::now() >= brief && fault.error().code == Errc::kUnsupported)))
      return fault;
    if (is_late) return fail(Errc::kIo, "the topic _schemas could not be read in time");
    wanted_ = std::max({wanted_, first, last_ + 1});
    asked_.notify_one();
    ended_.wait_until(lock, deadline);
  }
  return {};
}

void Follower::run() {
  Lock lock(mutex_);
  while (!is_stopped_) {
    const uint64_t round = ++begun_;
    begun_at_ = Clock::now();
    lock.unlock();
    read_once(round);
    lock.lock();
    if (!outcome_.all)
      asked_.wait_for(lock, kAfterFailure, [this]() REQUIRES(mutex_) { return is_stopped_; });
    asked_.wait_for(lock, kReadEvery, [this]() REQUIRES(mutex_) { return is_stopped_ || wanted_ > begun_; });
  }
}

void Follower::read_once(uint64_t round) {
  const std::string incomplete = host_.why_incomplete();  // first: a restore may end during the read
  const std::vector<SchemaTopic> topics = host_.topics();
  Loader::Outcome outcome = read(topics);
  const bool is_read = outcome.own.has_value();
  host_.on_read(outcome.all, *loader_.store(), loader_.skipped());
  if (!incomplete.empty()) outcome.own = outcome.all = fail(Errc::kUnsupported, incomplete);
  State before;  // its store may be large, so it is destroyed after the lock
  const Lock lock(mutex_);
  if (is_read)
    before = std::exchange(state_, {loader_.store(), own_of(topics), loader_.own_end(), begun_at_});
  state_.is_failing = !outcome.own;
  last_ = round;
  if (outcome.own) last_good_[static_cast<size_t>(Topics::kOwn)] = round;
  if (outcome.all) last_good_[static_cast<size_t>(Topics::kAll)] = round;
  outcome_ = std::move(outcome);
  ended_.notify_all();
}

// After a failure it connects anew, because brokers may have other addresses.
Loader::Outcome Follower::read(const std::vector<SchemaTopic>& topics) {
  const auto failure = [](const Error& error) {
    return Loader::Outcome{tl::unexpected(error), tl::unexpected(error)};
  };
  if (!cluster_) {
    auto options = host_.cluster();
    if (!options) return failure(options.error());
    cluster_.emplace(std::move(*options));
  }
  Loader::Outcome outcome = loader_.catch_up(*cluster_, topics);
  if (const auto exists = own_of(topics) ? Result<bool>(false) : own_topic_exists(*cluster_); exists != false)
    outcome = failure(
        exists ? Error{Errc::kIo, "this broker has not received metadata for the new topic _schemas yet"}
               : exists.error());
  if (!outcome.all) cluster_.reset();
  return outcome;
}

}  // namespace tributary::registry
