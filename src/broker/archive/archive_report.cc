#include "archive/archive_report.h"

#include "archive/archive_cache.h"
#include "archive/archive_contents.h"
#include "archive/archive_questions.h"
#include "archive/archive_status.h"
#include "archive/shard_archive.h"
#include "archive/store_watch.h"
#include "shard/within.h"
#include "tributary/config/archive_store.h"

namespace tributary::broker {

namespace {

constexpr std::chrono::milliseconds kFirstCheckWait{2'000};
constexpr std::chrono::milliseconds kStoreWait{8'000}, kStoreWaitStep{1'000};

// A call to the store repeats its request for longer than a client waits, and the client would blame the
// broker. So this answers with the store's error if the report takes long while the store fails.
class SlowReport : public std::enable_shared_from_this<SlowReport> {
 public:
  SlowReport(Shard& shard, reports::TakeParts done) : shard_(shard), done_(std::move(done)) {}

  void look_after(std::chrono::milliseconds delay) {
    timer_ = shard_.timers().after(delay, [self = shared_from_this()] { self->look(); });
  }
  void answer(reports::Parts parts) {
    timer_.cancel();
    if (const reports::TakeParts done = std::exchange(done_, nullptr)) done(std::move(parts));
  }

 private:
  void look() {
    const archive::ObjectStore& store = *shard_.archive().service().store;
    const std::string delay = store.delay();
    if (delay.empty()) return look_after(kStoreWaitStep);
    answer(reports::as_fault(fmt::format("{} is unavailable: {}", store.name(), delay), true));
  }

  Shard& shard_;
  reports::TakeParts done_;
  net::TimerQueue::Handle timer_;
};

// Right after the start, the status waits a moment for the first check of the store.
void report_status(Shard& shard, const std::string&, reports::TakeParts done) {
  auto& service = shard.archive().service();
  const std::function<void()> report = [&service,
                                        done = std::make_shared<reports::TakeParts>(std::move(done))] {
    gather_archive_lags(service,
                        [&service, done](const auto& lags) { (*done)(archive_status(service, lags)); });
  };
  if (service.store_watch->has_checked()) return report();
  service.store_watch->check(
      [&shard, once = within(shard, kFirstCheckWait, report)](const auto&) { shard.post(once); });
}

void report_contents(Shard& shard, const std::string& path, reports::TakeParts done) {
  auto& service = shard.archive().service();
  service.cache->run([&service, path, answer = with_slow_report(shard, std::move(done))] {
    const auto contents = contents_of(*service.store, path);
    answer(contents ? *contents : reports::as_fault(contents.error().message));
  });
}

void report_answer(Shard& shard, const std::string& question, reports::TakeParts done) {
  answer_question(shard, question, with_slow_report(shard, std::move(done)));
}

void on_first_shard(Shard& here, decltype(report_status)* report, std::string_view argument,
                    reports::TakeParts done) {
  if (!here.archive().service().archiver)
    return done(
        reports::as_fault(fmt::format("there is no archive; set {}", config::kAnyArchiveStoreSetting)));
  Shard& shard = *here.node().shards[0];
  shard.post([&shard, report, argument = std::string(argument), done = std::move(done)]() mutable {
    report(shard, argument, std::move(done));
  });
}

}  // namespace

reports::TakeParts with_slow_report(Shard& shard, reports::TakeParts done) {
  const auto report = std::make_shared<SlowReport>(shard, std::move(done));
  report->look_after(kStoreWait);
  return [&shard, report](reports::Parts parts) {
    shard.post([report, parts = std::move(parts)]() mutable { report->answer(std::move(parts)); });
  };
}

void ask_archive_status(Shard& shard, std::string_view, reports::TakeParts done) {
  on_first_shard(shard, report_status, {}, std::move(done));
}

void ask_archive_contents(Shard& shard, std::string_view path, reports::TakeParts done) {
  on_first_shard(shard, report_contents, path, std::move(done));
}

void ask_archive_question(Shard& shard, std::string_view question, reports::TakeParts done) {
  on_first_shard(shard, report_answer, question, std::move(done));
}

}  // namespace tributary::broker
