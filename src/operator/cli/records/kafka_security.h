// Gives librdkafka the same certificates and the same login as the program's own connections have.
#pragma once
#include <string>
#include <utility>
#include <vector>

#include "tributary/base/descriptor.h"
#include "tributary/base/result.h"
#include "tributary/config/security_settings.h"

namespace tributary::cli {

struct KafkaSecurity {
  std::vector<std::pair<std::string, std::string>> settings;
  Descriptor chain;  // a file in memory that the settings name
};
Result<KafkaSecurity> to_kafka_security(const config::SecuritySettings& settings);

struct BearerToken {
  std::string value;
  std::vector<std::string> extensions;  // names and values in turn
};
// Takes apart the first message of an OAUTHBEARER client (RFC 7628).
BearerToken to_bearer_token(std::string_view message);

}  // namespace tributary::cli
