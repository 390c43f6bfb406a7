// Login modules in the syntax of Java's JAAS, as sasl.jaas.config has them.
#pragma once
#include <map>
#include <string>
#include <string_view>

#include "tributary/base/result.h"

namespace tributary::sasl {

struct JaasModule {
  std::string name;  // of the Java class
  std::map<std::string, std::string, std::less<>> options;
  bool operator==(const JaasModule&) const = default;
};

// The text must have exactly one module. An error gives a position, and quotes nothing of the text.
Result<JaasModule> parse_jaas_module(std::string_view text);
// The reverse: quotes and escapes the options.
std::string to_text(const JaasModule& module);

}  // namespace tributary::sasl
