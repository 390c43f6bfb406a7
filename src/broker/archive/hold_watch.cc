#include "archive/hold_watch.h"

#include "archive/archive_state.h"
#include "archive/archiver.h"
#include "archive/departed_topics.h"
#include "cluster/remote_controller.h"
#include "links/links.h"
#include "shard/ask_shard.h"
#include "shard/shard.h"
#include "tributary/archive/incarnation.h"
#include "tributary/archive/lost_cluster.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::milliseconds kHoldRetry{2'000};
constexpr std::string_view kWayOut = "'tributary archive resume' continues without those records";
constexpr const char* kClusterReplaced = "cluster_replaced";

}  // namespace

HoldWatch::HoldWatch(ArchiveService& service)
    : service_(service),
      problem_(service.problems, ArchiveTrouble::kHold),
      job_(service.pool, [this] { run(); }) {
  const Lock lock(mutex_);
  service.links.hold.set(state());
}

void HoldWatch::follow(const control::Image& image) {
  InMetadata now;
  if (const control::ConfigMap* defaults = image.find_config(control::ResourceType::kBroker, "")) {
    const auto value_of = [&](std::string_view key) {
      const auto found = defaults->find(key);
      return found == defaults->end() ? "" : found->second;
    };
    now = {defaults->contains(link::kNoHoldKey), defaults->contains(link::kOrderedHoldKey),
           value_of(link::kIncarnationKey), value_of(link::kCheckedArchivesKey)};
  }
  const Lock lock(mutex_);
  // Two commands can end a hold at once, and the lower name can come last. The store may have the higher one
  // by then, so that one stays.
  now.is_lowered = now.incarnation < metadata_.incarnation;
  if (now.is_lowered) now.incarnation = metadata_.incarnation;
  if (std::exchange(metadata_, now) == now && stored_) return;
  announce();
  job_.run_now();
}

Status HoldWatch::allow_writes() {
  if (may_write_) return {};
  const Lock asking(asking_);
  Lock lock(mutex_);
  const bool is_held = stored_ && state().kind != link::HoldKind::kNone;
  lock.unlock();
  if (!is_held && !may_write_) TRIBUTARY_TRY(ask_store());
  return may_write_ ? Status{} : fail(Errc::kBusy, "the cluster is awaiting recovery");
}

// A lost topic counts until the metadata has the note, which any other broker writes that knows better. So it
// does no harm if this broker's image is old.
Status HoldWatch::ask_store() {
  Lock lock(mutex_);
  const InMetadata own = metadata_;
  const bool is_first = !stored_;
  InStore found = stored_.value_or(InStore{});
  lock.unlock();
  archive::ObjectStore& store = *service_.store;
  const auto list = [&store](const archive::ListRequest& request) { return store.list(request); };
  TRIBUTARY_ASSIGN(found.highest_incarnation, archive::highest_incarnation(node_.cluster_id, list));
  found.archive = link::checked_archive(store.name());
  const auto has_topic = [this](const Uuid& id) {
    return ask_shard(*node_.shards[0],
                     [&](Shard& shard) { return shard.image()->find_topic(id) != nullptr; });
  };
  if (own.has_ended_for(found.archive)) {
    found.lost_topic.clear();
  } else if (is_first || own.has_ended) {
    TRIBUTARY_ASSIGN(found.lost_topic, archive::find_lost_topic(store, node_.cluster_id, has_topic));
  }
  if (own.incarnation > found.highest_incarnation && found.lost_topic.empty()) {
    TRIBUTARY_TRY(archive::claim_incarnation(store, node_.cluster_id, own.incarnation));
    found.highest_incarnation = own.incarnation;
  }
  lock.lock();
  stored_ = std::move(found);
  announce();
  return {};
}

bool HoldWatch::is_of_lost_cluster() const {
  return stored_ && !stored_->lost_topic.empty() && !metadata_.has_ended_for(stored_->archive);
}

