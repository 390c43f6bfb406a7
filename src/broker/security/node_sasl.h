// The logins of this node: those that its listeners accept, and its own at other nodes.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "shard/node.h"
#include "tributary/base/metrics.h"
#include "tributary/config/resolve.h"
#include "tributary/config/security_settings.h"
#include "tributary/control/image.h"
#include "tributary/sasl/client.h"
#include "tributary/sasl/server.h"

namespace tributary::broker {

class NodeSasl {
 public:
  explicit NodeSasl(Node& node);
  ~NodeSasl();

  // These are called at the start, before any thread runs and before the node has an id or metadata.
  Result<std::shared_ptr<const sasl::Server>> server(const config::Listener& listener);
  // For connections to this listener of other nodes.
  Result<std::shared_ptr<const sasl::Client>> client(const std::string& listener, bool of_controllers);

  // Called on the control thread with each image, from the first one that this node replays.
  void reconfigure(const control::ImagePtr& image);
  // Called there after SIGHUP. Reads the login modules again, also those of a JAAS file. If there is
  // an `objection`, it only reports that.
  void reload(const std::string& objection = {});
  // Called there, too. Returns what the listener accepts from this user by PLAIN, or an empty text.
  std::string plain_password(const std::string& listener, std::string_view user) const;
  void report(MetricSink& sink) const;  // any thread

  struct Login {
    std::string listener, mechanism;
    std::string user;  // empty if a ticket or a token names it
    bool of_controllers = false;
    bool is_refused = false;  // the cluster lacks that user, or has another password for it
  };
  std::vector<Login> own_logins() const;  // any thread

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace tributary::broker
