// Asks a cluster what it has of some declarations.
#pragma once
#include "tributary/declared/plan.h"
#include "tributary/ops/session.h"

namespace tributary::ops {

Result<control::ConfigMap> read_broker_defaults(Session& session);
// Fails unless everything could be read. Leaves the passwords unknown.
Result<declared::Facts> read_declared_facts(Session& session, const config::Declarations& declarations);

}  // namespace tributary::ops
