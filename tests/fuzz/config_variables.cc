// Any variables give values or errors. Each line is NAME=VALUE, without the prefix KAFKA_.
#include "tributary/base/text.h"
#include "tributary/config/load.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  std::map<std::string, std::string> variables = {{"KAFKA_CFG_LISTENERS", "SASL_SSL://:9092"}};
  std::vector<std::string> names = {"KAFKA_CFG_LISTENERS"};
  for (const std::string& line : split({reinterpret_cast<const char*>(data), size}, '\n')) {
    const size_t equals = line.find('=');
    variables[names.emplace_back("KAFKA_" + line.substr(0, equals))] = line.substr(equals + 1);
  }
  config::Surroundings surroundings{
      [](const std::string& path) -> Result<std::string> { return fail(Errc::kNotFound, path); },
      [&](const std::string& name) {
        return variables.contains(name) ? std::optional(variables[name]) : std::nullopt;
      }};
  surroundings.variable_names = [&] { return names; };
  static_cast<void>(config::load(config::or_kafka_variables({}, "", surroundings), surroundings));
  return 0;
}
