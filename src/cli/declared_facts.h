// Asks a cluster what it has of some declarations.
#pragma once
#include "session.h"
#include "tributary/declared/plan.h"

namespace tributary::cli {

Result<control::ConfigMap> read_broker_defaults(Session& session);
// Fails unless everything could be read. Leaves the passwords unknown.
Result<declared::Facts> read_declared_facts(Session& session, const config::Declarations& declarations);

}  // namespace tributary::cli
