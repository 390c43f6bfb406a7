// The HTTP API: it runs the operations of `ops` against the node's own cluster, as any other client would,
// and returns their results as JSON. docs/openapi.yaml describes the routes. Any thread.
#pragma once
#include <memory>

#include "tributary/admin/http_server.h"
#include "tributary/client/cluster.h"
#include "tributary/ops/registry_options.h"
#include "tributary/security/rule.h"

namespace tributary::web {

struct NodeFacts {
  int32_t id = -1;
  std::string version, region;
  bool has_access_rules = false;
};

// The broker that serves the API. The other methods are called only after cluster() has succeeded.
class Node {
 public:
  virtual ~Node() = default;

  // Fails with the reason why there is no broker to ask.
  virtual Result<client::ClusterOptions> cluster() const = 0;
  virtual NodeFacts facts() const = 0;
  virtual ops::RegistryOptions registry() const { return {}; }
  // Decides as for a Kafka client with the caller's name and address. A viewer needs a rule that names it.
  // What a list leaves out is not audited.
  virtual bool allows(const admin::HttpRequest& request, security::AclOperation operation,
                      std::string_view topic, bool is_audited) const = 0;
};

class SharedAnswers;

class HttpApi {
 public:
  explicit HttpApi(const Node& node);
  ~HttpApi();

  static admin::Treatment treatment_of(const admin::HttpRequest& request);
  // The caller has the role that the request needs. Blocks for up to half a minute for each broker that does
  // not answer.
  admin::HttpResponse answer(const admin::HttpRequest& request) const;

 private:
  const Node& node_;
  std::unique_ptr<SharedAnswers> shared_;
};

}  // namespace tributary::web
