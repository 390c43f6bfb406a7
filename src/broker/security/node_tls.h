// The certificates of this node: for its listeners, and for its connections to others. A thread of its own
// reloads all stores of the process when their files change, also those of the admin port, and watches their
// expiry.
#pragma once
#include <memory>
#include <string>

#include "shard/node.h"
#include "tributary/base/metrics.h"
#include "tributary/config/load.h"
#include "tributary/config/resolve.h"
#include "tributary/config/security_settings.h"
#include "tributary/control/image.h"
#include "tributary/transport/reloadable_tls.h"

namespace tributary::broker {

class NodeTls {
 public:
  explicit NodeTls(Node& node);
  ~NodeTls();

  // These are called at the start, before any thread runs and before the node has an id or metadata.
  Result<std::shared_ptr<const transport::TlsServer>> server(const config::Listener& listener);
  // For connections to this listener of other nodes.
  Result<std::shared_ptr<const transport::TlsClient>> client(const std::string& listener);
  // For a link's credentials. Any thread.
  Result<std::shared_ptr<const transport::TlsClient>> client(const config::SecuritySettings& settings);
  // Reloads the stores of one that the node has not opened. Any thread.
  void watch(const std::shared_ptr<transport::ReloadableTls>& tls);

  // Called on the control thread with each image, from the first one that this node replays.
  void reconfigure(const control::ImagePtr& image);
  // These four on any thread.
  // Of the certificate that this node shows at that listener of others. Empty if it has none.
  std::string own_subject(const std::string& listener) const;
  void report(MetricSink& sink) const;
  uint64_t changes() const;  // grows when stores are reloaded or refused, and when a certificate expires
  // Says why this node would refuse a server on this listener that shows `chain`, in PEM. It has no say if
  // the chain is empty, or if it makes no connections to that listener.
  Status check_server(const std::string& listener, std::string_view chain, const std::string& host) const;

  // Says why `dynamic` must not become this node's dynamic configuration. It only looks at the listeners for
  // which `touched` has a setting. Reads files; any thread.
  Status check_change(const control::ConfigMap& dynamic, const std::vector<std::string>& touched) const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// Adds what is wrong with the TLS settings of the listeners. Reads files.
void check_tls(config::LoadResult& loaded);

}  // namespace tributary::broker
