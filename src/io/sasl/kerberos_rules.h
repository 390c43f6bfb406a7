// sasl.kerberos.principal.to.local.rules: from a Kerberos principal to the name of a user. Any thread.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "tributary/base/result.h"

namespace re2 {
class RE2;
}

namespace tributary::sasl {

class KerberosRules {
 public:
  // Each rule is DEFAULT or RULE:[n:format](regex)s/pattern/replacement/g/L.
  static Result<KerberosRules> parse(const std::vector<std::string>& rules, std::string default_realm);
  // The first rule that applies decides.
  Result<std::string> user_of(std::string_view principal) const;

 private:
  struct Rule {
    bool is_default = false;
    size_t components = 0;
    std::string format;
    std::shared_ptr<const re2::RE2> match;    // may be null
    std::shared_ptr<const re2::RE2> pattern;  // may be null
    std::string replacement;                  // in RE2's syntax
    bool repeats = false;
    std::string letter_case;  // L, U or empty
  };

  static Result<Rule> parse_rule(const std::string& text);
  // `parts` has the realm and then the components.
  std::optional<std::string> apply(const Rule& rule, const std::vector<std::string>& parts) const;

  std::vector<Rule> rules_;
  std::string default_realm_;
};

}  // namespace tributary::sasl
