// Chooses the schema that a record means. It has only an id, and each context has ids of its own.
#pragma once
#include <functional>

#include "tributary/schema/store.h"

namespace tributary::schema {

// Where the records of a topic were written.
struct Origin {
  std::string link;   // empty: in this cluster
  std::string topic;  // its name there; empty if there are several
};
// Returns nothing for a topic that no link has written to.
using OriginsOf = std::function<std::vector<Origin>(std::string_view topic)>;

// Returns TOPIC for TOPIC-key and TOPIC-value, and an empty text for other subjects.
std::string_view topic_of(std::string_view subject);

struct Choice {
  VersionPtr version;
  bool is_of_subject = false;  // the subject has it, or a cluster from which the subject's topic is copied
};
// `subject` may be empty, or only name a context. Fails with kNotFound, or with kInvalidArgument if different
// schemas fit equally well.
Result<Choice> choose(const Store& store, const SchemaName& name, std::string_view subject,
                      const OriginsOf& origins_of);

}  // namespace tributary::schema
