// Reads the configuration: YAML files, then properties files, then Kafka's variables or --override, then
// --set; later ones override earlier ones. Collects all errors instead of stopping at the first.
#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/result.h"
#include "tributary/config/values.h"

namespace tributary::config {

// The exit code for an invalid configuration (EX_CONFIG of sysexits.h). Another start would not help.
inline constexpr int kExitConfigError = 78;

struct ConfigError {
  std::string where;  // "region.yaml:14:9"
  std::string text;
};

struct LoadResult {
  Values values;
  std::vector<std::string> warnings;
  std::vector<ConfigError> errors;  // if there are any, do not use `values`
};

// What the loader may read from the machine.
struct Surroundings {
  std::function<Result<std::string>(const std::string& path)> read_file;
  std::function<std::optional<std::string>(const std::string& name)> environment;
  // Whether `host` is an address of this machine, as seen from this process.
  std::function<bool(const std::string& host)> is_own_address = [](const std::string&) { return true; };
  std::function<std::vector<std::string>()> variable_names = [] { return std::vector<std::string>(); };
  std::string_view advice_on_unset_variable = {};  // appended to that error
};
Surroundings real_surroundings();

struct Sources {
  std::vector<std::string> yaml_files;
  std::vector<std::string> properties_files;
  std::vector<std::string> overrides;             // "log.segment.bytes=64MiB"
  std::vector<std::string> kafka_overrides = {};  // these are read like lines of a properties file
  bool has_kafka_variables = false;
};

// Returns `given`, unless that is empty. Then KAFKA_* variables configure the node if they describe one, and
// else `default_file`. With that file, which means in the image, a server.properties also counts that is
// mounted where Kafka's images expect it.
Sources or_kafka_variables(Sources given, const std::string& default_file, const Surroundings& surroundings);

LoadResult load(const Sources& sources, const Surroundings& surroundings);

// Returns a line "region.yaml:14:9: text" for each error.
std::string describe(const std::vector<ConfigError>& errors);

}  // namespace tributary::config
