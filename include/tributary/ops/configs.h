// Describes and alters the configuration of topics, groups and brokers.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/ops/session.h"

namespace tributary::ops {

inline constexpr std::string_view kDefaultReplicationFactor = "default.replication.factor";

struct ConfigResource {
  enum class Type : int8_t { kTopic = 2, kBroker = 4, kClientMetrics = 16, kGroup = 32 };
  Type type = Type::kTopic;
  std::string name;  // a broker's id, or empty for the defaults of all brokers

  std::string_view type_name() const;
  std::string to_string() const;  // returns topic 'x', broker 1 or broker defaults
};

struct ConfigSynonym {
  std::string name;
  std::optional<std::string> value;
  int8_t source;
};

struct ConfigEntry {
  std::string name;
  std::optional<std::string> value;  // missing if the value is sensitive or null
  int8_t source = 0;
  bool read_only = false;
  bool sensitive = false;
  std::vector<ConfigSynonym> synonyms;  // begin with the value in effect

  bool is_default() const;
};

// Reads settings, sorted by name; all of them if `keys` is empty. A resource that fails is reported, and its
// list is empty. With `via`, that broker is asked.
using ConfigEntries = std::vector<ConfigEntry>;
Result<std::vector<ConfigEntries>> describe_configs(Session& session,
                                                    const std::vector<ConfigResource>& resources,
                                                    const std::vector<std::string>& keys,
                                                    std::optional<int32_t> via = {});
// Reads one value without reporting errors. It is empty if the broker does not return one.
Result<std::string> read_config(Cluster& cluster, const ConfigResource& resource, const std::string& key);
// The same for several values, in one request.
Result<std::map<std::string, std::string>> read_config_values(Cluster& cluster,
                                                              const ConfigResource& resource,
                                                              const std::vector<std::string>& keys);

enum class ConfigOperation : int8_t { kSet = 0, kDelete = 1, kAppend = 2, kSubtract = 3 };
struct ConfigChange {
  ConfigOperation operation;
  std::string name;
  std::string value;         // empty for kDelete
  std::string only_if = {};  // see wire::kOnlyIfTag; empty: no condition
};
// Parses `key=value`. Values such as 7d and 10GiB become the plain numbers that Kafka's APIs take. A key that
// is set to two values is an error.
Result<ConfigChange> parse_assignment(std::string_view text, ConfigOperation operation);
Result<std::vector<ConfigChange>> parse_assignments(const std::vector<std::string>& texts,
                                                    ConfigOperation operation);

enum class Commitment { kReally, kDryRun };
struct ConfigOutcome {
  ConfigResource resource;
  wire::ErrorCode error{};
  std::string message;
};
// Appends the outcome of each resource to `outcomes`, even if an error ends the change early. Each broker
// gets the changes of its own settings, unless `via` names who is asked.
Status change_configs(Cluster& cluster, const std::vector<ConfigResource>& resources,
                      const std::vector<ConfigChange>& changes, Commitment commitment,
                      std::vector<ConfigOutcome>& outcomes, std::optional<int32_t> via = {});
// Reports the resources that were not changed. If only some have answered, the report ends early. A dry run
// says which values would change, and which records would be deleted.
Result<std::vector<ConfigOutcome>> alter_configs(Session& session,
                                                 const std::vector<ConfigResource>& resources,
                                                 const std::vector<ConfigChange>& changes,
                                                 Commitment commitment);

std::string_view source_name(int8_t source);
Json to_json(const ConfigEntry& entry);
Json to_json(const ConfigOutcome& outcome);

}  // namespace tributary::ops
