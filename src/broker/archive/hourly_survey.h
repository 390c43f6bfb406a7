// Asks the leaders of topics how far their hourly files are. They answer with the report of `tributary
// archive status`. One thread at a time, which waits for the answers.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "archive/archive_service.h"
#include "archive/broker_reports.h"
#include "archive/shard_archive.h"
#include "tributary/archive/hour_marks.h"
#include "tributary/reports/archive.h"

namespace tributary::broker {

using TopicLags = std::map<std::string, reports::ArchiveTopicLag>;

// Adds what a survey needs to the topics of this broker's report.
void add_hourly_progress(const ArchiveService& service, const std::vector<ArchiveLag>& lags,
                         TopicLags& topics);

// Returns whether records of the topic are still coming from the archive.
bool is_being_restored(Shard& shard, const control::TopicImage& topic);

class HourlySurvey {
 public:
  explicit HourlySurvey(ArchiveService& service) : brokers_(service.node, "hourly-files") {}
  // Ends a survey that waits. Any thread, while the control thread still runs.
  void stop() { brokers_.stop(); }

  // Returns the progress of each topic. An error says which partition or broker is missing.
  std::vector<Result<archive::HourlyProgress>> ask(const control::Image& image,
                                                   const std::vector<control::TopicPtr>& topics);

 private:
  BrokerReports brokers_;
};

}  // namespace tributary::broker
