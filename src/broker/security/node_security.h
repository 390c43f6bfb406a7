// Protects the listeners of this node and its connections to other nodes, and keeps certificates, logins and
// quotas up to date with the metadata.
#pragma once
#include <map>

#include "security/node_sasl.h"
#include "security/node_tls.h"

namespace tributary::broker {

class NodeSecurity {
 public:
  explicit NodeSecurity(Node& node);

  // Reads the certificates and logins of all listeners, and sets how the node connects to others. To be
  // called first.
  Status open(const config::Listeners& listeners);
  // Returns the listener with all that its protocol needs, and with workers of its own.
  net::BoundListener protect(const config::Listener& listener, bool for_controllers) const;

  // Called on the control thread with each image.
  void reconfigure(const control::ImagePtr& image);
  void report(MetricSink& sink) const;  // any thread

  NodeTls& tls() { return tls_; }
  NodeSasl& sasl() { return sasl_; }

 private:
  Status open_listener(const config::Listener& listener);
  Result<client::Security> own_client(const std::string& listener, config::SecurityProtocol protocol,
                                      bool of_controllers);
  void share_quotas(const control::Image& image);

  Node& node_;
  NodeTls tls_;
  NodeSasl sasl_;
  std::map<std::string, net::BoundListener> listeners_;
  control::ImagePtr image_;
};

}  // namespace tributary::broker
