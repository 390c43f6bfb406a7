// Says which rights a command needs. A broker that refuses a request names only the kind of resource.
#pragma once
#include <string>
#include <string_view>

namespace tributary::cli {

// Collects the kinds of resources for which a run was refused.
class MissingRights {
 public:
  // Looks for Kafka's names of authorization errors in a message for the user.
  void notice(std::string_view message);
  // `command` is such as "topic create". Returns an empty text if nothing was refused.
  std::string explain(std::string_view command) const;

 private:
  bool topic_ = false, group_ = false, cluster_ = false;
};

}  // namespace tributary::cli
