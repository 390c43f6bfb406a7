// A cluster as an audit sees it: its topics, the records of its links, and the offsets of its logs. One
// thread.
#pragma once
#include "tributary/archive/hour_folder.h"
#include "tributary/audit/audit.h"
#include "tributary/link/lineage.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/ops/topics.h"

namespace tributary::audit {

using ops::PartitionId;

// A partition at one moment.
struct Log {
  Offset start = 0;
  Offset stable = 0;  // an open transaction begins here
  Offset end = 0;

  // The rest is known after Side::cut_into_hours().
  struct Hour {
    TimestampMs time = 0;  // of its first record
    Range offsets;
  };
  std::vector<Hour> hours = {};
  Range span = {};  // the offsets of all these hours
};
using Logs = std::map<PartitionId, Result<Log>>;

struct Cleanup {
  bool is_compacted = false;
  // Retention can delete records of this age. 0: any, because it goes by size. Null: none.
  std::optional<int64_t> expires_after_ms;
  int64_t max_message_bytes = 0;
  int64_t retention_ms = -1;  // -1: no record is deleted for its age
};

class Side {
 public:
  explicit Side(const Place& place) : place_(place) { session_.open(place.access); }

  // Reads the topics and the records again. Fails if it is not the described cluster.
  Status refresh();

  const Place& place() const { return place_; }
  ops::Session& session() { return session_; }
  const client::Metadata& metadata() const { return metadata_; }
  // Returns null if the cluster does not have it.
  const client::TopicInfo* topic(const std::string& name) const { return metadata_.find(name); }
  const std::map<std::string, link::MirrorTopic>& mirrors() const { return mirrors_; }
  const link::MirrorTopic* mirror(const std::string& topic) const;
  link::Lineage lineage(const std::string& topic) const;  // begins with the topic itself, which must exist
  std::string setting(const std::string& key) const;      // of all brokers; empty if there is none
  const control::ConfigMap& settings() const { return defaults_; }
  Result<Cleanup> cleanup(const std::string& topic);

  // The store, and each broker, has one deadline. Once a call has waited that long in vain, all later ones
  // fail at once.
  template <typename Ask>
  auto ask_store(Ask ask) {
    return ask_once_more(kStore, ask);
  }
  template <typename Ask>
  auto ask_once_more(int32_t broker, Ask ask) -> decltype(ask()) {
    if (const auto silent = silent_.find(broker); silent != silent_.end())
      return tl::unexpected(silent->second);
    const auto begun = std::chrono::steady_clock::now();
    auto answer = ask();
    if (!answer && std::chrono::steady_clock::now() - begun >= place_.access.timeout / 2)
      silent_.emplace(broker, answer.error());
    return answer;
  }

  // For a silent broker, it leaves only the time to find a new leader.
  client::Deadline deadline_for(int32_t broker) {
    return silent_.contains(broker) ? std::chrono::steady_clock::now() + std::chrono::seconds(1)
                                    : session_.cluster().deadline();
  }

  int32_t leader(const PartitionId& id) const;
  Status find_leaders();

  struct Found {
    Offset offset = -1;  // -1: no record is that late
    TimestampMs time = 0;
  };
  using Times = std::map<PartitionId, TimestampMs>;
  std::map<PartitionId, Result<Found>> look_up(Times times, ops::Isolation isolation);
  Result<Offset> look_up(const PartitionId& id, TimestampMs time);

  Logs logs(const std::set<std::string>& topics);
  void cut_into_hours(Logs& logs, const Scope& scope, const archive::TimeZone& zone);

 private:
  static constexpr int32_t kStore = -2, kAnyBroker = -3;

  Result<client::Metadata> read_metadata();
  void ask_leader(int32_t leader, const Times& times, ops::Isolation isolation,
                  std::map<PartitionId, Result<Found>>& found);
  Result<control::ConfigMap> read_settings(const std::string& topic);

  const Place& place_;
  ops::Session session_;
  client::Metadata metadata_;
  std::map<int32_t, Error> silent_;
  control::ConfigMap defaults_;
  std::map<std::string, link::MirrorTopic> mirrors_;
  std::map<std::string, Cleanup> cleanups_;
};

}  // namespace tributary::audit
