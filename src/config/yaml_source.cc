// Reads settings from a YAML tree: nested keys become dotted names, lists are joined, listeners may be maps.
#include <fmt/format.h>

#include <map>

#include "collect.h"
#include "listeners.h"
#include "secret_files.h"
#include "substitute.h"
#include "text.h"
#include "tributary/base/endpoint.h"
#include "tributary/config/yaml_tree.h"
#include "yaml_declarations.h"
#include "yaml_json.h"

namespace tributary::config {
namespace {

constexpr std::string_view kProtocolMap = "listener.security.protocol.map";
constexpr std::string_view kLinks = "links.";

bool is_listener_list(std::string_view name) { return name == "listeners" || name == "advertised.listeners"; }

bool is_prefix(std::string_view path) {
  const std::string prefix = fmt::format("{}.", path);
  if (prefix.starts_with("listener.name.") || prefix.starts_with(kCredentialsPrefix) || prefix == kLinks)
    return true;
  return std::ranges::any_of(broker_settings(), [&](const Setting& s) { return s.name.starts_with(prefix); });
}

class YamlLoader {
 public:
  YamlLoader(const std::string& path, const Surroundings& surroundings, Collector& collector)
      : path_(path), surroundings_(surroundings), collector_(collector) {}

  void load(std::string_view text) {
    std::vector<YamlError> errors;
    const YamlNode root = parse_yaml(text, errors);
    for (YamlError& e : errors) error(e.position, std::move(e.text));
    if (root.kind == YamlNode::Kind::kMap) {
      walk(root, "");
    } else if (root.kind != YamlNode::Kind::kNull) {
      const bool is_properties = root.text.find('=') != std::string::npos;
      error(root.position,
            fmt::format("expected settings as \"name: value\"{}",
                        is_properties ? "; use --properties for a file with name=value lines" : ""));
    }
    keep_protocols();
  }

 private:
  std::string where(Position position) const {
    return fmt::format("{}:{}:{}", path_, position.line, position.column);
  }
  void error(Position position, std::string text) { collector_.error(where(position), std::move(text)); }
  Origin origin(Position position) const { return {Source::kYaml, where(position)}; }

  // In {password: a,b}, b is a key without a value. An error must not quote it.
  bool is_rest_of_secret(const YamlNode& map, size_t i, const std::string& prefix) {
    const Setting* before = setting_of(prefix + map.keys[i - 1].first);
    return before != nullptr && before->secret() && map.items[i].kind == YamlNode::Kind::kNull &&
           map.keys[i].second.line == map.keys[i - 1].second.line;
  }

  void walk(const YamlNode& map, const std::string& prefix) {
    std::map<std::string_view, Position> seen;
    for (size_t i = 0; i < map.items.size(); ++i) {
      const auto& [key, position] = map.keys[i];
      if (key.empty()) continue;  // already reported as an error
      if (i > 0 && is_rest_of_secret(map, i, prefix))
        return error(position,
                     "an unquoted comma ends the secret before this position; put the secret in quotes");
      const auto [first, fresh] = seen.emplace(key, position);
      if (!fresh) {
        error(position, fmt::format("duplicate key \"{}\", first at line {}", key, first->second.line));
        continue;
      }
      visit(prefix + key, position, map.items[i]);
    }
  }

  void visit(const std::string& name, Position position, const YamlNode& value) {
    if (std::ranges::count(kDeclarationSections, name) > 0)
      return read_declarations(name, value, path_, surroundings_, collector_);
    if (!collector_.reads_settings() &&
        (name.starts_with(kLinks) || is_prefix(name) || setting_of(name) || secret_behind(name)))
      return;
    if (name.starts_with(kLinks)) return set_link(name.substr(kLinks.size()), position, value);
    if (value.kind == YamlNode::Kind::kMap && !setting_of(name) && !is_prefix(name))
      return unknown(name, position, value);
    if (value.kind == YamlNode::Kind::kMap) return descend(name, position, value);
    if (const Setting* setting = setting_of(name)) return set(name, *setting, position, value);
    if (const Setting* setting = secret_behind(name)) return set_from_file(name, *setting, position, value);
    unknown(name, position, value);
  }

