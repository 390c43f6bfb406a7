// The settings of a mirror: those in force at its source, as far as this cluster can use them.
#pragma once
#include <map>
#include <string>

#include "tributary/link/plan.h"

namespace tributary::link {

struct MirrorSettings {
  std::map<std::string, std::string> values;  // in normal form
  std::string remark;                         // what differs from the source, and why; empty if nothing does
  bool has_own_retention = false;

  void add_remark(const std::string& text) { remark += (remark.empty() ? "" : "; ") + text; }
};

// The source's settings must be known. A number out of range becomes the nearest allowed one. Other invalid
// values are left out, so this cluster's default applies. Otherwise a single value that the controller
// refuses would prevent all the others. `may_keep_more`: the source tells DeleteRecords from its retention.
MirrorSettings mirror_settings(const FlowDefinition& flow, const SourceTopic& there,
                               const std::map<std::string, control::TopicDefault>& defaults,
                               bool may_keep_more);

}  // namespace tributary::link
