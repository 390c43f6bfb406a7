// The numbers behind the console's charts: the traffic of the cluster and of topics, and the lag of groups
// over time. Brokers of Apache Kafka do not tell them, which is no error. A broker
// that does not answer is a failure in the report, and the numbers of the others still come.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tributary/ops/session.h"

namespace tributary::ops {

// Per second. Bytes out are those to consumers, not to followers.
struct Rates {
  double records_in = 0, bytes_in = 0, bytes_out = 0, requests = 0;
};

struct ActivitySample {
  TimestampMs time = 0;  // the end of the interval
  Rates rates;           // summed over the brokers
  // Of the slowest broker. Empty without produce requests.
  std::optional<double> produce_p50_ms, produce_p99_ms;
  std::vector<int32_t> missing_brokers;  // the sums lack them
};

// As of the broker's last sample.
struct BrokerActivity {
  int32_t id = -1;
  Rates rates;
  std::optional<double> produce_p99_ms;
  int64_t connections = 0;
  std::optional<int64_t> size_bytes;  // of all its replicas
};

struct ClusterActivity {
  int64_t interval_ms = 0;
  std::vector<ActivitySample> samples;  // the oldest first
  std::vector<BrokerActivity> brokers;
};

struct ActivityOptions {
  int32_t minutes = 15;
};

Result<ClusterActivity> cluster_activity(Session& session, const ActivityOptions& options);

struct TopicActivity {
  TimestampMs time = 0;
  int64_t size_bytes = 0;  // of the leaders' logs
  int64_t records = 0;     // offsets from the start to the end, over all partitions
  // Counters. They fall when a broker starts again or loses a replica.
  int64_t records_in_total = 0, bytes_in_total = 0, bytes_out_total = 0;
};

// No names: all topics. A topic is left out if one of its partitions has no leader that has told its numbers.
Result<std::map<std::string, TopicActivity>> read_topic_activity(Session& session,
                                                                 const std::vector<std::string>& topics);
// Returns the sizes of the leaders' logs, for the partitions in `topic` whose leader tells them.
Result<std::map<int32_t, int64_t>> read_partition_sizes(Session& session, const TopicInfo& topic);

struct LagPoint {
  TimestampMs time = 0;
  std::optional<int64_t> lag;  // in records; empty if it is not known for every partition
  std::optional<double> lag_seconds;
};

struct GroupActivity {
  LagPoint last;
  std::vector<LagPoint> history;               // the oldest first; it ends with `last`
  std::optional<int64_t> deleted_unread = {};  // empty: the coordinator's version does not tell it
};

// A group is left out if its lag has not been measured: it has no partitions, or it is new.
Result<std::map<std::string, GroupActivity>> read_group_activity(Session& session,
                                                                 const std::vector<std::string>& groups,
                                                                 size_t most_points);

Json to_json(const ActivitySample& sample);
Json to_json(const BrokerActivity& broker);
Json to_json(const ClusterActivity& activity);
Json to_json(const TopicActivity& activity);
Json to_json(const LagPoint& point);
Json to_json(const GroupActivity& activity);

}  // namespace tributary::ops
