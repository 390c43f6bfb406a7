// Completes the hourly files and the marks of deleted topics (archive/hour_marks.h), on the archive's pool.
// The last leaders of a topic do that. Because they can fail, DepartedTopics has it done too.
#pragma once
#include <map>

#include "archive/hourly_survey.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class DeletedHourlyTopics {
 public:
  explicit DeletedHourlyTopics(ArchiveService& service);
  void stop();  // to be called while the shards and the control thread still run

  // These may be called by any thread.
  void add(const archive::HourlyTopic& topic);
  bool has(const Uuid& id);

 private:
  struct Topic {
    Topic(ArchiveService& service, archive::HourlyTopic archived);

    const archive::HourlyTopic address;
    archive::DeletedHourlyTopic rest;
    ArchiveProblem problem;
  };

  void run();
  // Returns whether nothing is left to do.
  bool advance(Topic& topic);

  ArchiveService& service_;
  Node& node_ = service_.node;
  HourlySurvey survey_;
  JobPool::Job job_;
  Mutex mutex_;
  std::map<Uuid, Topic> topics_ GUARDED_BY(mutex_);  // only the job uses a topic, or removes it
};

}  // namespace tributary::broker
