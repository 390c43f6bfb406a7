// The archive may need the log of a deleted topic. Its folder is then not removed, but renamed to
//
//   TOPIC-PARTITION.unarchived-TOPIC_ID-stray
//
// and left to the keeper. Apache Kafka and earlier versions leave such a folder alone.
#pragma once
#include <optional>
#include <string>

#include "tributary/replica/partition.h"

namespace tributary::broker {

class Shard;

class LogKeeper {
 public:
  virtual ~LogKeeper() = default;
  // The partition's topic is being deleted, and the shard's image still has it. Returns what keep() needs to
  // know. Empty: the log may be removed.
  virtual std::string describe(Shard& shard, const replica::Partition& partition) = 0;
  virtual void keep(std::string folder, std::string description) = 0;  // any thread

  // These two are called every second while a disk is about to fill: the first one on the partition's shard,
  // right before retention, and the second one on any thread.
  virtual void give_way(Shard& shard, const replica::Partition& partition) = 0;
  virtual void make_room() = 0;
};

struct KeptLog {
  storage::TopicPartition name;  // a very long topic name is cut
  Uuid topic_id;

  std::string folder_beside(std::string_view path) const;
  // Takes a path, or the name of a folder. Returns null for all other folders.
  static std::optional<KeptLog> parse(std::string_view folder);
};

// Return the paths to which a kept folder is renamed, to be removed or to be left to the operator.
std::string as_deleted_folder(const std::string& kept);
std::string as_stray_folder(const std::string& kept);

}  // namespace tributary::broker
