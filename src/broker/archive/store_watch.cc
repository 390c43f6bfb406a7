#include "archive/store_watch.h"

#include <algorithm>

#include "archive/archive_verifier.h"
#include "archive/shard_archive.h"
#include "tributary/base/random.h"

namespace tributary::broker {

namespace {
constexpr std::chrono::milliseconds kCheckPause = std::chrono::minutes(5), kFailedCheckPause{10'000};
}  // namespace

StoreWatch::StoreWatch(ArchiveService& service, const config::Values& values)
    : service_(service),
      deletes_(values.get_long("tributary.archive.retention.ms") >= 0),
      problem_(service.problems, ArchiveTrouble::kStore),
      checking_(service.pool, [this] { run(); }) {
  checking_.run_now();
}

void StoreWatch::set_conditional(bool is_needed) {
  if (needs_conditional_.exchange(is_needed) != is_needed) checking_.run_now();
}

void StoreWatch::check_if_failed() {
  if (service_.problems.has(ArchiveTrouble::kStore)) checking_.run_now();
}

void StoreWatch::check(Done done) {
  const Lock lock(mutex_);
  waiting_.push_back(std::move(done));
  checking_.run_now();
}

void StoreWatch::run() {
  Lock lock(mutex_);
  const std::vector<Done> waiting = std::exchange(waiting_, {});
  lock.unlock();
  const std::string key = fmt::format("{}/check-{}", node_.cluster_id, raw(node_.node_id));
  const auto checked = archive::check_store(*service_.store, key, Random::from_system().next(),
                                            {needs_conditional_, deletes_, node_.clock.wall_ms()});
  if (checked.front().is_write_once && !is_write_once_.exchange(true))
    spdlog::info("{} refuses to replace objects; brokers add new versions instead", service_.store->name());
  std::vector<std::string> faults;
  for (const archive::CheckedAbility& one : checked) {
    if (!one.fault.empty()) faults.push_back(fmt::format("cannot {}: {}", name_of(one.ability), one.fault));
    if (one.ability == archive::Ability::kConditionalWrite) has_conditional_writes_ = one.fault.empty();
  }
  if (faults.empty()) {
    problem_.clear();
  } else {
    problem_.raise(fmt::format("{} has failed its check; brokers {}", service_.store->name(),
                               fmt::join(faults, "; and ")));
  }
  update_trust(archive::keeps_records(checked));
  has_checked_ = true;
  for (const Done& done : waiting) done(checked);
  checking_.run_after(faults.empty() ? kCheckPause : std::min(service_.interval.load(), kFailedCheckPause));
}

// A store that has failed may have lost what it accepted meanwhile. So it is trusted again only when all logs
// have been compared with it, and know what they must upload again.
void StoreWatch::update_trust(bool keeps_records) {
  const Lock lock(mutex_);
  if (!keeps_records) ++failed_checks_;
  if (!keeps_records || failed_checks_ == 0) return set_trusted(keeps_records);
  if (is_trusted_) return;
  service_.verifier->verify_all([this, failed = failed_checks_] {
    const Lock again(mutex_);
    if (failed == failed_checks_) set_trusted(true);
  });
}

void StoreWatch::set_trusted(bool is_trusted) {
  if (is_trusted_.exchange(is_trusted) == is_trusted) return;
  for (auto& shard : node_.shards) shard->post([&here = *shard] { here.archive().allow_deletions(); });
}

}  // namespace tributary::broker
