// Rules and rights in words, for logs and error messages. Names may come from a peer, so they are escaped and
// cut short. Pure functions.
#pragma once
#include <string>
#include <string_view>

#include "tributary/security/rule.h"

namespace tributary::security {

// Returns a plain name as it is, and any other in quotes.
std::string shown(std::string_view name);

std::string to_text(AclResource resource);  // group billing
std::string to_text(const Rule& rule);      // ALLOW User:anna READ on topics that begin with orders

// Returns the command that grants this right, or an empty text if a name is not safe to paste into a shell.
std::string granting_command(std::string_view principal, AclOperation operation, AclResource resource);

}  // namespace tributary::security
