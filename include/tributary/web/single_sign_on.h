// The console's login at an identity provider: the routes below /auth/, and the session that follows. All
// state is in sealed cookies, so each request may reach another node with the same settings. Any thread.
#pragma once
#include <atomic>
#include <memory>

#include "tributary/admin/access.h"
#include "tributary/base/clock.h"

namespace tributary::web {

class SingleSignOn {
 public:
  struct Outcome {
    admin::HttpResponse response;
    std::string event = {};    // for the audit log: who has logged in or out
    std::string failure = {};  // for the log
  };

  // Reads the settings admin.oidc.*, and asks no other host. Returns null if they name no issuer. Sessions
  // that have ended at `before`, which may be null, stay so. `clock` must outlive the result.
  static Result<std::shared_ptr<const SingleSignOn>> from(const config::Values& values, const Clock& clock,
                                                          const SingleSignOn* before);
  virtual ~SingleSignOn() = default;

  // Returns null unless the request has the cookie of a valid session.
  virtual std::optional<admin::SignedOn> session_of(const admin::HttpRequest& request) const = 0;
  // Waits for the provider.
  virtual Outcome answer(const admin::HttpRequest& request, const std::atomic<bool>& cancelled) const = 0;
};

}  // namespace tributary::web
