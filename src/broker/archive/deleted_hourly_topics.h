// Completes the hourly files and the marks of deleted topics (archive/hour_marks.h), on the archive's pool.
// The last leaders of a topic do that. Because they can fail, each broker also looks in the store for deleted
// topics when it starts.
#pragma once
#include <map>
#include <vector>

#include "archive/hourly_survey.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class DeletedHourlyTopics {
 public:
  explicit DeletedHourlyTopics(ArchiveService& service);
  void start() { run_later(); }  // to be called when the shards run
  void stop();                   // to be called while they and the control thread still run

  void add(const archive::HourlyTopic& topic);  // any thread

 private:
  struct Topic {
    Topic(ArchiveService& service, archive::HourlyTopic archived);

    const archive::HourlyTopic address;
    archive::DeletedHourlyTopic rest;
    ArchiveProblem problem;
  };

  void run_later();
  void run();
  Status search();
  // Returns whether nothing is left to do.
  bool advance(Topic& topic);

  ArchiveService& service_;
  Node& node_ = service_.node;
  HourlySurvey survey_;
  JobPool::Job job_;
  Mutex mutex_;
  std::vector<archive::HourlyTopic> added_ GUARDED_BY(mutex_);

  // Only the job uses these.
  std::map<Uuid, Topic> topics_;
  std::string searched_patterns_;  // tributary.archive.hourly.topics at the last search
  ArchiveProblem search_problem_;
};

}  // namespace tributary::broker
