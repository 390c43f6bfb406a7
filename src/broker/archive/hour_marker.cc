#include "archive/hour_marker.h"

#include <fmt/format.h>

#include "archive/hold_watch.h"
#include "archive/hourly_writer.h"
#include "shard/ask_shard.h"
#include "tributary/base/assert.h"

namespace tributary::broker {

namespace {

constexpr size_t kMarkerThreads = 4;
constexpr std::chrono::seconds kSurveyAfterFault{30};  // health fails until a round succeeds
constexpr TimestampMs kLeaderChangeMs =
    5'000;  // for so long, a leader may be missing without being a problem

struct FirstPartition {
  control::TopicPtr topic;
  bool is_restoring = false;
};

// Adds the topics with hourly files whose first partitions are led on this shard.
void add_first_partitions(Shard& shard, std::map<Uuid, FirstPartition>& found) {
  for (const ArchiveLag& lag : shard.archive().lags()) {
    if (lag.partition != 0 || !lag.is_hourly) continue;
    if (const auto topic = shard.image()->find_topic(lag.topic_id))
      found[topic->id] = {topic, is_being_restored(shard, *topic)};
  }
}

}  // namespace

HourMarker::Topic::Topic(ArchiveService& service, archive::HourlyTopic archived, TimestampMs now)
    : address(std::move(archived)),
      marks(service.hourly_writer->target(), address, now),
      problem(service.problems, ArchiveTrouble::kHourlyFiles),
      source_problem(service.problems, ArchiveTrouble::kHourlySource),
      surveyed(now),
      fed(now) {}

HourMarker::HourMarker(ArchiveService& service)
    : service_(service),
      survey_(service),
      deleted_(service),
      survey_job_(service.pool, [this] { survey(); }),
      task_job_(service.pool, [this] { run_task(); }, kMarkerThreads) {}

void HourMarker::start() { survey_job_.run_now(); }

void HourMarker::stop() {
  survey_.stop();
  deleted_.stop();
}

// The leaders are asked in each round, because only their answers show that old hours have got files.
void HourMarker::survey() {
  survey_job_.run_after(std::chrono::milliseconds(archive::allowance_of(service_.hourly_writer->target())));
  if (!service_.hold_watch->allow_writes()) return;
  control::ImagePtr image;
  const std::vector<control::TopicPtr> led = follow_topics(image);
  const TimestampMs now = node_.clock.wall_ms();
  auto answers = survey_.ask(*image, led);
  const Lock lock(mutex_);
  for (size_t i = 0; i < led.size(); ++i) {
    tasks_.push_back({topics_.at(led[i]->id), std::move(answers[i]), now});
    tasks_.back().topic->has_task = true;
  }
  if (!tasks_.empty()) task_job_.run_now();
}

void HourMarker::run_task() {
  Lock lock(mutex_);
  if (tasks_.empty()) return;
  Task task = std::move(tasks_.front());
  tasks_.pop_front();
  if (!tasks_.empty()) task_job_.run_now();
  lock.unlock();
  TRIBUTARY_ASSERT(task.topic->has_task, "the survey may use the topic at the same time");
  if (mark(*task.topic, task.progress, task.now)) {
    task.topic->has_task = false;
    return;
  }
  lock.lock();
  tasks_.push_back(std::move(task));
  task_job_.run_now();
}

std::vector<control::TopicPtr> HourMarker::follow_topics(control::ImagePtr& image) {
  std::map<Uuid, FirstPartition> found;
  for (auto& shard : node_.shards) {
    image = ask_shard(*shard, [&](Shard& here) {
      add_first_partitions(here, found);
      return here.image();
    });
  }
  std::erase_if(topics_, [&](const auto& known) {
    if (found.contains(known.first)) return false;
    if (!image->find_topic(known.first)) deleted_.add(known.second->address);
    return true;
  });
  const TimestampMs now = node_.clock.wall_ms();
  std::vector<control::TopicPtr> led;
  for (const auto& [id, first] : found) {
    std::shared_ptr<Topic>& known = topics_[id];
    if (!known)
      known = std::make_shared<Topic>(service_, archive::HourlyTopic{node_.cluster_id, first.topic->name, id},
                                      now);
    Topic& topic = *known;
    if (topic.has_task) continue;
    if (std::exchange(topic.is_restoring, first.is_restoring)) {
      topic.marks.note_restoring(now);
      topic.surveyed = now;
    }
    if (!first.is_restoring) led.push_back(first.topic);
  }
  return led;
}

// One round without an answer is no problem either.
TimestampMs HourMarker::patience_ms() const {
  return kLeaderChangeMs + 3 * archive::allowance_of(service_.hourly_writer->target()) / 2;
}

void HourMarker::watch_sources(Topic& topic, const archive::HourlyProgress& progress, TimestampMs now) {
  const TimestampMs usual_lag = std::max(service_.hourly_writer->target().grace_ms, patience_ms());
  if (!topic.marks.is_waiting(now) || progress.copied >= now - usual_lag) topic.fed = now;
  if (now <= topic.fed + patience_ms()) return topic.source_problem.clear();
  topic.source_problem.raise(
      fmt::format("the hourly files of {} get no _SUCCESS marker while they wait for {}. If that source is "
                  "permanently lost, run 'tributary link waive' for its link",
                  topic.address.name, progress.waits_for));
}

bool HourMarker::mark(Topic& topic, const Result<archive::HourlyProgress>& progress, TimestampMs now) {
  if (progress) topic.surveyed = now;
  const auto done = progress.and_then([&](const auto& known) { return topic.marks.advance(known, now); });
  if (progress) watch_sources(topic, *progress, now);
  if (!done && (progress || (topic.marks.is_waiting(now) && now > topic.surveyed + patience_ms()))) {
    topic.problem.raise(
        fmt::format("cannot write _SUCCESS for the hourly files of {}, will keep retrying: {}",
                    topic.address.name, done.error().message));
    survey_job_.run_after(kSurveyAfterFault);
  } else {
    topic.problem.clear();
  }
  return done.value_or(true);
}

}  // namespace tributary::broker
