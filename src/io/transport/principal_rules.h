// ssl.principal.mapping.rules: how the subject of a client's certificate becomes a user name.
#pragma once
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/result.h"

namespace tributary::transport {

class PrincipalRules {
 public:
  // Rules are DEFAULT or RULE:regex/replacement/[L|U], with commas between them.
  static Result<PrincipalRules> parse(std::string_view text);
  // The first rule that matches the whole subject counts. Returns null if there is none.
  std::optional<std::string> apply(std::string_view subject) const;

  struct Rule;

 private:
  std::vector<std::shared_ptr<const Rule>> rules_;  // null stands for DEFAULT
};

}  // namespace tributary::transport
