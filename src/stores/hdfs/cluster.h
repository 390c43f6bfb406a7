// Sends requests to the nodes of a cluster. Any thread.
#pragma once
#include <atomic>

#include "tributary/hdfs/client.h"
#include "tributary/http/connections.h"
#include "tributary/http/uri.h"

namespace tributary::hdfs {

struct Operation {
  std::string method;
  std::string path;
  http::Parameters parameters;
};

// Returns the request that sends a file to the address that a name node has given for it.
http::Request upload_request(const std::string& address, ByteView content, bool kerberos);

class Cluster {
 public:
  explicit Cluster(ClientOptions options);

  // Asks the active name node. If a name node cannot answer, the next one is asked.
  Result<http::Answer> ask(const Operation& operation, http::Deadline deadline);
  // Sends a file to the address that a name node has given for it.
  const std::string& active_node() const { return options_.name_nodes.at(active_); }
  Status upload(const std::string& address, ByteView content, http::Deadline deadline);

  const ClientOptions& options() const { return options_; }

 private:
  Result<http::Request> request_for(const Operation& operation) const;
  Result<http::Answer> exchange(const http::Request& request, std::string_view node, http::Deadline deadline);

  const ClientOptions options_;
  http::Connections connections_;
  std::atomic<size_t> active_ = 0;  // the name node that has answered
};

}  // namespace tributary::hdfs
