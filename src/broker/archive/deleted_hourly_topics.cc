#include "archive/deleted_hourly_topics.h"

#include <fmt/format.h>

#include "archive/hold_watch.h"
#include "archive/hourly_writer.h"
#include "shard/ask_shard.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/control/current_settings.h"

namespace tributary::broker {

constexpr std::chrono::seconds kRoundAfterFault{30};  // health fails until a round succeeds

DeletedHourlyTopics::Topic::Topic(ArchiveService& service, archive::HourlyTopic archived)
    : address(std::move(archived)),
      rest(service.hourly_writer->target(), address, service.node.clock.wall_ms()),
      problem(service.problems, ArchiveTrouble::kHourlyFiles) {}

DeletedHourlyTopics::DeletedHourlyTopics(ArchiveService& service)
    : service_(service),
      survey_(service),
      job_(service.pool, [this] { run(); }),
      search_problem_(service.problems, ArchiveTrouble::kHourlyFiles) {}

void DeletedHourlyTopics::run_later() {
  job_.run_after(std::chrono::milliseconds(archive::allowance_of(service_.hourly_writer->target())));
}

void DeletedHourlyTopics::stop() { survey_.stop(); }

void DeletedHourlyTopics::add(const archive::HourlyTopic& topic) {
  const Lock lock(mutex_);
  added_.push_back(topic);
  job_.run_now();
}

void DeletedHourlyTopics::run() {
  Lock lock(mutex_);
  for (const archive::HourlyTopic& topic : std::exchange(added_, {}))
    topics_.try_emplace(topic.id, service_, topic);
  lock.unlock();
  if (const Status searched = search(); searched) {
    search_problem_.clear();
  } else {
    search_problem_.raise("cannot look for deleted topics whose hourly files are incomplete: " +
                          searched.error().message);
    job_.run_after(kRoundAfterFault);
  }
  for (auto at = topics_.begin(); at != topics_.end();)
    at = advance(at->second) ? topics_.erase(at) : std::next(at);
  run_later();
}

// A broker that may not lead may not know all topics.
Status DeletedHourlyTopics::search() {
  if (!service_.cluster.may_lead(node_.clock.monotonic_ns()) || !service_.hold_watch->may_write()) return {};
  Shard& shard = *node_.shards[0];
  const std::string patterns = ask_shard(shard, [&](Shard& here) {
    return control::broker_text(*here.image(), here.values(), node_.node_id,
                                "tributary.archive.hourly.topics");
  });
  if (patterns.empty()) searched_patterns_.clear();
  if (patterns == searched_patterns_) return {};
  archive::ObjectStore& store = *service_.store;
  TRIBUTARY_ASSIGN(const auto names, archive::list_names(store, node_.cluster_id + "/"));
  for (const std::string& name : names) {
    if (!ask_shard(shard, [&](Shard& here) { return here.archive().is_hourly(name); })) continue;
    TRIBUTARY_ASSIGN(const auto namesakes, archive::list_namesakes(store, node_.cluster_id, name));
    const control::ImagePtr image = ask_shard(shard, [](Shard& here) { return here.image(); });
    for (const archive::HourlyTopic& topic : namesakes) {
      if (image->find_topic(topic.id)) continue;
      TRIBUTARY_ASSIGN(const archive::HourlyTopicFolder folder, archive::read_folder(store, topic));
      if (folder.is_hourly() && !folder.is_closed) topics_.try_emplace(topic.id, service_, topic);
    }
  }
  searched_patterns_ = patterns;
  return {};
}

bool DeletedHourlyTopics::advance(Topic& topic) {
  control::TopicPtr successor;
  bool is_wanted = false, is_restoring = false;
  const control::ImagePtr image = ask_shard(*node_.shards[0], [&](Shard& shard) {
    is_wanted = shard.archive().is_hourly(topic.address.name) && !shard.image()->find_topic(topic.address.id);
    successor = shard.image()->find_topic(topic.address.name);
    is_restoring = successor && is_being_restored(shard, *successor);
    return shard.image();
  });
  if (!is_wanted) return true;
  const TimestampMs now = node_.clock.wall_ms();
  // The successor's own marker reports a leader that does not answer.
  const archive::HourlyProgress unknown{0, 0, 0};
  archive::HourlyProgress progress;
  if (successor) progress = is_restoring ? unknown : survey_.ask(*image, {successor})[0].value_or(unknown);
  const Result<bool> done = topic.rest.advance(progress, now);
  if (done) {
    topic.problem.clear();
  } else {
    topic.problem.raise(
        fmt::format("cannot complete the hourly files of the deleted topic {}, will keep retrying: {}",
                    topic.address.name, done.error().message));
    job_.run_after(kRoundAfterFault);
  }
  return done.value_or(false);
}

}  // namespace tributary::broker
