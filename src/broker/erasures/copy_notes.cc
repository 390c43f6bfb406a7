#include "erasures/copy_notes.h"

#include <spdlog/spdlog.h>

#include "archive/hold_watch.h"
#include "erasures/erasure_peers.h"
#include "tributary/link/plan.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::milliseconds kNotingDelay{500}, kNotingRetry{2'000}, kArchiveRetry{10'000};
constexpr int64_t kFailuresUntilWarning = 15;

const control::ConfigMap* cluster_settings(const control::Image& image) {
  return image.find_config(control::ResourceType::kBroker, "");
}

NodeId noting_broker(const control::Image& image) { return link::coordinator_of("@erasures", image); }

}  // namespace

void CopyNotes::on_image(const control::ImagePtr& before, const control::Image& now) {
  if (!before) return;
  bool has_changed = noting_broker(*before) != noting_broker(now);
  control::Image::for_each_config_change(*before, now, [&](const auto&) { has_changed = true; });
  control::Image::for_each_topic_change(*before, now,
                                        [&](const auto& was, const auto&) { has_changed |= !was; });
  DeletedLinks deleted{before, {}};
  control::ConfigMap::for_each_change(
      cluster_settings(*before), cluster_settings(now),
      [&](const std::string& key, const std::string* was, const std::string*) {
        if (was == nullptr || !key.starts_with(link::kLinkConfigPrefix)) return;
        if (auto link = link::parse_link(key.substr(link::kLinkConfigPrefix.size()), *was))
          deleted.links.push_back(std::move(*link));
      });
  if (!deleted.links.empty() && now.brokers().contains(service_.node.node_id)) {
    const Lock lock(mutex_);
    deleted_.push_back(std::move(deleted));
  }
  if (has_changed) job_.run_after(kNotingDelay);
}

Status CopyNotes::catch_up() {
  const Lock alone(catching_up_);
  for (const auto& [image, links] : take_deleted()) {
    erasure::ClusterTopics cluster{.image = *image, .cluster_id = service_.node.cluster_id, .links = links};
    image->for_each_topic([&](const control::TopicPtr& topic) { cluster.names.insert(topic->name); });
    // A malformed note stays so in this image. Erasures report it.
    if (auto copies = erasure::read_copies(cluster))
      for (erasure::Copy& copy : *copies | std::views::values) erasure::join(unnoted_, std::move(copy));
  }
  TRIBUTARY_TRY(store(unnoted_, ""));
  unnoted_.clear();
  return {};
}

std::vector<CopyNotes::DeletedLinks> CopyNotes::take_deleted() {
  const Lock lock(mutex_);
  return std::exchange(deleted_, {});
}

// Brokers can differ in their archives, so each notes its own.
Status CopyNotes::note_present() {
  const control::ImagePtr image = service_.image();
  const ArchiveService& archive = service_.archive;
  if (archive.store && archive.hold_watch->may_write()) TRIBUTARY_TRY(store({}, archive.store->name()));
  if (archive.store && !archive.hold_watch->may_write()) job_.run_after(kArchiveRetry);
  if (noting_broker(*image) != service_.node.node_id) return {};
  TRIBUTARY_ASSIGN(const auto cluster, describe_topics(service_, *image, false));
  const auto copies = erasure::read_copies(cluster);
  return copies ? store(*copies, "") : Status();
}

Status CopyNotes::store(const std::map<std::string, erasure::Copy>& copies, const std::string& archive) {
  constexpr size_t kMostAtOnce = 200;
  const control::ImagePtr image = service_.image();
  const erasure::Settings missing = erasure::missing_notes(copies, archive, cluster_settings(*image));
  for (const auto some : missing | std::views::chunk(kMostAtOnce))
    TRIBUTARY_TRY(service_.peers->store(*image, {some.begin(), some.end()}));
  return {};
}

// Another broker may have stored the same just now.
void CopyNotes::run() {
  const Status noted = catch_up().and_then([this] { return note_present(); });
  failures_ = noted ? 0 : failures_ + 1;
  if (noted) return;
  spdlog::log(failures_ == kFailuresUntilWarning ? spdlog::level::warn : spdlog::level::debug,
              "cannot note for erasures which topics have copies, will retry: {}", noted.error().message);
  job_.run_after(kNotingRetry);
}

}  // namespace tributary::broker