  void descend(const std::string& name, Position position, const YamlNode& value) {
    if (!is_prefix(name)) return error(position, fmt::format("{} needs a value, not a map", name));
    walk(value, name + ".");
  }

  // Follows a map under a misspelt key down to the full name, so that the error can suggest a known name.
  void unknown(const std::string& name, Position position, const YamlNode& value) {
    const bool is_section = std::ranges::count(kDeclarationSections, name + "s") > 0;
    if (!is_section && value.kind == YamlNode::Kind::kMap && value.items.size() == 1 &&
        !value.keys[0].first.empty())
      return unknown(name + "." + value.keys[0].first, position, value.items[0]);
    if (is_prefix(name))
      return error(position,
                   fmt::format("{} is a group of settings; write them below it as \"name: value\"", name));
    error(position, collector_.unknown_setting(name));
  }

  bool claim(const std::string& name, Position position) {
    const auto [first, fresh] = set_.emplace(name, position);
    if (!fresh) error(position, fmt::format("{} is already set at line {}", name, first->second.line));
    return fresh;
  }

  void set(const std::string& name, const Setting& setting, Position position, const YamlNode& value) {
    if (!claim(name, position)) return;
    switch (value.kind) {
      case YamlNode::Kind::kNull:
        return error(position, fmt::format("{} has no value", name));
      case YamlNode::Kind::kScalar:
        return set_scalar(name, setting, value);
      case YamlNode::Kind::kSequence:
        return set_sequence(name, setting, value);
      case YamlNode::Kind::kMap:
        return;
    }
  }

  std::optional<std::string> text_of(const YamlNode& value) {
    if (value.kind != YamlNode::Kind::kScalar) {
      error(value.position, "expected a plain value");
      return std::nullopt;
    }
    auto text = substitute(value.text, surroundings_);
    if (text) return *std::move(text);
    error(value.position, text.error().message);
    return std::nullopt;
  }

  void set_scalar(const std::string& name, const Setting& setting, const YamlNode& value) {
    if (const auto text = text_of(value))
      collector_.assign(name, setting, *text, Syntax::kUnits, origin(value.position));
  }

  void set_sequence(const std::string& name, const Setting& setting, const YamlNode& value) {
    if (setting.type != ValueType::kList)
      return error(value.position, fmt::format("{} needs one value, not a list", name));
    std::vector<std::string> elements;
    for (const YamlNode& item : value.items) {
      const bool map = item.kind == YamlNode::Kind::kMap && is_listener_list(name);
      const auto text = map ? listener_text(item) : text_of(item);
      if (!text) return;
      if (text->find(',') != std::string::npos)
        return error(item.position, "list elements must not contain commas");
      elements.push_back(*text);
    }
    collector_.assign(name, setting, join_list(elements), Syntax::kUnits, origin(value.position));
  }

  // Converts {name: INTERNAL, host: 0.0.0.0, port: 9192, protocol: PLAINTEXT} to Kafka's form.
  std::optional<std::string> listener_text(const YamlNode& map) {
    std::map<std::string_view, std::string> fields;
    for (size_t i = 0; i < map.items.size(); ++i) {
      const auto& [key, position] = map.keys[i];
      if (key != "name" && key != "host" && key != "port" && key != "protocol") {
        error(position,
              fmt::format("unknown key \"{}\" in a listener; use name, host, port and protocol", key));
        return std::nullopt;
      }
      const auto text = text_of(map.items[i]);
      if (!text) return std::nullopt;
      if (!fields.emplace(key, *text).second) {
        error(position, fmt::format("duplicate key \"{}\"", key));
        return std::nullopt;
      }
    }
    if (!fields.contains("name") || !fields.contains("port")) {
      error(map.position, "a listener needs a name and a port");
      return std::nullopt;
    }
    remember_protocol(fields, map.position);
    return fmt::format("{}://{}:{}", fields["name"], with_brackets(fields["host"]), fields["port"]);
  }

  // A listener whose name is not a protocol is plaintext unless it sets a protocol.
  void remember_protocol(std::map<std::string_view, std::string>& fields, Position position) {
    const bool given = fields.contains("protocol");
    if (!given && parse_protocol(to_upper(fields["name"]))) return;
    protocols_.push_back({fields["name"], given ? fields["protocol"] : "PLAINTEXT", position, given});
  }

