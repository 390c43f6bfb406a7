#include "tributary/config/daemon_arguments.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <variant>

#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"

namespace tributary::config {
namespace {

using Words = std::vector<std::string>;
using Given = DaemonArguments;

struct DaemonOption {
  std::string_view name;
  std::variant<bool Given::*, int Given::*, std::string Given::*, Words Given::*> field;
  std::string_view help;
};
constexpr std::string_view kTypeOfField[] = {"", " INT", " TEXT", " TEXT ..."};

constexpr DaemonOption kDaemonOptions[] = {
    {"--help", &Given::help, "print this help and exit; also -h"},
    {"--version", &Given::version, "print the version and exit"},
    {"--config", &Given::yaml_files, "YAML configuration file; several files are merged in order"},
    {"--properties", &Given::properties_files, "Java properties file, such as Kafka's server.properties"},
    {"--set", &Given::overrides, "set name=value; overrides configuration files and any earlier --set"},
    {"--override", &Given::kafka_overrides,
     "set name=value as kafka-server-start.sh does; an unknown name is only a warning"},
    {"--default-config", &Given::default_file,
     "YAML file to use if neither the command line nor KAFKA_* variables give a configuration"},
    {"--check-config", &Given::check_config, "check the configuration and exit"},
    {"--adopt-check", &Given::adopt_check,
     "check whether the broker can take over the data directory of a stopped Apache Kafka broker, and exit; "
     "changes nothing"},
    {"--rebuild-quorum", &Given::rebuild_quorum,
     "make this stopped node the only voter of the controller quorum, and exit; for a cluster that has "
     "permanently lost a majority of its controllers"},
    {"--dry-run", &Given::dry_run, "show what --rebuild-quorum would keep and lose; changes nothing"},
    {"--print-defaults", &Given::print_defaults, "print all settings with their defaults as YAML and exit"},
    {"--print-config-docs", &Given::print_docs, "print docs/reference/configuration.md and exit"},
    {"--print-protocol-docs", &Given::print_protocol, "print docs/reference/protocol.md and exit"},
    {"--ready-fd", &Given::ready_fd, "write READY to this file descriptor when the broker is ready"}};

// Each returns false if the text does not fit the field.
bool assign(Words& field, const std::string& text) { return field.push_back(text), true; }
bool assign(std::string& field, const std::string& text) { return field = text, true; }
bool assign(int& field, const std::string& text) {
  const auto number = parse_number<int>(text);
  return field = number.value_or(-1), number.has_value();
}
bool assign(bool& field, const std::string& text) {
  field = std::ranges::count(split("true t yes y on enable 1", ' '), to_lower(text)) > 0;
  return field || std::ranges::count(split("false f no n off disable 0", ' '), to_lower(text)) > 0;
}

}  // namespace

Result<DaemonArguments> parse_daemon_arguments(const Words& words) {
  const auto wrong = [](std::string text) { return fail(Errc::kInvalidArgument, std::move(text)); };
  DaemonArguments arguments;
  std::map<std::string, Words> seen;
  for (auto next = words.begin(); next != words.end();) {
    const std::string word = *next++;
    if (word == "--") continue;
    const bool is_yaml = word.ends_with(".yaml") || word.ends_with(".yml");
    if (!word.starts_with('-') && (is_yaml || word.ends_with(".properties") || next == words.begin() + 1)) {
      (is_yaml ? arguments.yaml_files : arguments.properties_files).push_back(word);
      continue;
    }
    const size_t equals = std::min(word.find('='), word.size());
    const std::string name = word == "-h" ? "--help" : word.substr(0, equals);
    const auto* option = std::ranges::find(kDaemonOptions, name, &DaemonOption::name);
    if (option == std::end(kDaemonOptions)) return wrong("The following argument was not expected: " + word);
    const bool is_flag = std::holds_alternative<bool Given::*>(option->field);
    const bool is_list = std::holds_alternative<Words Given::*>(option->field);
    const bool has_value = equals + 1 < word.size();
    if (!has_value && !is_flag && next == words.end()) return wrong(name + " needs a value");
    Words values{has_value ? word.substr(equals + 1) : is_flag ? "true" : *next++};
    while (is_list && next != words.end() && !next->starts_with('-')) values.push_back(*next++);
    // A flag may be repeated, unless it contradicts itself.
    if (const auto [before, is_new] = seen.emplace(name, values);
        !is_new && !is_list && (!is_flag || before->second != values))
      return wrong(name + " is given more than once; give it once");
    for (const std::string& value : values)
      if (!std::visit([&](auto field) { return assign(arguments.*field, value); }, option->field))
        return wrong(fmt::format("Could not convert: {} = {}", name, value));
  }
  if (arguments.dry_run && !arguments.rebuild_quorum) return wrong("--dry-run requires --rebuild-quorum");
  return arguments;
}

std::string daemon_help() {
  std::string text =
      "A Kafka-compatible message broker\nUsage: tributaryd [server.properties] [OPTIONS]\n\nOptions:\n";
  for (const auto& [name, field, help] : kDaemonOptions)
    text += fmt::format("  {:<28}{}\n", fmt::format("{}{}", name, kTypeOfField[field.index()]), help);
  return text;
}

}  // namespace tributary::config
