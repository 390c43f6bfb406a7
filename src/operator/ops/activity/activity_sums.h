// Puts the reports of several brokers together. Pure.
#pragma once
#include "common/activity_reports.h"
#include "tributary/ops/activity.h"

namespace tributary::ops {

inline constexpr int64_t kSampleIntervalMs = 2000;

// `silent` are the brokers without a report. Brokers begin and end their samples at slightly different
// moments, so a few samples at either end are left out if they lack a broker that has told some.
ClusterActivity sum_samples(const ActivityReports<reports::Sample>& reports,
                            const std::vector<int32_t>& silent);

// Leaves out a topic unless each of its partitions has one leader among the reports.
std::map<std::string, TopicActivity> sum_topics(const ActivityReports<reports::TopicTally>& reports,
                                                TimestampMs now);

// `asked` has the list of groups for each question. If two brokers know a group, the newer history counts.
std::map<std::string, GroupActivity> choose_lags(const ActivityReports<reports::GroupLags>& reports,
                                                 const std::vector<std::vector<std::string>>& asked);

}  // namespace tributary::ops
