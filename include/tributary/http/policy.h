// What all clients of outside services agree on: which faults pass, and which redirects are safe.
#pragma once
#include <nlohmann/json_fwd.hpp>

#include "tributary/http/connection.h"

namespace tributary::http {

// Returns whether the same request may succeed later, by the status alone. Some services have more such
// faults, which their clients add.
bool is_passing_status(long status);
// Returns whether a token endpoint may give a better answer later. Some say so only in the body.
bool is_passing_oauth_fault(const Answer& answer);
// Returns the first line of an OAuth error's description, fit for the log.
std::string error_description(const nlohmann::json& error);
// Returns the pause that the header Retry-After asks for, or zero.
std::chrono::seconds wanted_pause(const Answer& answer);

// Returns the whole address that `location` names in an answer to `url`. Fails if it leads from HTTPS to
// HTTP, or to another protocol. Errors leave out paths and queries, which may hold secrets.
Result<std::string> redirect_target(const std::string& url, const std::string& location);
// Like Connection::exchange(), but follows up to five redirects. Content and all headers but Accept count
// as secrets: a request that has any is repeated only at the same host and port, or at that host's HTTPS.
Result<Answer> exchange_with_redirects(Connection& connection, Request request, Deadline deadline);

}  // namespace tributary::http
