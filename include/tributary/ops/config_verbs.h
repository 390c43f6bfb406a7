// Declares the verbs of `tributary config`, for topics, groups, single brokers and the defaults of all
// brokers.
#pragma once
#include <string>
#include <vector>

#include "tributary/ops/session.h"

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
Status config_list(Session& session, const ConfigListOptions& options);
Status config_get(Session& session, const ConfigListOptions& options);

struct ConfigChangeOptions {
  ConfigTarget target;
  std::vector<std::string> items;  // key=value for set, keys for unset
  bool dry_run = false;
};
Status config_set(Session& session, const ConfigChangeOptions& options);
Status config_unset(Session& session, const ConfigChangeOptions& options);

}  // namespace tributary::ops
