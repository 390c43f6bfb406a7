#include "archive/deleted_hourly_topics.h"

#include <fmt/format.h>

#include "archive/hourly_writer.h"
#include "shard/ask_shard.h"

namespace tributary::broker {

constexpr std::chrono::seconds kRoundAfterFault{30};  // health fails until a round succeeds

DeletedHourlyTopics::Topic::Topic(ArchiveService& service, archive::HourlyTopic archived)
    : address(std::move(archived)),
      rest(service.hourly_writer->target(), address, service.node.clock.wall_ms()),
      problem(service.problems, ArchiveTrouble::kHourlyFiles) {}

DeletedHourlyTopics::DeletedHourlyTopics(ArchiveService& service)
    : service_(service), survey_(service), job_(service.pool, [this] { run(); }) {}

void DeletedHourlyTopics::stop() { survey_.stop(); }

void DeletedHourlyTopics::add(const archive::HourlyTopic& topic) {
  const Lock lock(mutex_);
  topics_.try_emplace(topic.id, service_, topic);
  job_.run_now();
}

bool DeletedHourlyTopics::has(const Uuid& id) {
  const Lock lock(mutex_);
  return topics_.contains(id);
}

void DeletedHourlyTopics::run() {
  Lock lock(mutex_);
  for (auto at = topics_.begin(); at != topics_.end();) {
    lock.unlock();
    const bool is_done = advance(at->second);
    lock.lock();
    at = is_done ? topics_.erase(at) : std::next(at);
  }
  if (!topics_.empty())
    job_.run_after(std::chrono::milliseconds(archive::allowance_of(service_.hourly_writer->target())));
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
