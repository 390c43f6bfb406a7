// What the archive knows of a topic's hourly files as a whole: where they went, and which earlier topics have
// files of the same records. Two kinds of empty objects stand in the topic's folder:
//
//   CLUSTER/TOPIC/TOPIC-ID/files-CHECKSUM   files go to the place with this checksum
//   CLUSTER/TOPIC/TOPIC-ID/files-closed     the topic is deleted, and its files and _SUCCESS are written
#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tributary/archive/hourly_target.h"

namespace tributary::archive {

// One of the topics that have had a name.
struct HourlyTopic {
  std::string cluster_id;
  std::string name;
  Uuid id;
  bool operator==(const HourlyTopic&) const = default;

  static HourlyTopic of(const PartitionAddress& address) {
    return {address.cluster_id, address.topic, address.topic_id};
  }
  static std::optional<HourlyTopic> parse(std::string_view path);  // CLUSTER/TOPIC/TOPIC-ID
  std::string prefix() const;                                      // of the names of all its objects
  PartitionAddress partition(int32_t index) const { return {cluster_id, name, id, index}; }
};

// What one listing of a topic's folder shows.
struct HourlyTopicFolder {
  std::vector<int32_t> partitions;     // those with objects
  std::vector<std::string> manifests;  // their names, the oldest first
  std::set<std::string> places;        // the names of the objects files-CHECKSUM
  bool has_decisions = false;          // see archive/hourly_group.h
  bool is_closed = false;

  bool is_hourly() const { return has_decisions || !places.empty(); }
};
Result<HourlyTopicFolder> read_folder(ObjectStore& store, const HourlyTopic& topic);

// Returns all topics of the cluster that have had this name.
Result<std::vector<HourlyTopic>> list_namesakes(ObjectStore& store, const std::string& cluster_id,
                                                const std::string& name);

// Records that the topic's files go to the target, after check_time_zone().
Status note_place(const HourlyTarget& target, const HourlyTopic& topic);
// Returns whether the topic has had files in another place than the target.
bool has_files_elsewhere(const HourlyTarget& target, const HourlyTopicFolder& folder);
// Fails if the cluster has written to the target's folder in another time zone: finished folders would get
// the records of other hours. The first call stores the zone in CLUSTER/hourly-zone-CHECKSUM.
Status check_time_zone(const HourlyTarget& target, const std::string& cluster_id);
Status note_closed(ObjectStore& store, const HourlyTopic& topic);

// Returns the topics whose files may have records of `topic`, in the same folders. Only a restored topic has
// such predecessors: the topics that it descends from, and earlier restores, if they had the same name and
// the same target. `origin` is the topic that it was restored from; without it, the manifests are read.
Result<std::vector<HourlyTopic>> find_predecessors(const HourlyTarget& target, const HourlyTopic& topic,
                                                   std::optional<HourlyTopic> origin);

}  // namespace tributary::archive