  bool is_given_elsewhere(std::string_view name) const {
    return std::ranges::any_of(
        protocols_, [&](const Protocol& p) { return p.given && to_upper(p.name) == to_upper(name); });
  }

  // The file's map may name listeners that this node does not have, such as that of the controllers.
  void add_to_map(const Setting& map) {
    std::vector<std::string> pairs = split_list(collector_.values().get_string(kProtocolMap));
    const auto in_file = static_cast<ptrdiff_t>(pairs.size());
    for (const Protocol& p : protocols_) {
      if (!p.given) continue;
      const auto is_its = [&](const std::string& pair) {
        return to_upper(trim(pair.substr(0, pair.find(':')))) == to_upper(p.name);
      };
      if (std::any_of(pairs.begin(), pairs.begin() + in_file, is_its))
        return error(p.position,
                     fmt::format("set protocols either here or in {}, not in both", kProtocolMap));
      std::string pair = fmt::format("{}:{}", to_upper(p.name), to_upper(p.protocol));
      if (std::ranges::count(pairs, pair) == 0) pairs.push_back(std::move(pair));
    }
    if (std::ssize(pairs) > in_file)
      collector_.assign(kProtocolMap, map, join_list(pairs), Syntax::kUnits,
                        collector_.values().origin(kProtocolMap));
  }

  // Adds the listeners' protocols to the file's map, or else to Kafka's default map.
  void keep_protocols() {
    const Setting& map = *find_setting(kProtocolMap);
    if (set_.contains(std::string(kProtocolMap))) return add_to_map(map);
    if (protocols_.empty()) return;
    std::vector<std::string> pairs;
    for (const Protocol& p : protocols_) {
      if (!p.given && is_given_elsewhere(p.name)) continue;
      std::string pair = fmt::format("{}:{}", to_upper(p.name), to_upper(p.protocol));
      if (std::ranges::find(pairs, pair) == pairs.end()) pairs.push_back(std::move(pair));
    }
    for (const std::string& pair : split_list(*map.default_value)) {
      const std::string_view own_name = std::string_view(pair).substr(0, pair.find(':') + 1);
      if (std::ranges::none_of(pairs, [&](const std::string& p) { return p.starts_with(own_name); }))
        pairs.push_back(pair);
    }
    collector_.assign(kProtocolMap, map, join_list(pairs), Syntax::kUnits, origin(protocols_[0].position));
  }

  // Passes a link's definition on as JSON. The links check what is in it.
  void set_link(const std::string& link, Position position, const YamlNode& value) {
    const std::string name = fmt::format("{}{}", kLinkPrefix, link);
    if (!claim(name, position)) return;
    std::vector<YamlError> errors;
    const std::string json = to_json(value, surroundings_, errors);
    for (YamlError& e : errors) error(e.position, std::move(e.text));
    if (errors.empty()) collector_.assign(name, *setting_of(name), json, Syntax::kUnits, origin(position));
  }

  const Setting* secret_behind(std::string_view name) const {
    if (!name.ends_with(kFileSuffix)) return nullptr;
    const Setting* setting = setting_of(name.substr(0, name.size() - kFileSuffix.size()));
    return setting && setting->secret() ? setting : nullptr;
  }

  void set_from_file(const std::string& name, const Setting& setting, Position position,
                     const YamlNode& value) {
    const std::string plain_name = name.substr(0, name.size() - kFileSuffix.size());
    if (!claim(plain_name, position)) return;
    const auto file = text_of(value);
    if (!file) return;
    const auto secret = read_text(*file, surroundings_);
    if (!secret) return error(value.position, secret.error().message);
    collector_.assign(plain_name, setting, *secret, Syntax::kUnits, read_from(origin(value.position), *file));
  }

  struct Protocol {
    std::string name, protocol;
    Position position;
    bool given;  // in the file, not assumed
  };

  const std::string& path_;
  const Surroundings& surroundings_;
  Collector& collector_;
  std::map<std::string, Position> set_;
  std::vector<Protocol> protocols_;
};

}  // namespace

void load_yaml(const std::string& path, std::string_view text, const Surroundings& surroundings,
               Collector& collector) {
  YamlLoader(path, surroundings, collector).load(text);
}

}  // namespace tributary::config
