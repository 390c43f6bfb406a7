#include "tributary/txn/coordinator.h"

#include <unordered_map>

#include "transactional_id.h"

namespace tributary::txn {

// The ids in memory.
class Coordinator::Impl {
 public:
  Impl(const CoordinatorConfig& config, Environment& environment, CoordinatorProbe& probe)
      : shared_{config, environment, probe, [this](TransactionalId& id) { file(id); }} {}

  std::shared_ptr<TransactionalId> get(std::string_view name) {
    if (const auto found = places_.find(name); found != places_.end()) return *found->second.at;
    active_.push_front(std::make_shared<TransactionalId>(name, shared_));
    places_.emplace(active_.front()->name(), Place{&active_, active_.begin()});
    return active_.front();
  }

  bool admits(std::string_view name) {
    if (active_.size() < shared_.config.max_active_ids || places_.contains(name)) return true;
    shared_.probe.refused_ids.add_unshared();
    return false;
  }

 private:
  using Ids = std::list<std::shared_ptr<TransactionalId>>;
  struct Place {
    Ids* list;
    Ids::iterator at;
  };

  // The id itself is never evicted: it may be in the middle of something.
  void file(TransactionalId& id) {
    Place& place = places_.at(id.name());
    Ids& list = id.is_idle() ? idle_ : active_;
    list.splice(list.begin(), *std::exchange(place.list, &list), place.at);
    while (idle_.size() > std::max<size_t>(shared_.config.max_idle_ids, 1)) {
      places_.erase(idle_.back()->name());
      idle_.pop_back();
    }
  }

  TransactionalId::Shared shared_;
  Ids active_, idle_;  // the last used one is in front
  std::unordered_map<std::string_view, Place> places_;
};

Coordinator::Coordinator(const CoordinatorConfig& config, Environment& environment, CoordinatorProbe& probe)
    : impl_(std::make_unique<Impl>(config, environment, probe)) {}
Coordinator::~Coordinator() = default;

void Coordinator::start(const std::vector<std::string>& unfinished_ids) {
  for (const std::string& id : unfinished_ids) impl_->get(id)->advance();
}

void Coordinator::handle(std::string_view id, Command command, Reply reply) {
  if (id.empty() || id.size() > INT16_MAX) return reply({wire::ErrorCode::kInvalidRequest});
  if (!impl_->admits(id)) return reply({wire::ErrorCode::kCoordinatorLoadInProgress});
  impl_->get(id)->handle(std::move(command), std::move(reply));
}

}  // namespace tributary::txn
