// Makes the subjects of a promoted or restored topic this cluster's own: their versions with ids and GUIDs,
// the subjects that these refer to, and their settings. A record in _schemas then notes that it was done, so
// a subject that is deleted later does not come back. Pure functions.
#pragma once
#include "tributary/schema/store.h"

namespace tributary::schema {

struct Promotion {
  std::string link;  // whose context has the subjects; empty: the default context
  // The topic's names there and here. Both are empty for the subjects that are named after no topic.
  std::string source, topic;
  std::string token = {};  // differs if the topic is promoted again

  std::string name() const { return link + '/' + topic; }
  bool operator==(const Promotion&) const = default;
};

// If two clusters have registered versions independently, each adds those of the other after its own. That
// can make an earlier schema of `source` the latest of `here`. Then this returns the live version of `here`
// with the source's latest schema, which must be added once more. Otherwise it returns null.
VersionPtr find_overtaken_latest(const std::map<int32_t, VersionPtr>& here,
                                 const std::vector<VersionPtr>& source);

// Returns the next records to append, or none if the adoption is complete. A subject is left out if another
// cluster has given one of its ids to another schema. If that is a topic's subject, the topic is left out.
std::vector<Record> adopt(const Promotion& promotion, const Store& store);

}  // namespace tributary::schema
