// Says which rights a command needs. A broker that refuses a request names only the kind of resource.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "tributary/base/result.h"

namespace tributary::client {
class Cluster;
}

namespace tributary::ops {

// Returns whether a broker has accepted the login, but refused the request. All others would do the same.
bool lacks_a_right(client::Cluster& cluster, int32_t broker, const Error& error);

// Collects the kinds of resources for which a run was refused.
class MissingRights {
 public:
  // Looks for Kafka's names of authorization errors in a message for the user.
  void notice(std::string_view message);
  // `command` is such as "topic create". Returns an empty text if nothing was refused.
  std::string explain(std::string_view command) const;

 private:
  bool topic_ = false, group_ = false, cluster_ = false, transactional_id_ = false;
};

}  // namespace tributary::ops
