#include "archive/departed_topics.h"

#include "archive/archive_retention.h"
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
  const Status marked = handled_ ? mark_newly_deleted(*image) : mark_all_deleted();
  if (marked) handled_ = image;
  report(mark_problem_, "mark deleted topics", marked);
  report(purge_problem_, "apply remote.log.delete.on.disable", purge_untiered(*image));
}

// ---- deleted topics

// Leaves out the names that a topic has now. The archive itself shows that their earlier topics were
// replaced.
Status DepartedTopics::mark_all_deleted() {
  archive::ObjectStore& store = *service_.store;
  TRIBUTARY_ASSIGN(const auto names, archive::list_names(store, node_.cluster_id + "/"));
  const control::ImagePtr image = current_image();  // newer than the listing
  for (const std::string& name : names) {
    if (image->find_topic(name)) continue;
    TRIBUTARY_ASSIGN(const auto ids,
                     archive::list_names(store, fmt::format("{}/{}/", node_.cluster_id, name)));
    for (const std::string& text : ids)
      if (const auto id = Uuid::parse(text)) TRIBUTARY_TRY(mark_deleted({name, *id}));
  }
  return {};
}

Status DepartedTopics::mark_newly_deleted(const control::Image& image) {
  std::vector<Topic> deleted;
  handled_->for_each_topic([&](const control::TopicPtr& topic) {
    if (!image.find_topic(topic->id)) deleted.emplace_back(topic->name, topic->id);
  });
  for (const Topic& topic : deleted) TRIBUTARY_TRY(mark_deleted(topic));
  return {};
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
  const bool is_backup = found.has_manifest && !is_set(&found.manifest.configs, "remote.storage.enable");
  if (is_backup || found.manifest.partitions == 0) return true;
  const std::string path = fmt::format("{}/{}/{}/", node_.cluster_id, name, id.to_string());
  spdlog::info("{}: deleting {} in {}, because of remote.log.delete.on.disable", name, path, store.name());
  TRIBUTARY_TRY(archive::remove_topic(store, path, [&] { return is_to_be_purged(topic); }));
  job_.run_after(kDepartureRetry);
  return false;
}

}  // namespace tributary::broker
