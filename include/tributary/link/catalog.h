// The last metadata of another cluster: its topics, the leaders of their partitions, and the addresses of its
// brokers. Immutable; any thread.
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/base/uuid.h"
#include "tributary/link/failback.h"
#include "tributary/wire/messages/metadata.h"

namespace tributary::link {

struct SourceBroker {
  std::string host;
  uint16_t port = 0;
  std::string rack;
  bool operator==(const SourceBroker&) const = default;
};

struct SourceTopic {
  Uuid id;  // zero if the source has no topic ids (before Apache Kafka 2.8)
  struct Partition {
    NodeId leader = kNoNode;
    LeaderEpoch epoch = kNoLeaderEpoch;
    bool operator==(const Partition&) const = default;
  };
  std::vector<Partition> partitions;
  // The topic's own settings, as far as mirrors take them over. Null until the source has been asked.
  std::optional<std::map<std::string, std::string>> configs;
  std::string configs_fault = {};  // why the source did not return them last time
  // The source's own mirror record for the topic. Null if it is no mirror there, or if the source has no
  // mirrors.
  std::optional<MirrorTopic> mirror = {};
  // The end offset of each partition, -1 if it is unknown. Null if nobody has asked for them.
  std::optional<std::vector<Offset>> ends = {};
  // Of the settings that mirrors take over, those that the topic has from the source's brokers.
  std::map<std::string, std::string> defaults = {};
  GatherLayout layout = {};  // if it is gathered there
  // The log start of each partition, like `ends`. It is never from an earlier response than the rest.
  std::optional<std::vector<Offset>> starts = {};
  // Comes with `starts`: the offset below which DeleteRecords has removed the records of each partition. If
  // the source does not report that, it is the log start.
  std::vector<Offset> trimmed = {};
  std::optional<FailbackOrder> order = {};  // for the topic there; comes with `mirror`
  bool operator==(const SourceTopic&) const = default;
};

enum class Absence {
  kDeleted,
  kHidden,  // the link's user has no right to see it, so it may exist or not
};

struct SourceCatalog {
  std::string cluster_id;
  std::map<NodeId, SourceBroker> brokers;
  std::map<std::string, SourceTopic, std::less<>> topics;  // by name; without internal topics
  // Why the source is held (hold.h), or an empty text. Null if it does not know holds; such a source does not
  // tell DeleteRecords from retention either.
  std::optional<std::string> hold = {};
  std::map<std::string, Absence> absent =
      {};  // topics that it does not list, if it was asked for them by name
  // Its incarnation, if it knows holds. Empty: it has never seen an archive.
  std::string incarnation = {};
  std::string archives = {};  // see kCheckedArchivesKey
  bool operator==(const SourceCatalog&) const = default;
};
using CatalogPtr = std::shared_ptr<const SourceCatalog>;

SourceCatalog read_catalog(const wire::MetadataResponse& answer);

}  // namespace tributary::link
