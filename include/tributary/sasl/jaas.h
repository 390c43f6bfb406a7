// Login modules in the syntax of Java's JAAS, as sasl.jaas.config and JAAS files have them.
#pragma once
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/result.h"

namespace tributary::sasl {

inline constexpr std::string_view kPlainModule = "org.apache.kafka.common.security.plain.PlainLoginModule";
inline constexpr std::string_view kScramModule = "org.apache.kafka.common.security.scram.ScramLoginModule";
inline constexpr std::string_view kOAuthModule =
    "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule";
inline constexpr std::string_view kKerberosModule = "com.sun.security.auth.module.Krb5LoginModule";

using JaasOptions = std::map<std::string, std::string, std::less<>>;

struct JaasModule {
  std::string name;  // of the Java class
  JaasOptions options;

  std::string option(std::string_view key) const;  // empty if it is not there
  bool is_true(std::string_view key) const;
  bool operator==(const JaasModule&) const = default;
};
using JaasSections = std::map<std::string, std::vector<JaasModule>, std::less<>>;

// The text must have exactly one module. An error gives a position, and quotes nothing of the text.
Result<JaasModule> parse_jaas_module(std::string_view text);
// The reverse: quotes and escapes the options.
std::string to_text(const JaasModule& module);

// Reads sections such as KafkaServer { MODULE... }; and reports errors in the same way.
Result<JaasSections> parse_jaas_file(std::string_view text);
// Reads NAME=VALUE NAME="VALUE" without a module, a semicolon or comments.
Result<JaasOptions> parse_jaas_options(std::string_view text);

}  // namespace tributary::sasl
