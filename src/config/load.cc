#include "tributary/config/load.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>

#include "collect.h"
#include "kafka_variables.h"
#include "marathon.h"
#include "own_address.h"
#include "quorum.h"
#include "security.h"
#include "text.h"
#include "tributary/base/properties.h"
#include "tributary/base/text_input.h"
#include "tributary/config/providers.h"
#include "tributary/config/resolve.h"
#include "unsupported.h"
#include "yaml_declarations.h"

namespace tributary::config {
namespace {

constexpr size_t kLargestFile = 4 << 20;
constexpr size_t kMostMessages = 100;

Result<std::string> read_whole_file(const std::string& path) {
  const auto refused = [&](const char* what) {
    return fail(errno == ENOENT ? Errc::kNotFound : Errc::kIo,
                fmt::format("{} {}: {}", what, path, std::strerror(errno)));
  };
  const std::unique_ptr<FILE, int (*)(FILE*)> file(std::fopen(path.c_str(), "re"), &std::fclose);
  if (!file) return refused("cannot open");
  std::string text;
  char buffer[1 << 14];
  while (const size_t count = std::fread(buffer, 1, sizeof buffer, file.get())) {
    text.append(buffer, count);
    if (text.size() > kLargestFile)
      return fail(Errc::kTooLarge, fmt::format("{} is larger than the maximum of 4 MiB", path));
  }
  if (std::ferror(file.get())) return refused("cannot read");
  return text;
}

std::optional<std::string> real_variable(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  return value ? std::optional<std::string>(value) : std::nullopt;
}

std::vector<std::string> real_variable_names() {
  std::vector<std::string> names;
  for (char** entry = environ; *entry != nullptr; ++entry)
    names.emplace_back(*entry, std::strcspn(*entry, "="));
  return names;
}

std::optional<std::string> refusal_of(std::string_view name, std::string_view value) {
  auto refusal = security_refusal(name, value);
  return refusal ? std::move(refusal) : unsupported_refusal(name, value);
}

Result<std::string> decode_kafka_properties(ByteView bytes) {
  TRIBUTARY_ASSIGN(std::string text, decode_commented_text(bytes));
  // The text has no NUL character, so the bytes can have one only if they are UTF-16.
  if (std::ranges::count(bytes, 0) == 0) return text;
  return fail(Errc::kInvalidArgument,
              "the file is UTF-16, which Kafka's tools cannot read; save it as UTF-8");
}

// Calls `load_text` with the text of each file.
void each_file(const std::vector<std::string>& paths, DecodeText decode, const Surroundings& surroundings,
               Collector& collector, decltype(load_yaml) load_text) {
  for (const std::string& path : paths) {
    const auto text = surroundings.read_file(path).and_then(
        [&](const std::string& bytes) { return decode(as_bytes(bytes)); });
    text ? load_text(path, *text, surroundings, collector) : collector.error(path, text.error().message);
  }
}

// Returns whether the value still has a reference like ${file:...}.
bool needs_a_provider(const Values::Entry& entry) {
  const size_t start = entry.value.find("${");
  return entry.origin.source == Source::kProperties && start != std::string::npos &&
         entry.value.find(':', start) < entry.value.find('}', start);
}

void check_support(LoadResult& result) {
  const bool has_providers = result.values.is_set("config.providers");
  for (const auto& [name, entry] : result.values.explicit_values()) {
    const auto refuse = [&, where = entry.origin.where](std::string why) {
      result.errors.push_back({where, std::move(why)});
    };
    if (auto refusal = refusal_of(name, entry.value)) {
      refuse(*std::move(refusal));
    } else if (has_providers && needs_a_provider(entry)) {
      refuse(fmt::format("{} refers to a provider that config.providers in the same file does not declare",
                         name));
    } else if (const auto warning = no_effect_warning(name, entry.value)) {
      result.warnings.push_back(fmt::format("{}: {}", entry.origin.where, *warning));
    }
  }
}

// node.id and broker.id mean the same number. If only one is set, the other gets its value. -1 means not set.
void share_identity(Values& values) {
  const auto share = [&](const char* from, const char* to) {
    const bool said = values.is_set(from) && values.get_int(from) >= 0;
    if (said && !values.is_set(to)) values.set(to, values.get_string(from), values.origin(from));
  };
  share("node.id", "broker.id");
  share("broker.id", "node.id");
}

void check_together(LoadResult& result, const Surroundings& surroundings) {
  const auto place_of = [&](const Complaint& complaint) {
    const Origin origin = result.values.origin(complaint.setting);
    return origin.where.empty() ? std::string(complaint.setting) : origin.where;
  };
  auto complaints = cross_check(result.values);
  for (Complaint& complaint : check_quorum(result.values, surroundings))
    complaints.push_back(std::move(complaint));
  for (const Complaint& complaint : complaints)
    result.errors.push_back({place_of(complaint), complaint.text});
  for (const Complaint& doubt : doubts_about_quorum(result.values))
    result.warnings.push_back(fmt::format("{}: {}", place_of(doubt), doubt.text));
}

void load_kafka_override(std::string_view assignment, Collector& collector) {
  const size_t equals = assignment.find('=');
  if (equals == std::string_view::npos)
    return collector.error("--override", fmt::format("expected name=value, got \"{}\"", assignment));
  load_property(trim(assignment.substr(0, equals)), assignment.substr(equals + 1), "--override", collector);
}

void load_yaml_files(const std::vector<std::string>& paths, const Surroundings& surroundings,
                     Collector& collector) {
  each_file(paths, decode_commented_text, surroundings, collector, load_yaml);
}

// Other unknown properties may be those of a plugin or of a newer Apache Kafka.
std::optional<std::string_view> misspelled_retention(std::string_view name) {
  static const std::vector<std::string_view> kKeepRecords = {
      "log.cleanup.policy",    "log.retention.bytes", "log.retention.hours",
      "log.retention.minutes", "log.retention.ms",    "offsets.retention.minutes"};
  const auto meant = nearest(name, kKeepRecords);
  return meant ? meant : nearest(fmt::format("log.{}", name), kKeepRecords);
}

}  // namespace

Result<std::string> read_text(const std::string& path, const Surroundings& surroundings, DecodeText decode) {
  TRIBUTARY_ASSIGN(const std::string bytes, surroundings.read_file(path));
  return decode_file(path, bytes, decode);
}

const Setting* setting_of(std::string_view name) {
  const auto base = listener_override_base(name);
  return find_setting(base.empty() ? name : base);
}

bool Collector::full() const {
  return result_.errors.size() >= kMostMessages || result_.warnings.size() >= kMostMessages;
}

void Collector::error(std::string where, std::string text) {
  if (result_.errors.size() > kMostMessages) return;
  if (result_.errors.size() == kMostMessages) text = "there are more errors, which are not shown";
  result_.errors.push_back({std::move(where), std::move(text)});
}

void Collector::warn(std::string_view where, std::string_view text) {
  if (result_.warnings.size() > kMostMessages) return;
  if (result_.warnings.size() == kMostMessages) text = "there are more warnings, which are not shown";
  result_.warnings.push_back(fmt::format("{}: {}", where, text));
}

std::string Collector::unknown_setting(std::string_view name) const {
  std::vector<std::string_view> names(kDeclarationSections.begin(), kDeclarationSections.end());
  for (const Setting& setting : broker_settings()) names.push_back(setting.name);
  if (std::ranges::count(kDeclarationSections, name) > 0)
    return fmt::format("only a YAML file can declare {}", name);
  return unknown(name, names);
}

std::string Collector::unknown_topic_setting(std::string_view name) const {
  std::vector<std::string_view> names;
  for (const TopicSetting& setting : topic_settings()) names.push_back(setting.name);
  return unknown(name, names);
}

std::string Collector::unknown(std::string_view name, const std::vector<std::string_view>& names) const {
  const auto near = full() ? std::nullopt : nearest(name, names);
  return fmt::format("unknown setting \"{}\"{}", name,
                     near ? fmt::format("; did you mean \"{}\"?", *near) : "");
}

void Collector::assign(std::string_view name, const Setting& setting, std::string_view value, Syntax syntax,
                       Origin origin) {
  auto normal = normalize(setting, value, syntax);
  if (!normal) return error(std::move(origin.where), std::move(normal.error().message));
  result_.values.set(name, *std::move(normal), std::move(origin));
}

void load_properties(const std::string& path, std::string_view text, const Surroundings& surroundings,
                     Collector& collector) {
  auto properties = parse_utf8_properties(text);
  if (!properties) return collector.error(path, properties.error().message);
  if (const Status resolved = resolve_providers(*properties, surroundings); !resolved)
    return collector.error(path, resolved.error().message);
  for (const Property& property : *properties)
    load_property(property.key, property.value, fmt::format("{}:{}", path, property.line), collector);
}

void load_property(std::string_view name, std::string_view value, const std::string& where,
                   Collector& collector) {
  if (const Setting* setting = setting_of(name)) {
    collector.assign(name, *setting, value, Syntax::kPlain, {Source::kProperties, where});
  } else if (auto refusal = refusal_of(name, value)) {
    collector.error(where, *std::move(refusal));
  } else if (const auto meant = misspelled_retention(name)) {
    collector.error(
        where,
        fmt::format(
            "unknown setting \"{}\"; did you mean \"{}\"? Without it, records may be deleted too early", name,
            *meant));
  } else {
    collector.warn(where, fmt::format("{} (ignored)", collector.unknown_setting(name)));
  }
}

void load_override(std::string_view assignment, Collector& collector) {
  const std::string where = "--set";
  const size_t equals = assignment.find('=');
  if (equals == std::string_view::npos)
    return collector.error(where, fmt::format("expected name=value, got \"{}\"", assignment));
  const std::string_view name = trim(assignment.substr(0, equals));
  const Setting* setting = setting_of(name);
  if (!setting) return collector.error(where, collector.unknown_setting(name));
  const Values& values = collector.values();
  const auto earlier = values.origin(name).source == Source::kCommandLine ? values.find(name) : std::nullopt;
  collector.assign(name, *setting, assignment.substr(equals + 1), Syntax::kUnits,
                   {Source::kCommandLine, where});
  // Orchestrators put an operator's settings behind their own, so this is no error.
  if (earlier && earlier != values.find(name) && setting->standing != Standing::kIgnored)
    collector.warn(where, fmt::format("{} is given more than once; only the last value applies", name));
}

Surroundings real_surroundings() {
  return {read_whole_file, real_variable, is_own_address, real_variable_names};
}

Sources or_kafka_variables(Sources given, const std::string& default_file, const Surroundings& surroundings) {
  if (!given.yaml_files.empty() || !given.properties_files.empty() || !given.overrides.empty() ||
      !given.kafka_overrides.empty())
    return given;
  if (!default_file.empty()) given.properties_files = mounted_properties(surroundings);
  given.has_kafka_variables = !given.properties_files.empty() || variables_describe_a_node(surroundings);
  if (!given.has_kafka_variables && !default_file.empty()) given.yaml_files = {default_file};
  return given;
}

LoadResult load(const Sources& sources, const Surroundings& surroundings) {
  Declarations dropped;
  return load(sources, surroundings, dropped);
}

Result<Declarations> load_declarations(const std::vector<std::string>& yaml_files,
                                       const Surroundings& surroundings) {
  LoadResult result;
  Declarations declarations;
  Collector collector(result, declarations, Collector::Reads::kDeclarations);
  load_yaml_files(yaml_files, surroundings, collector);
  if (!result.errors.empty()) return fail(Errc::kInvalidArgument, std::string(trim(describe(result.errors))));
  return declarations;
}

LoadResult load(const Sources& sources, const Surroundings& surroundings, Declarations& declarations) {
  LoadResult result;
  Collector collector(result, declarations, Collector::Reads::kAll);
  load_yaml_files(sources.yaml_files, surroundings, collector);
  each_file(sources.properties_files, decode_kafka_properties, surroundings, collector, load_properties);
  sources.has_kafka_variables ? load_kafka_variables(surroundings, collector)
                              : warn_of_kafka_variables(surroundings, collector);
  for (const std::string& assignment : sources.kafka_overrides) load_kafka_override(assignment, collector);
  for (const std::string& assignment : sources.overrides) load_override(assignment, collector);
  share_identity(result.values);
  if (const Status advertised = advertise_by_marathon(result.values, surroundings); !advertised)
    collector.error("environment", advertised.error().message);
  check_declarations(collector);
  check_support(result);
  if (result.errors.empty()) check_together(result, surroundings);
  return result;
}

std::string describe(const std::vector<ConfigError>& errors) {
  std::string text;
  for (const ConfigError& error : errors) text += fmt::format("{}: {}\n", error.where, error.text);
  return text;
}

}  // namespace tributary::config
