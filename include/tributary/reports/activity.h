// The numbers behind the console's charts. A number that is not known is -1, and none is less.
#pragma once
#include "tributary/base/ids.h"
#include "tributary/reports/report.h"

namespace tributary::reports {

inline constexpr std::string_view kActivity = "tributary.activity/";

template <typename Row>
struct Activity {
  int64_t connections = -1, size_bytes = -1;  // with samples
  bool has_archive = false;                   // with partitions
  bool is_off = false;                        // with groups: the broker does not measure them
  bool is_partial = false;                    // with clients: there are too many to know all
  std::vector<Row> items = {};
  bool has_client_metrics = false;  // with writers: it can answer kClientMetrics

  void fields(auto& f) {
    if (f.has(connections >= 0)) f("connections", connections, "size_bytes", size_bytes);
    if (f.has(has_archive)) f("has_archive", has_archive);
    if (f.has(is_off)) f("is_off", is_off);
    if (f.has(is_partial)) f("is_partial", is_partial);
    if (f.has(has_client_metrics)) f("has_client_metrics", has_client_metrics);
    f.required("items", items);
  }
};

struct LastMinutes {
  int64_t minutes = INT64_MAX;

  void fields(auto& f) { f("minutes", minutes); }
};
struct Sample {
  TimestampMs time = 0;
  int64_t records_in = 0, bytes_in = 0, bytes_out = 0, requests = 0;  // per 1000 seconds
  int64_t produce_p50_us = -1, produce_p99_us = -1;

  void cells(auto& f) {
    f.cells(time, records_in, bytes_in, bytes_out, requests, produce_p50_us, produce_p99_us);
  }
};
inline constexpr Question<LastMinutes, Activity<Sample>> kSamples{kActivity, "samples"};

struct SomeTopics {
  std::optional<std::vector<std::string>> topics;  // missing: all

  void fields(auto& f) {
    if (f.has(topics.has_value())) f("topics", topics);
  }
};
struct TopicTally {  // of a topic that has a replica here
  std::string topic;
  int64_t partitions = 0;
  int64_t led = 0, bytes = 0, offsets = 0;              // the partitions that are led here, and their size
  int64_t records_in = 0, bytes_in = 0, bytes_out = 0;  // counters of all replicas here

  void cells(auto& f) { f.cells(topic, partitions, led, bytes, offsets, records_in, bytes_in, bytes_out); }
};
inline constexpr Question<SomeTopics, Activity<TopicTally>> kTopicTallies{kActivity, "topics"};

struct SomePartitions {
  std::string topic;
  std::vector<int32_t> partitions;
  std::vector<TimestampMs> times;

  void fields(auto& f) {
    if (f.has(!topic.empty())) f("topic", topic, "partitions", partitions, "times", times);
  }
};
struct LeaderFacts {
  struct Found {
    Offset offset = -1;  // -1: there is no such record, or the broker had no time to look
    TimestampMs timestamp = -1;

    void cells(auto& f) { f.cells(offset, timestamp); }
  };

  int32_t partition = -1;
  int64_t size_bytes = 0;
  Offset start = 0, end = 0;  // of the committed records on its disk
  TimestampMs largest_timestamp = -1;
  int32_t is_archived = 0;  // or 1
  Offset unarchived = -1;   // the first such offset
  Offset expected_from = 0, expected_until = 0;
  TimestampMs hourly_until = -1;  // 0: not known; -1: it has no hourly files
  std::vector<Found> found = {};  // the first record from each of the asked times on

  void cells(auto& f) {
    f.cells(partition, size_bytes, start, end, largest_timestamp, is_archived, unarchived);
    f.cells(expected_from, expected_until, hourly_until);
    f.repeat(found, 2);
  }
};
inline constexpr Question<SomePartitions, Activity<LeaderFacts>> kLeaderFacts{kActivity, "partitions"};

struct SomeGroups {
  std::vector<std::string> groups;
  int64_t points = INT64_MAX;  // at most, for each group

  void fields(auto& f) { f("groups", groups, "points", points); }
};
struct GroupLags {
  struct Point {
    TimestampMs time = 0;
    int64_t records = -1, ms = -1;

    void cells(auto& f) { f.cells(time, records, ms); }
  };

  size_t place = 0;  // among the asked groups
  std::vector<Point> points = {};
  std::optional<int64_t> deleted_unread = {};  // offsets

  void cells(auto& f) { f.cells(place), f.repeat(points, 3), f.cells(deleted_unread); }
};
inline constexpr Question<SomeGroups, Activity<GroupLags>> kGroupLags{kActivity, "lag"};

// Where a group has its oldest unread record.
struct Standstill {
  std::string topic;
  int32_t partition = -1;
  Offset committed = -1;   // -1: it has none there
  Offset next = -1;        // of that record
  TimestampMs since = -1;  // the committed offset has not changed since then, at least
  bool is_unread = false;  // the group's members read other partitions, but not this one

  void fields(auto& f) {
    f("topic", topic, "partition", partition, "committed", committed, "next", next, "since", since);
    f("is_unread", is_unread);
  }
};
struct GroupProgress {
  size_t place = 0;                 // among the asked groups
  int64_t age_ms = 0;               // of the last measurement
  GroupLags::Point last = {};       // that one
  GroupLags::Point earlier = {-1};  // one or two minutes before; its time is -1 if there is none
  int64_t deleted_unread = 0;       // offsets
  TimestampMs moved = -1;           // when one of its offsets was last seen to change
  std::optional<Standstill> standstill = {};

  void fields(auto& f) {
    f("place", place, "age_ms", age_ms, "last", last, "earlier", earlier, "deleted_unread", deleted_unread);
    f("moved", moved, "standstill", standstill);
  }
};
inline constexpr Question<SomeGroups, Activity<GroupProgress>> kGroupProgress{kActivity, "progress"};

// These name users and groups, so they need DESCRIBE on the cluster, too.
struct OneTopic {
  std::string topic;

  void fields(auto& f) { f("topic", topic); }
};
struct TopicReader {  // a group that is coordinated here
  std::string group;
  int64_t records = -1, ms = -1;  // its lag in this topic

  void cells(auto& f) { f.cells(group, records, ms); }
};
inline constexpr Question<OneTopic, Activity<TopicReader>> kTopicReaders{kActivity, "readers"};
struct TopicWriter {  // a producer, as one shard knows it
  std::string client_id, principal, host;
  int64_t records_in = 0, bytes_in = 0;  // per 1000 seconds
  int64_t idle_ms = 0;                   // since its last batch

  void cells(auto& f) { f.cells(client_id, principal, host, records_in, bytes_in, idle_ms); }
};
inline constexpr Question<OneTopic, Activity<TopicWriter>> kTopicWriters{kActivity, "writers"};

struct SomeClients {
  struct Client {  // a producer, or the members of a group
    std::string client_id, host, group;

    void cells(auto& f) { f.cells(client_id, host, group); }
  };

  std::string topic;
  std::vector<Client> clients;

  void fields(auto& f) { f("topic", topic, "clients", clients); }
};
// A series that any client has pushed about the topic, or that one of these clients has pushed about itself.
struct ClientMetric {
  Uuid instance;
  std::string client_id, software, name, labels;
  double value = 0;
  int64_t age_ms = 0;

  void cells(auto& f) { f.cells(instance, client_id, software, name, labels, value, age_ms); }
};
inline constexpr Question<SomeClients, Activity<ClientMetric>> kClientMetrics{kActivity, "client_metrics"};

}  // namespace tributary::reports
