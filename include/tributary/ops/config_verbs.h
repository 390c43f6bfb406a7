// Declares the verbs of `tributary config`, for topics, groups, single brokers and the defaults of all
// brokers.
#pragma once
#include <string>
#include <vector>

#include "tributary/ops/configs.h"

namespace tributary::ops {

struct ConfigTarget {
  std::vector<std::string> topics;
  std::vector<std::string> groups;
  std::vector<int32_t> brokers;
  bool defaults = false;
  std::string entity_type, entity_name;  // the same in the form of kafka-configs.sh
};

struct ConfigListOptions {
  ConfigTarget target;
  std::vector<std::string> keys;  // for get
  bool all = false;               // makes list include defaults
};
struct ResourceConfigs {
  ConfigResource resource;
  ConfigEntries configs;
};
Json to_json(const ResourceConfigs& listed);
Result<std::vector<ResourceConfigs>> config_list(Session& session, const ConfigListOptions& options);
Result<std::vector<ResourceConfigs>> config_get(Session& session, const ConfigListOptions& options);

struct ConfigChangeOptions {
  ConfigTarget target;
  std::vector<std::string> items;  // key=value for set, keys for unset
  bool dry_run = false;
};
Result<std::vector<ConfigOutcome>> config_set(Session& session, const ConfigChangeOptions& options);
Result<std::vector<ConfigOutcome>> config_unset(Session& session, const ConfigChangeOptions& options);

}  // namespace tributary::ops
