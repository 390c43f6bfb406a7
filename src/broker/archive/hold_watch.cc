#include "archive/hold_watch.h"

#include "archive/archive_state.h"
#include "archive/archiver.h"
#include "archive/departed_topics.h"
#include "cluster/remote_controller.h"
#include "links/links.h"
#include "shard/ask_shard.h"
#include "shard/shard.h"
#include "tributary/archive/lost_cluster.h"
#include "tributary/link/hold.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::milliseconds kHoldRetry{2'000};
constexpr std::string_view kWayOut = "'tributary archive resume' starts anew without them";

}  // namespace

HoldWatch::HoldWatch(ArchiveService& service)
    : service_(service),
      problem_(service.problems, ArchiveTrouble::kHold),
      job_(service.pool, [this] { run(); }) {
  service.links.hold.set(fmt::format(
      "{}{} to tell whether it has records of a lost cluster with this id; 'tributary archive status' "
      "shows why, and {}",
      link::kUndecided, service.store->name(), kWayOut));
}

void HoldWatch::follow(const control::Image& image) {
  if (is_noted_) return;
  const control::ConfigMap* defaults = image.find_config(control::ResourceType::kBroker, "");
  is_noted_ = defaults != nullptr && defaults->contains(std::string(link::kNoHoldKey));
  if (is_noted_) announce({});
  if (!has_ended_ || is_noted_) job_.run_now();
}

Status HoldWatch::allow_writes() {
  if (!has_ended_) TRIBUTARY_TRY(ask_store());
  return has_ended_ ? Status{} : fail(Errc::kBusy, "the cluster is held");
}

// A hold that this broker has found ends only by the note in the metadata, which any other broker writes that
// knows better. So it does no harm if this broker's image is old.
Status HoldWatch::ask_store() {
  const Lock lock(asking_);
  if (has_ended_ || !lost_topic_.empty()) return {};
  const auto has_topic = [this](const Uuid& id) {
    return ask_shard(*node_.shards[0],
                     [&](Shard& shard) { return shard.image()->find_topic(id) != nullptr; });
  };
  TRIBUTARY_ASSIGN(lost_topic_, archive::find_lost_topic(*service_.store, node_.cluster_id, has_topic));
  if (lost_topic_.empty()) {
    announce({});
  } else {
    announce(
        fmt::format("this cluster has started empty, but the archive has topics of a lost cluster with its "
                    "id, such as {}. "
                    "Links, uploads and hourly files wait: 'tributary platform recover' or 'tributary "
                    "restore --all' brings "
                    "the records back, and {}",
                    lost_topic_, kWayOut));
  }
  job_.run_now();
  return {};
}

void HoldWatch::announce(const std::string& reason) {
  const Lock lock(announcing_);
  if (has_ended_ || !service_.links.hold.set(reason)) return;
  has_ended_ = reason.empty();
  net::post(node_.control, [&service = service_] { service.links.agents->plan_again(); });
}

void HoldWatch::run() {
  const Status asked = ask_store();
  if (!asked) return job_.run_after(kHoldRetry);  // the check of the store reports it
  if (!has_ended_) return problem_.raise(service_.links.hold.reason());
  if (problem_.is_raised()) {
    spdlog::info("the hold has ended: links, uploads and hourly files go on");
    problem_.clear();
    service_.archiver->note_recovery();
    service_.state->note_urgent_change();
    service_.departed_topics->note_change();
  }
  if (!is_noted_) note_end();
}

void HoldWatch::note_end() {
  net::post(node_.control, [&service = service_] {
    wire::IncrementalAlterConfigsRequest request;
    request.resources.push_back({static_cast<int8_t>(control::ResourceType::kBroker), "", {}, {}});
    request.resources.back().configs.push_back({link::kNoHoldKey, 0, "true", {}});
    service.cluster.remote_controller->alter_configs(std::move(request),
                                                     [](const wire::IncrementalAlterConfigsResponse*) {});
  });
  job_.run_after(5 * kHoldRetry);
}

}  // namespace tributary::broker
