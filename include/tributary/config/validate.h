// Checks values of settings and brings them into normal form.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "tributary/base/result.h"
#include "tributary/config/setting.h"

namespace tributary::config {

enum class Syntax {
  kPlain,  // plain numbers, as in properties files and AlterConfigs
  kUnits,  // also 64MiB, 7d, 250ms, as in YAML and --set
};

// Returns the value in normal form: trimmed, without units, lists without duplicates, numbers as Java prints
// them. The error has the same text as Kafka's.
Result<std::string> normalize(const Setting& setting, std::string_view value, Syntax syntax);

// The same for dynamic configuration. Unknown topic settings are errors. Unknown broker settings are
// accepted, as Kafka does for plug-ins.
Result<std::string> normalize_topic_config(std::string_view name, std::string_view value);
Result<std::string> normalize_broker_config(std::string_view name, std::string_view value);

// Returns the normal form of a value that is already stored. Kafka's controllers store values as they were
// typed. Returns an invalid value unchanged.
std::string normal_form(const TopicSetting& setting, std::string_view value);

// Returns an error text if IncrementalAlterConfigs must not change this setting of one broker, or of the
// cluster's default if `cluster_default` is set.
std::optional<std::string> check_dynamic_update(std::string_view name, bool cluster_default);

// Returns true for the settings of a listener's key store and trust store, which may change at run time.
bool is_dynamic_store_setting(std::string_view name);

// Returns a warning if running brokers ignore a new value of this setting.
std::optional<std::string> dynamic_update_warning(std::string_view name, std::string_view value);

}  // namespace tributary::config
