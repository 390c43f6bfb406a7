// Has the complete hours of topics marked with _SUCCESS (archive/hour_marks.h), on the archive's pool. The
// leader of a topic's first partition does that, and asks the other leaders how far their files are.
#pragma once
#include <deque>
#include <map>

#include "archive/deleted_hourly_topics.h"
#include "archive/hourly_survey.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class HourMarker {
 public:
  explicit HourMarker(ArchiveService& service);
  void start();  // to be called when the shards run
  void stop();   // to be called while they and the control thread still run

  // These may be called by any thread.
  void wake() { survey_job_.run_now(); }  // this broker leads another first partition
  void note_deleted(const archive::HourlyTopic& topic) { deleted_.add(topic); }
  bool is_completing(const Uuid& deleted) { return deleted_.has(deleted); }

 private:
  struct Topic {
    Topic(ArchiveService& service, archive::HourlyTopic archived, TimestampMs now);

    const archive::HourlyTopic address;
    std::atomic<bool> has_task = false;  // then only the task's thread uses the members below
    archive::HourMarks marks;
    ArchiveProblem problem, source_problem;
    bool is_restoring = false;
    TimestampMs surveyed;  // when all leaders have last answered
    TimestampMs fed;       // when no hour has last waited for a source
  };
  struct Task {
    std::shared_ptr<Topic> topic;
    Result<archive::HourlyProgress> progress;
    TimestampMs now = 0;  // when the survey began
  };

  void survey();
  // Returns the topics whose hours can be marked now, and the image that they are from.
  std::vector<control::TopicPtr> follow_topics(control::ImagePtr& image);
  void run_task();
  // Returns false if more hours can be marked at once.
  bool mark(Topic& topic, const Result<archive::HourlyProgress>& progress, TimestampMs now);
  void watch_sources(Topic& topic, const archive::HourlyProgress& progress, TimestampMs now);
  TimestampMs patience_ms() const;

  ArchiveService& service_;
  Node& node_ = service_.node;
  HourlySurvey survey_;
  DeletedHourlyTopics deleted_;
  JobPool::Job survey_job_;
  JobPool::Job task_job_;  // has several threads, so a topic that waits for the store delays no other
  std::map<Uuid, std::shared_ptr<Topic>> topics_;  // only the survey uses the map
  Mutex mutex_;
  std::deque<Task> tasks_ GUARDED_BY(mutex_);
};

}  // namespace tributary::broker
