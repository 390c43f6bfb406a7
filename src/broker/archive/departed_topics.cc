#include "archive/departed_topics.h"

#include "archive/archive_retention.h"
#include "archive/hour_marker.h"
#include "archive/shard_archive.h"
#include "shard/ask_shard.h"
#include "tributary/archive/expiry.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/link/plan.h"

namespace tributary::broker {

namespace {

// Changes that follow each other closely share one run.
constexpr std::chrono::milliseconds kDepartureDelay{200}, kDepartureRetry{5'000};

bool is_set(const control::ConfigMap* configs, std::string_view name) {
  if (configs == nullptr) return false;
  const auto value = configs->find(name);
  return value != configs->end() && value->second == "true";
}

bool asks_for_purge(const control::ConfigMap* configs) {
  return is_set(configs, "remote.log.delete.on.disable") && !is_set(configs, "remote.storage.enable");
}

}  // namespace

DepartedTopics::DepartedTopics(ArchiveService& service)
    : service_(service),
      mark_problem_(service.problems, ArchiveTrouble::kSettings),
      purge_problem_(service.problems, ArchiveTrouble::kExpiry),
      job_(service.pool, [this] { run(); }) {}

void DepartedTopics::note_change() { job_.run_after(kDepartureDelay); }

control::ImagePtr DepartedTopics::current_image() const {
  return ask_shard(*node_.shards[0], [](Shard& shard) { return shard.image(); });
}

void DepartedTopics::run() {
  const control::ImagePtr image = current_image();
  if (!is_archive_keeper(service_, *image)) {
    handled_ = nullptr;
    to_check_.reset();
    with_open_files_.clear();
    purged_.clear();
    mark_problem_.clear();
    purge_problem_.clear();
    // The lease of a broker can begin without a change of the metadata.
    if (link::coordinator_of(link::kArchiveLink, *image) == node_.node_id) job_.run_after(kDepartureRetry);
    return;
  }
  const auto report = [this](ArchiveProblem& problem, std::string_view task, const Status& done) {
    if (done) return problem.clear();
    problem.raise(fmt::format("cannot {} in {}, trying again later: {}", task, service_.store->name(),
                              done.error().message));
    job_.run_after(kDepartureRetry);
  };
  report(mark_problem_, "mark deleted topics", check_topics());
  report(purge_problem_, "apply remote.log.delete.on.disable", purge_untiered(*image));
}

// ---- deleted topics

Status DepartedTopics::check_topics() {
  if (!to_check_) {
    TRIBUTARY_ASSIGN(to_check_, archive::read_topics_to_check(*service_.store, node_.cluster_id));
    to_check_->is_stored |= to_check_->names.empty();
  }
  auto& [names, is_stored] = *to_check_;
  const control::ImagePtr image = add_current_topics();  // newer than the list
  if (handled_) TRIBUTARY_TRY(mark_unlisted(*image));
  for (auto at = names.begin(); at != names.end();) {
    TRIBUTARY_ASSIGN(const bool is_settled, settle({at->second, at->first}, *image));
    at = is_settled ? names.erase(at) : std::next(at);
    is_stored &= !is_settled;
  }
  handled_ = image;
  if (!with_open_files_.empty()) job_.run_after(kDepartureRetry);
  if (is_stored) return {};
  TRIBUTARY_TRY(
      archive::write_topics_to_check(*service_.store, node_.cluster_id, names, node_.clock.wall_ms()));
  is_stored = true;
  return {};
}

control::ImagePtr DepartedTopics::add_current_topics() {
  return ask_shard(*node_.shards[0], [this](Shard& shard) {
    const auto add = [&](const control::TopicPtr& topic) {
      if (to_check_->names.contains(topic->id)) return;
      const control::ConfigMap* own = shard.image()->find_config(control::ResourceType::kTopic, topic->name);
      if (!shard.archive().is_backed_up(topic->name) && !is_set(own, "remote.storage.enable")) return;
      to_check_->names.emplace(topic->id, topic->name);
      to_check_->is_stored = false;
    };
    shard.image()->for_each_topic(add);
    return shard.image();
  });
}

// Another broker may have other settings, and may have archived such a topic.
Status DepartedTopics::mark_unlisted(const control::Image& image) {
  std::vector<Topic> deleted;
  handled_->for_each_topic([&](const control::TopicPtr& topic) {
    if (!image.find_topic(topic->id) && !to_check_->names.contains(topic->id))
      deleted.emplace_back(topic->name, topic->id);
  });
  for (const Topic& topic : deleted) TRIBUTARY_TRY(mark_deleted(topic));
  return {};
}

// Returns true if the topic is deleted, and nothing is left to do for it. One that a recovery has replaced
// gets no mark, because the archive may not have its successor yet.
Result<bool> DepartedTopics::settle(const Topic& topic, const control::Image& image) {
  const std::string& name = topic.first;
  const Uuid& id = topic.second;
  if (image.find_topic(id)) return false;
  const bool is_recent = handled_ && handled_->find_topic(id);
  const bool is_hourly =
      ask_shard(*node_.shards[0], [&](Shard& shard) { return shard.archive().is_hourly(name); });
  if (with_open_files_.contains(id)) {
    if (service_.hour_marker->is_completing(id) || !is_hourly) return false;
  } else if (is_recent || !image.find_topic(name)) {
    TRIBUTARY_TRY(mark_deleted(topic));
  }
  const archive::HourlyTopic hourly{node_.cluster_id, name, id};
  TRIBUTARY_ASSIGN(const archive::HourlyTopicFolder folder, archive::read_folder(*service_.store, hourly));
  const bool has_files = folder.is_hourly() || (is_recent && is_hourly);  // the last uploads may come later
  if (!has_files || folder.is_closed) {
    with_open_files_.erase(id);
    return true;
  }
  with_open_files_.insert(id);
  service_.hour_marker->note_deleted(hourly);
  return false;
}

Status DepartedTopics::mark_deleted(const Topic& topic) {
  archive::ObjectStore& store = *service_.store;
  const auto& [name, id] = topic;
  TRIBUTARY_ASSIGN(const auto found, archive::read_topic(store, node_.cluster_id, name, id));
  if (found.deleted > 0 || found.manifest.partitions == 0 || current_image()->find_topic(id)) return {};
  return archive::mark_deleted(store, node_.cluster_id, name, id, node_.clock.wall_ms());
}

// ---- topics that are no longer tiered

Status DepartedTopics::purge_untiered(const control::Image& image) {
  std::set<Uuid> purged;
  Status all;
  image.for_each_topic([&](const control::TopicPtr& topic) {
    if (!asks_for_purge(image.find_config(control::ResourceType::kTopic, topic->name))) return;
    const auto is_done = purged_.contains(topic->id) ? true : purge({topic->name, topic->id});
    if (!is_done) all = tl::unexpected<Error>(is_done.error());
    if (is_done && *is_done) purged.insert(topic->id);
  });
  purged_ = std::move(purged);
  return all;
}

bool DepartedTopics::is_to_be_purged(const Topic& topic) const {
  return ask_shard(*node_.shards[0], [&](Shard& shard) {
    return shard.image()->find_topic(topic.second) && !shard.archive().is_backed_up(topic.first) &&
           asks_for_purge(shard.image()->find_config(control::ResourceType::kTopic, topic.first));
  });
}

// Returns true if there was nothing to delete. Otherwise it looks again later, for uploads that were under
// way.
Result<bool> DepartedTopics::purge(const Topic& topic) {
  if (!is_to_be_purged(topic)) return true;
  archive::ObjectStore& store = *service_.store;
  const auto& [name, id] = topic;
  TRIBUTARY_ASSIGN(const auto found, archive::read_topic(store, node_.cluster_id, name, id));
  // If the last manifest is of a topic without tiering, the objects are a former backup.
  const auto tiering = found.manifest.configs.find("remote.storage.enable");
  const bool was_tiered = tiering != found.manifest.configs.end() && tiering->second == "true";
  const bool is_backup = found.has_manifest && !was_tiered;
  if (is_backup || found.manifest.partitions == 0) return true;
  const std::string path = fmt::format("{}/{}/{}/", node_.cluster_id, name, id.to_string());
  spdlog::info("{}: deleting {} in {}, because of remote.log.delete.on.disable", name, path, store.name());
  TRIBUTARY_TRY(archive::remove_topic(store, path, [&] { return is_to_be_purged(topic); }));
  job_.run_after(kDepartureRetry);
  return false;
}

}  // namespace tributary::broker
