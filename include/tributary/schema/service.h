// The registry's REST API, wherever it runs: in this process, on a broker, or at somebody else's URL.
#pragma once
#include <string>

#include "tributary/base/result.h"

namespace tributary::schema {

struct Call {
  std::string method;
  std::string target;  // the path and the query, percent-encoded
  std::string body = {};
};

struct Reply {
  int status = 200;
  std::string body;  // JSON
};

class Service {
 public:
  virtual ~Service() = default;
  // Blocks. Fails only if there is no reply: with kUnsupported if the cluster has no registry.
  virtual Result<Reply> call(const Call& call) = 0;
};

// The access rules for a subject are those of the topic with this prefix and its name.
inline constexpr std::string_view kSubjectRulePrefix = "@schema:";

}  // namespace tributary::schema
