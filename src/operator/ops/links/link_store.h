// A link's definition stands in the brokers' files, or among the defaults of all brokers, which win.
#pragma once
#include "tributary/ops/link_verbs.h"

namespace tributary::ops {

// What one broker has for a link.
struct LinkTexts {
  std::optional<std::string> in_file, stored;

  const std::string* in_effect() const;  // null if there is no such link
};
LinkTexts link_texts_in(const ConfigEntries& settings, const std::string& link);

// Stores the definition of a link that may be new. Null removes the stored one, so that the files count
// again.
Result<LinkChanges> store_link(Session& session, const std::string& link, const Json& definition,
                               bool dry_run);

}  // namespace tributary::ops
