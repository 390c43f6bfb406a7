// Chooses the schema that a record means. It has only an id, and each context has ids of its own.
#pragma once
#include <functional>

#include "tributary/schema/store.h"

namespace tributary::schema {

// Where the records of a topic were written.
struct Origin {
  std::string link;                                              // empty: in this cluster
  std::string topic;                                             // its name there; empty if it is gathered
  std::function<bool(std::string_view topic)> is_gathered = {};  // says so for a topic of that cluster
  bool is_indirect = false;  // another link passes its schemas on, and perhaps its records

  bool feeds_from(std::string_view source) const {
    return !source.empty() && (is_gathered ? is_gathered(source) : source == topic);
  }
};
// Returns nothing for a topic that no link has written to.
using OriginsOf = std::function<std::vector<Origin>(std::string_view topic)>;

// Returns TOPIC for TOPIC-key and TOPIC-value, and an empty text for other subjects.
std::string_view topic_of(std::string_view subject);

// Returns the subjects, in the contexts of links, of the topics that are copied into the subject's topic.
std::vector<std::string> sources_of(const Store& store, std::string_view subject,
                                    const OriginsOf& origins_of);

// Returns the latest live version of the subject, or else of one of its sources. Null if there is none.
VersionPtr latest_version(const Store& store, std::string_view subject, const OriginsOf& origins_of);

struct Choice {
  VersionPtr version;
  bool is_of_subject = false;  // the subject has it, or one of its sources
};
// `subject` may be empty, or only name a context. Fails with kNotFound, or with kInvalidArgument if different
// schemas fit equally well.
Result<Choice> choose(const Store& store, const SchemaName& name, std::string_view subject,
                      const OriginsOf& origins_of);

}  // namespace tributary::schema
