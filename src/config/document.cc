#include "tributary/config/document.h"

#include <fmt/format.h>

#include "collect.h"
#include "tributary/config/setting.h"
#include "unsupported.h"

namespace tributary::config {
namespace {

std::string_view scope_name(Scope scope) {
  switch (scope) {
    case Scope::kReadOnly:
      return "restart";
    case Scope::kPerBroker:
      return "per broker";
    case Scope::kClusterWide:
      return "cluster-wide";
  }
  return "";
}

// A single-quoted YAML scalar. No default contains a quote or a variable.
std::string quoted(std::string_view text) { return fmt::format("'{}'", text); }

bool is_number(ValueType type) {
  return type != ValueType::kString && type != ValueType::kList && type != ValueType::kClass &&
         type != ValueType::kPassword;
}

std::string default_line(const Setting& setting) {
  if (!setting.default_value) return fmt::format("# {}:\n", setting.name);
  const auto value = *setting.default_value;
  if (value.empty() && setting.allowed.starts_with('+')) return fmt::format("# {}:\n", setting.name);
  return fmt::format("{}: {}\n", setting.name, is_number(setting.type) ? std::string(value) : quoted(value));
}

// Kafka writes "no limit" as the largest number of a type.
std::string_view readable(std::string_view value) {
  if (value == "9223372036854775807" || value == "2147483647" || value.starts_with("1.7976931348623157E308"))
    return "no limit";
  return value;
}

template <typename Row>
std::string default_cell(const Row& row) {
  if (!row.default_value) return "";
  if (row.default_value->empty()) return "empty";
  return fmt::format("`{}`", readable(*row.default_value));
}

std::string escape_bars(std::string_view text) {
  std::string out;
  for (const char c : text) out.append(c == '|' ? "\\|" : std::string(1, c));
  return out;
}

template <typename Row>
std::string type_cell(const Row& row) {
  std::string text(type_name(row.type));
  if (row.unit != Unit::kNone) text.append(", ").append(unit_name(row.unit));
  if (row.allowed.size() > 1 && !row.allowed.starts_with('@'))
    text.append(fmt::format(" `{}`", row.allowed.starts_with('+') ? row.allowed.substr(1) : row.allowed));
  return escape_bars(text);
}

// The table has Kafka's scopes, but this broker refuses some of those changes.
std::string_view change_by_request(const Setting& setting) {
  const bool is_of_store = is_dynamic_store_setting(fmt::format("listener.name.any.{}", setting.name));
  if (is_of_store) return "per listener";
  return setting.only_at_start || check_dynamic_update(setting.name, false) ? "" : scope_name(setting.scope);
}

std::string change_cell(const Setting& setting) {
  if (setting.standing != Standing::kActive) return "";
  const std::string_view by_request = change_by_request(setting);
  if (by_request.empty()) return setting.reloadable ? "SIGHUP" : "restart";
  return fmt::format("{}{}", by_request, setting.reloadable ? ", SIGHUP" : "");
}

std::string broker_table(auto keep) {
  std::string text = "| Setting | Type | Default | Change | |\n|---|---|---|---|---|\n";
  for (const Setting& setting : broker_settings())
    if (keep(setting))
      text += fmt::format("| `{}` | {} | {} | {} | {}{} |\n", setting.name, type_cell(setting),
                          default_cell(setting), change_cell(setting), setting.doc,
                          is_for_each_listener(setting) ? " *Can also be set per listener.*" : "");
  return text;
}

std::string with_standing(Standing standing) {
  return broker_table([=](const Setting& s) { return s.standing == standing && !s.own; });
}

std::string synonym_cell(const TopicSetting& setting) {
  std::string text;
  for (const Synonym& synonym : setting.synonyms)
    text.append(text.empty() ? "" : ", ").append(fmt::format("`{}`", synonym.broker_name));
  return text;
}

std::string topic_table() {
  std::string text = "| Setting | Type | Default | Default set by | |\n|---|---|---|---|---|\n";
  for (const TopicSetting& setting : topic_settings())
    if (setting.listed)
      text += fmt::format("| `{}` | {} | {} | {} | {} |\n", setting.name, type_cell(setting),
                          default_cell(setting), synonym_cell(setting), setting.doc);
  return text;
}

constexpr std::string_view kIntroduction = R"(# Configuration

This page is generated from the table of settings by `tributaryd --print-config-docs`. Change the table, not the page.

Settings come from YAML files (`--config FILE`), Java properties files such as Kafka's `server.properties` (`--properties FILE`)
and `--set name=value`. Files of one kind are merged in order; properties override YAML, and `--set` overrides both. Dynamic settings,
which are changed in the running cluster, override all of them. If the configuration is invalid, the broker lists all errors and exits
with status 78. `--check-config` runs the same check without starting the broker.

`tributaryd server.properties --override name=value` works as with Kafka. Without any of these, the settings can come from
[the variables of Kafka's images](../start/kafka-image.md#how-variables-become-settings).

Settings have the same names as in Kafka. In YAML, a dotted name can also be written as nested keys:

```yaml
log.segment.bytes: 64MiB
log:
  retention: {ms: 7d}
listeners:
  - {name: CLIENTS, port: 9092}
  - {name: INTERNAL, host: '::1', port: 9192}
advertised.listeners:
  - {name: CLIENTS, host: '${HOST:-localhost}', port: 9092}
  - {name: INTERNAL, host: '::1', port: 9192}
inter.broker.listener.name: INTERNAL
```

- Sizes accept `B KiB MiB GiB TiB` and `kB MB GB TB`, durations `ms s m h d w`. A plain number is in the setting's own unit.
  Properties files accept plain numbers only, as in Kafka.
- Booleans are `true` and `false`. Lists are YAML lists, or comma-separated strings. Unknown and duplicate keys are errors in YAML and
  `--set`. In a properties file an unknown key causes a warning, unless it looks like a retention setting.
- Files are UTF-8, with or without a byte order mark and with any line endings. YAML files may also be UTF-16 with a byte order mark.
  Comments may be in any encoding.
- A listener is a map of `name`, `host` (default: all interfaces), `port` and `protocol` (default: plaintext), or text as in
  Kafka: `INTERNAL://[::1]:9192`.
- `${NAME}` and `${NAME:-default}` in YAML values stand for environment variables. `${NAME:+text}` is `text` if
  the variable has a value, and empty otherwise. `$${` is a literal `${`.
- A secret can be read from a file: in YAML, add `_file` to its key and give the path. The files of key stores and trust stores
  are [watched](../operate/tls.md#replace-certificates).
- `listener.name.<listener>.<setting>`, with the listener in lower case, applies to that listener only. The table marks the
  settings that allow it with *Can also be set per listener*; any other setting with this prefix causes a warning at startup.
- `links` is a map of links to other clusters; [regions.md](../guides/regions.md) shows examples. Each becomes a setting
  `tributary.link.NAME` with JSON as its value, which can also be set directly.
- `topics`, `users`, `acls` and `quotas` [declare the cluster's resources](../guides/declarations.md).
- In a Marathon task, `advertised.listeners` is derived from `HOST` and `PORT_*` unless it is set, and CPUs and memory are those of the
  app. The broker does not start if a host port is not mapped to the listener that it is advertised for.
- `controller.quorum.bootstrap.servers` determines which cluster a node with the role `controller` belongs to. If it is not set, the
  node forms a single-node cluster. If it lists several controllers, including this node, they form a cluster together; see
  [clusters.md](../operate/clusters.md).
  If it lists only one other controller, the node does not start; set `process.roles=broker` to join that controller's cluster.

The column *Change* shows how a new value takes effect:

- `restart`: edit the configuration file and restart the broker.
- `per broker` and `cluster-wide`: change the setting dynamically, with `tributary config set` or `kafka-configs.sh`.
- `per listener`: change it dynamically, with the listener prefix.
- `SIGHUP`: edit the configuration file and send SIGHUP to reload it.
)";

}  // namespace

std::string print_defaults() {
  std::string active = "# All settings that have an effect, with their defaults.\n";
  std::string others = "\n# These are accepted, but have no effect.\n";
  for (const Setting& setting : broker_settings()) {
    const std::string line = default_line(setting);
    if (setting.standing == Standing::kActive) {
      active += fmt::format("\n# {}\n{}", setting.doc, line);
    } else if (setting.standing == Standing::kUnbuilt || setting.standing == Standing::kIgnored) {
      others += line.starts_with('#') ? line : "# " + line;
    }
  }
  return active + others;
}

std::string config_docs_markdown() {
  std::string text(kIntroduction);
  text += "\n## Settings that Kafka does not have\n\n" + broker_table([](const Setting& s) { return s.own; });
  text +=
      "\n"
      "## Topics\n\n"
      "The broker settings in the column *Default set by* change the default of a topic setting. The first "
      "one that is set applies.\n\n" +
      topic_table();
  text += "\n## Brokers\n\n" + with_standing(Standing::kActive);
  text +=
      "\n"
      "## No effect yet\n\n"
      "The broker does not read these settings. They are accepted, and the broker logs a warning at startup "
      "if one differs from its default.\n\n" +
      with_standing(Standing::kUnbuilt);
  text +=
      "\n"
      "## Security settings that are not supported\n\n"
      "The broker does not start if one of these settings differs from its default, because it cannot "
      "provide the protection that the setting asks for.\n\n" +
      with_standing(Standing::kSecurity);
  text +=
      "\n"
      "## Ignored\n\n"
      "These settings have no meaning in this broker. The broker logs a warning at startup if one differs "
      "from its default.\n\n" +
      with_standing(Standing::kIgnored);
  return text;
}

}  // namespace tributary::config
