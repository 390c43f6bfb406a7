// The operations on schemas run with the node's login, so the routes check the caller's own rights. As in the
// registry's own API, who may read or write a topic may see its subjects.
#pragma once
#include "call.h"

namespace tributary::web {

// Also fails if an option of the call is wrong.
Status check_subject(Call& call, security::AclOperation operation, const std::string& subject);
// These two leave no denial in the audit log.
bool may_read_subject(const Call& call, std::string_view subject);
bool may_list_subject(const Call& call, std::string_view subject);

}  // namespace tributary::web
