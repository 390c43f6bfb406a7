// The operations on schemas run with the node's login, so the routes check the caller's own rights. As in the
// registry's own API, who may read or write a topic may see its subjects.
#pragma once
#include "call.h"
#include "tributary/registry/subject_rights.h"

namespace tributary::web {

// Also fails if an option of the call is wrong.
Status check_subject(Call& call, schema::Right right, const std::string& subject);
// For the defaults of all subjects.
Status check_defaults(const Call& call);
// Its has() leaves no denial in the audit log.
registry::SubjectRights rights_of(const Call& call);

}  // namespace tributary::web
