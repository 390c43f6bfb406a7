// Decides with which metadata a topic's table begins. A restored topic continues the table of its origin. Any
// other topic of that name gets a new table, and so does one that asks for another kind. Calls wait for the
// store.
#pragma once
#include "tributary/archive/topic_manifest.h"
#include "tributary/table/table.h"

namespace tributary::table {

// What the archive says of a topic.
struct Descent {
  Uuid id;
  archive::TopicManifest manifest = {};
  std::vector<Uuid> ancestors = {};  // of the same cluster and name, the nearest first

  bool continues(const Metadata& table) const;
};
// Returns null while the archive has no manifest of the topic, or one of an unfinished restore.
Result<std::optional<Descent>> read_descent(const Place& place, const Uuid& topic_id);

// Commits the version in which the table follows this topic.
Status begin_table(Table& table, const Descent& topic, Kind kind, const CommitTerms& terms);

}  // namespace tributary::table
