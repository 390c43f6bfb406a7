// Which topics have copies of the records of which others. Links, replays and restores come and go, but their
// copies stay. So the cluster notes each for good in its dynamic configuration, which a recovery restores:
//
//   tributary.copied.INTO/…      a Copy
//   tributary.copied.@CHECKSUM   the name of an object store that has been its archive
//   tributary.copied.+CLUSTER    a cluster from which it has restored all topics
//   tributary.copied.+CLUSTER/   one from which it has restored some
//
// A Copy that a restore has taken over from another cluster has +CLUSTER at the end of its name.
#pragma once
#include <set>

#include "tributary/control/describe_settings.h"
#include "tributary/link/definition.h"

namespace tributary::erasure {

// As `letters_of` of a Copy without a topic: no share group of this cluster writes these dead letters.
inline constexpr std::string_view kForeignLetters = "@foreign";

// A topic has got records from a source. A zero source is an unknown one. If both are zero, they stand for
// the earlier topics, for which a note has no room.
struct CopiedIds {
  Uuid into, source;

  void cells(auto& f) { f.cells(into, source); }
  bool operator==(const CopiedIds&) const = default;
};
inline constexpr size_t kMostNotedIds = 64;

struct Copy {
  std::string into;
  std::string topic;  // empty: any topic, whose dead letters share groups write
  // Both are empty if `topic` is in this cluster. A restore from another one has link::kArchiveLink.
  std::string link = {}, cluster_id = {};
  std::string letters_of = {};  // the source whose dead letters a link has written instead of into `topic`
  // Of the topics with these two names that have taken part, the last one last. Empty: not known.
  std::vector<CopiedIds> ids = {};

  bool is_local() const { return link.empty(); }
  bool is_of_letters() const { return topic.empty() || !letters_of.empty(); }
  void fields(auto& f) {
    f("into", into, "topic", topic, "link", link, "cluster_id", cluster_id, "letters_of", letters_of);
    f("ids", ids);
  }
  bool operator==(const Copy&) const = default;
};

struct ClusterTopics {
  const control::Image& image;
  std::string cluster_id;
  std::set<std::string> names = {};          // of the topics that exist, or that the store has
  std::set<std::string> letter_topics = {};  // of share groups
  std::vector<link::LinkDefinition> links = {};

  const control::ConfigMap* settings() const { return image.find_config(control::ResourceType::kBroker, ""); }
};

// Adds `copy`, or its IDs if `copies` has a note on the same topics.
void join(std::map<std::string, Copy>& copies, Copy copy);
// Returns, by the names of their settings, those that are noted and those that the cluster shows now.
Result<std::map<std::string, Copy>> read_copies(const ClusterTopics& cluster);

using Settings = std::vector<std::pair<std::string, std::optional<std::string>>>;
// Returns the settings that `present` lacks for these copies, and for the archive unless its name is empty.
Settings missing_notes(std::map<std::string, Copy> copies, const std::string& archive,
                       const control::ConfigMap* present);
// Returns the names of the other archives that are noted, by the names of their settings.
std::map<std::string, std::string> earlier_archives(const control::ConfigMap* settings,
                                                    const std::string& archive);

// A topic that exists, and that is no restore, has nothing to do with a cluster from which only others are.
std::vector<std::string> former_clusters(const control::ConfigMap* settings, bool topic_exists);

}  // namespace tributary::erasure