link::HoldState HoldWatch::state() const {
  using enum link::HoldKind;
  if (is_of_lost_cluster())
    return {kStartedEmpty,
            fmt::format("this cluster has started empty, but the archive has topics of a lost cluster with "
                        "the same ID, such as {}. Links, uploads and hourly files are suspended: 'tributary "
                        "platform recover' or 'tributary restore --all' restores the records, and {}",
                        stored_->lost_topic, kWayOut)};
  if (stored_ && stored_->highest_incarnation > metadata_.incarnation)
    return {kReplaced,
            "another cluster with this id has replaced this one, as the archive shows. Writes, links, "
            "uploads and "
            "hourly files have stopped. Move the clients, save any records that exist "
            "only here, and stop the brokers. To make this the active cluster again, run 'tributary archive "
            "resume'"};
  if (metadata_.is_ordered)
    return {kRecovering,
            "a recovery is in progress in this cluster. Links, uploads and hourly files are suspended until "
            "'tributary platform recover' has finished; run it again if it was interrupted, or abandon the "
            "recovery with 'tributary archive resume'"};
  if (stored_ || metadata_.has_ended) return {};
  return {kUndecided, fmt::format("waiting for {} to report whether it has records of a lost cluster with "
                                  "this ID; 'tributary archive status' shows why, and {}",
                                  service_.store->name(), kWayOut)};
}

void HoldWatch::announce() {
  const link::HoldState hold = state();
  const bool is_replaced = metadata_.has_ended && hold.kind == link::HoldKind::kReplaced;
  if (is_replaced_.exchange(is_replaced) != is_replaced)
    net::post(node_.control,
              [&service = service_, is_replaced] { service.links.agents->set_replaced(is_replaced); });
  may_write_ =
      hold.kind == link::HoldKind::kNone && stored_ && stored_->highest_incarnation == metadata_.incarnation;
  if (!service_.links.hold.set(hold)) return;
  net::post(node_.control, [&service = service_] { service.links.agents->plan_again(); });
  job_.run_now();
}

// If the store fails, its own check reports that. The pause leaves time for the request, so that a replaced
// cluster is held within one interval.
void HoldWatch::run() {
  Lock asking(asking_);
  const Status asked = ask_store();
  asking.unlock();
  report();
  const auto pause = service_.interval.load() * 9 / 10;
  job_.run_after(asked ? pause : std::min(pause, kHoldRetry));
}

void HoldWatch::report() {
  Lock lock(mutex_);
  const auto [kind, why] = state();
  const InMetadata own = metadata_;
  const std::string archive = stored_ ? stored_->archive : "";
  lock.unlock();
  if (own.is_lowered) write_metadata({{link::kIncarnationKey, own.incarnation}});
  is_replaced_ ? node_.problems.raise({kClusterReplaced, "", why}) : node_.problems.clear(kClusterReplaced);
  if (kind != link::HoldKind::kNone && kind != link::HoldKind::kUndecided) return problem_.raise(why);
  if (!may_write_) return;
  if (problem_.is_raised()) {
    spdlog::info("the cluster is no longer awaiting recovery: links, uploads and hourly files resume");
    problem_.clear();
    service_.archiver->note_recovery();
    service_.state->note_urgent_change();
    service_.departed_topics->note_change();
  }
  if (own.archives.empty() || !own.has_ended_for(archive))
    write_metadata({{link::kNoHoldKey, "true"},
                    {link::kCheckedArchivesKey, link::join_archives(own.archives, archive)}});
}

void HoldWatch::write_metadata(Settings settings) {
  net::post(node_.control,
            [&service = service_, kept = std::make_shared<const Settings>(std::move(settings))] {
              wire::IncrementalAlterConfigsRequest request;
              request.resources.push_back({static_cast<int8_t>(control::ResourceType::kBroker), "", {}, {}});
              for (const auto& [key, value] : *kept)
                request.resources.back().configs.push_back({key, 0, value, {}});
              service.cluster.remote_controller->alter_configs(
                  std::move(request), [kept](const wire::IncrementalAlterConfigsResponse*) {});
            });
  job_.run_after(5 * kHoldRetry);
}

}  // namespace tributary::broker
