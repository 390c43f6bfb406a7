#include "archive/archive_report.h"

#include "archive/archive_cache.h"
#include "archive/archive_contents.h"
#include "archive/archive_questions.h"
#include "archive/archive_status.h"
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
  SlowReport(Shard& shard, TakeReport done) : shard_(shard), done_(std::move(done)) {}

  void look_after(std::chrono::milliseconds delay) {
    timer_ = shard_.timers().after(delay, [self = shared_from_this()] { self->look(); });
  }
  void answer(ReportParts parts) {
    timer_.cancel();
    if (const TakeReport done = std::exchange(done_, nullptr)) done(std::move(parts));
  }

 private:
  void look() {
    const archive::ObjectStore& store = *shard_.archive().service().store;
    const std::string delay = store.delay();
    if (delay.empty()) return look_after(kStoreWaitStep);
    nlohmann::json fault =
        read_json(as_fault(fmt::format("{} does not work: {}", store.name(), delay)).front());
    fault["may_pass"] = true;  // so the client may ask again
    answer({json_text(fault)});
  }

  Shard& shard_;
  TakeReport done_;
  net::TimerQueue::Handle timer_;
};

// Right after the start, the status waits a moment for the first check of the store.
void report_status(Shard& shard, TakeReport done) {
  auto& service = shard.archive().service();
  const std::function<void()> report = [&service, done = std::make_shared<TakeReport>(std::move(done))] {
    gather_archive_lags(service,
                        [&service, done](const auto& lags) { (*done)(archive_status(service, lags)); });
  };
  if (service.store_watch->has_checked()) return report();
  service.store_watch->check(
      [&shard, once = within(shard, kFirstCheckWait, report)](const auto&) { shard.post(once); });
}

void report_from_store(Shard& shard, const std::string& key, TakeReport done) {
  auto& service = shard.archive().service();
  const auto report = std::make_shared<SlowReport>(shard, std::move(done));
  report->look_after(kStoreWait);
  TakeReport answer = [&shard, report](ReportParts parts) {
    shard.post([report, parts = std::move(parts)]() mutable { report->answer(std::move(parts)); });
  };
  if (key.starts_with(kArchiveQuestionKey))
    return answer_question(shard, read_json(key.substr(kArchiveQuestionKey.size())), answer);
  service.cache->run([&service, key, answer = std::move(answer)] {
    const auto contents = contents_of(*service.store, key.substr(kArchiveContentsKey.size()));
    answer(contents ? in_parts(nlohmann::json::object(), "items", *contents)
                    : as_fault(contents.error().message));
  });
}

}  // namespace

bool is_archive_key(std::string_view key) {
  return key == kArchiveStatusKey || key.starts_with(kArchiveContentsKey) ||
         key.starts_with(kArchiveQuestionKey);
}

bool is_change_of_archive(std::string_view key) {
  return key.starts_with(kArchiveQuestionKey) &&
         writes_to_store(read_json(key.substr(kArchiveQuestionKey.size())));
}

bool shows_users_and_rules(std::string_view key) {
  return key.starts_with(kArchiveContentsKey) && key.find("@settings") != std::string_view::npos;
}

void ask_archive(ArchiveService& service, std::string key, TakeReport done) {
  if (!service.archiver)
    return done(as_fault(fmt::format("there is no archive; set {}", config::kAnyArchiveStoreSetting)));
  Shard& shard = *service.node.shards[0];
  shard.post([&shard, key = std::move(key), done = std::move(done)]() mutable {
    key == kArchiveStatusKey ? report_status(shard, std::move(done))
                             : report_from_store(shard, key, std::move(done));
  });
}

}  // namespace tributary::broker
