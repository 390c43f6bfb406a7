// The admin port of the daemon: its TLS, its logins, and the log of changes and refusals. Main's thread calls
// all methods.
#pragma once
#include <array>
#include <memory>
#include <mutex>

#include "own_node.h"
#include "tributary/admin/access.h"
#include "tributary/admin/http_server.h"
#include "tributary/base/clock.h"
#include "tributary/broker/broker.h"
#include "tributary/config/load.h"

namespace tributary {

// Adds what is wrong with the admin.* settings, and what they leave open.
void check_admin_port(config::LoadResult& loaded);

class AdminPort {
 public:
  AdminPort(broker::Broker& broker, const Clock& clock, std::string region);

  // Does nothing if admin.listen is empty. The values have passed check_admin_port().
  Status start(const config::Values& values);
  // Takes over the users and the host names.
  void reload(const config::Values& values);
  void stop() { http_.stop(); }

 private:
  // These run on the server's thread.
  std::optional<admin::HttpResponse> guard(admin::HttpRequest& request);
  void log_refusal(std::string_view peer, std::string_view why);
  std::string metrics() const;

  broker::Broker& broker_;
  const Clock& clock_;
  const OwnNode node_;
  const web::HttpApi api_{node_};
  std::vector<std::string> own_names_;
  std::mutex mutex_;  // for access_
  std::shared_ptr<const admin::Access> access_;
  std::array<uint64_t, 6> refused_{};  // by Refusal::Kind
  uint64_t failed_handshakes_ = 0;
  int64_t quiet_until_ns_ = 0;
  admin::HttpServer http_;  // the last member, so that it stops first
};

}  // namespace tributary
