// The certificates of this node: for its listeners, and for its connections to others.
#pragma once
#include <memory>
#include <string>

#include "shard/shard_context.h"
#include "tributary/base/metrics.h"
#include "tributary/config/resolve.h"
#include "tributary/config/security_settings.h"
#include "tributary/control/image.h"
#include "tributary/transport/tls.h"

namespace tributary::broker {

class NodeTls {
 public:
  explicit NodeTls(ShardContext& context);
  ~NodeTls();

  // These are called at the start, before any thread runs and before the node has an id or metadata.
  Result<std::shared_ptr<const transport::TlsServer>> server(const config::Listener& listener);
  // For connections to this listener of other nodes.
  Result<std::shared_ptr<const transport::TlsClient>> client(const std::string& listener);
  // For a link's credentials. Any thread.
  Result<std::shared_ptr<const transport::TlsClient>> client(const config::SecuritySettings& settings);

  // Called on the control thread with each image, from the first one that this node replays.
  void reconfigure(const control::ImagePtr& image);
  void report(MetricSink& sink) const;  // any thread

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace tributary::broker
