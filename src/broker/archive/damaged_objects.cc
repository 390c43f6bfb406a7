#include "archive/damaged_objects.h"

#include "tributary/archive/verification.h"

namespace tributary::broker {

DamagedObjects::DamagedObjects(ArchiveService& service)
    : service_(service), job_(service.pool, [this] { run(); }) {}

void DamagedObjects::add(const archive::PartitionAddress& address, const archive::SegmentObject& object,
                         const std::string& fault) {
  constexpr size_t kMostKept = 10;
  const std::string key = address.prefix() + object.name();
  const Lock lock(mutex_);
  if (damaged_.size() == kMostKept || damaged_.contains(key)) return;
  auto problem = std::make_shared<ArchiveProblem>(service_.problems, ArchiveTrouble::kDamage);
  problem->raise(fmt::format("in {}, {}", service_.store->name(), fault));
  damaged_.emplace(key, Damaged{address, object, std::move(problem)});
  job_.run_after(service_.interval);
}

void DamagedObjects::run() {
  Lock lock(mutex_);
  for (auto unread = damaged_; !unread.empty();) {
    auto next = unread.extract(unread.begin());
    Damaged& one = next.mapped();
    lock.unlock();
    // The object may have been put back together with its index.
    const std::string index = one.address.prefix() + one.object.txn_index_name();
    one.object.has_txn_index = service_.store->get(index, 0, 1).has_value();
    const Status checked = archive::check_records(*service_.store, one.address, one.object);
    const bool is_gone = !checked && checked.error().code == Errc::kNotFound;
    if (is_gone) service_.problems.suspect_gap(one.address);
    lock.lock();
    if (checked || is_gone) damaged_.erase(next.key());
  }
  if (!damaged_.empty()) job_.run_after(service_.interval);
}

}  // namespace tributary::broker
