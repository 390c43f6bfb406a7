// The parts of an audit. Each has connections of its own, so they can run side by side. What a part cannot
// check becomes a finding.
#pragma once
#include "tributary/audit/audit.h"

namespace tributary::audit {

// `into` gets the topics that the link writes to.
Audit audit_link(const Place& source, const Place& target, const Scope& scope, std::set<std::string>& into);
Audit audit_hourly_files(const Place& place, const Scope& scope);

}  // namespace tributary::audit
