// The admin port of the daemon: its TLS, its logins, and the log of changes and refusals. The port of the
// schema registry shares them. Main's thread calls all methods.
#pragma once
#include <array>
#include <atomic>
#include <memory>

#include "own_node.h"
#include "registry_port.h"
#include "tributary/admin/access.h"
#include "tributary/admin/http_server.h"
#include "tributary/base/clock.h"
#include "tributary/base/mutex.h"
#include "tributary/broker/broker.h"
#include "tributary/config/load.h"
#include "tributary/web/single_sign_on.h"

namespace tributary {

// Adds what is wrong with the admin.* settings, and what they leave open.
void check_admin_port(config::LoadResult& loaded);

class AdminPort {
 public:
  AdminPort(broker::Broker& broker, const Clock& clock, const config::Values& values);

  // Opens the ports that the values name. The values have passed check_admin_port().
  Status start(const config::Values& values);
  // Takes over the users, the single sign-on and the host names.
  void reload(const config::Values& values);
  void stop();

 private:
  struct Logins {
    admin::Access access;
    std::shared_ptr<const web::SingleSignOn> sign_on;  // may be null
  };

  Result<std::shared_ptr<const Logins>> read_logins(const config::Values& values) const;
  Status listen(admin::HttpServer& server, std::string_view name, const std::string& setting,
                const std::string& address, const std::shared_ptr<transport::ReloadableTls>& tls);
  // These run on the server's thread.
  std::optional<admin::HttpResponse> guard(admin::HttpRequest& request);
  std::string metrics() const;
  // These run on any thread.
  std::shared_ptr<const Logins> logins() const;
  admin::Verdict noted(admin::Verdict verdict, const admin::HttpRequest& request);
  admin::HttpResponse sign_on(const admin::HttpRequest& request);
  void log_refusal(std::string_view peer, std::string_view why);

  broker::Broker& broker_;
  const Clock& clock_;
  const OwnNode node_;
  const web::HttpApi api_{node_};
  std::vector<std::string> own_names_;
  mutable Mutex mutex_;
  std::shared_ptr<const Logins> logins_ GUARDED_BY(mutex_);
  std::array<std::atomic<uint64_t>, 6> refused_{};  // by Refusal::Kind
  std::atomic<uint64_t> failed_handshakes_ = 0;
  std::atomic<uint64_t> failed_sign_ons_ = 0;
  std::atomic<int64_t> quiet_until_ns_ = 0;
  std::atomic<bool> stops_ = false;
  // The last members, so that they stop first.
  std::optional<RegistryPort> registry_;
  admin::HttpServer http_;
};

}  // namespace tributary
