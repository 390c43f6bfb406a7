#include "yaml_declarations.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "substitute.h"
#include "text.h"
#include "tributary/config/units.h"
#include "tributary/security/host_address.h"
#include "tributary/security/typed_principal.h"

namespace tributary::config {
namespace {

using security::AclResourceType;
using NodeKind = YamlNode::Kind;
using Fields = std::map<std::string_view, const YamlNode*>;

constexpr int32_t kMostDeclaredPartitions = 10'000;  // a controller creates no more at once
constexpr size_t kLongestDeclaredText = 4096;
constexpr std::pair<std::string_view, AclResourceType> kRuleResources[] = {
    {"topic", AclResourceType::kTopic},
    {"group", AclResourceType::kGroup},
    {"transactional.id", AclResourceType::kTransactionalId},
    {"cluster", AclResourceType::kCluster}};

std::string_view fault_of_topic_name(const std::string& name) {
  static const RE2 kLegal("[A-Za-z0-9._-]{1,249}");
  static const RE2 kInternal("__(consumer_offsets|transaction_state|share_group_state|cluster_metadata)");
  if (!RE2::FullMatch(name, kLegal) || name == "." || name == "..")
    return "a topic name must have 1 to 249 ASCII letters, digits, '.', '_' and '-', and must not be . or ..";
  return RE2::FullMatch(name, kInternal) ? "this is an internal topic, which the brokers create themselves"
                                         : "";
}

std::string_view fault_of_user_name(const std::string& name) {
  static const RE2 kLegal("[ -~]{1,255}");
  if (!RE2::FullMatch(name, kLegal)) return "a user name must have 1 to 255 ASCII characters";
  if (name.starts_with("User:")) return "write the user name without User:";
  return name == "*" || name == "ANONYMOUS"
             ? "this name is reserved, because in ACLs it also matches other clients"
             : "";
}

class DeclarationReader {
 public:
  DeclarationReader(const std::string& path, const Surroundings& surroundings, Collector& collector)
      : path_(path), surroundings_(surroundings), collector_(collector), all_(collector.declarations()) {}

  void read(std::string_view section, const YamlNode& node) {
    if (node.kind == NodeKind::kNull) return;
    const bool has_names = section == "topics" || section == "users";
    if (node.kind != (has_names ? NodeKind::kMap : NodeKind::kSequence))
      return error(node.position, fmt::format("{} needs {}", section,
                                              has_names ? "a map: \"NAME: {...}\"" : "a list: \"- {...}\""));
    for (size_t i = 0; i < node.items.size() && !is_full(); ++i) {
      if (section == "topics") topic(node.keys[i].first, node.keys[i].second, node.items[i]);
      if (section == "users") user(node.keys[i].first, node.keys[i].second, node.items[i]);
      if (section == "acls") rules(node.items[i]);
      if (section == "quotas") quotas(node.items[i]);
    }
    if (is_full())
      error(node.position, fmt::format("there are more than {} declarations", kMostDeclarations));
  }

 private:
  bool is_full() const { return all_.size() > kMostDeclarations; }
  std::string where(Position at) const { return fmt::format("{}:{}:{}", path_, at.line, at.column); }
  void error(Position at, std::string_view text) { collector_.error(where(at), std::string(text)); }

  // Never quotes a key: in {password: a,b} it is a part of the password.
  Fields fields_of(const YamlNode& node, const std::vector<std::string_view>& known) {
    Fields fields;
    if (node.kind != NodeKind::kMap && node.kind != NodeKind::kNull)
      error(node.position, fmt::format("expected a map with the keys {}", fmt::join(known, ", ")));
    for (size_t i = 0; i < node.keys.size(); ++i) {
      const auto& [key, at] = node.keys[i];
      if (std::ranges::count(known, key) == 0) {
        error(at, fmt::format("unknown key; use {}", fmt::join(known, ", ")));
      } else if (!fields.emplace(key, &node.items[i]).second) {
        error(at, fmt::format("duplicate key \"{}\"", key));
      }
    }
    return fields;
  }

  std::optional<std::string> text(const YamlNode& node) {
    auto value = node.kind == NodeKind::kScalar ? substitute(node.text, surroundings_)
                                                : fail(Errc::kInvalidArgument, "expected a plain value");
    if (value && value->size() <= kLongestDeclaredText) return *std::move(value);
    error(node.position, value ? fmt::format("the value is longer than {} bytes", kLongestDeclaredText)
                               : value.error().message);
    return std::nullopt;
  }

  // Of one value, or of a list.
  std::vector<std::string> texts(const YamlNode& node) {
    std::vector<std::string> all;
    if (node.kind == NodeKind::kSequence && node.items.empty()) error(node.position, "the list is empty");
    for (const YamlNode& item :
         node.kind == NodeKind::kSequence ? std::span(node.items) : std::span(&node, 1))
      if (auto one = text(item)) all.push_back(*std::move(one));
    return all;
  }

  std::optional<int32_t> count(const YamlNode& node, int32_t most) {
    const auto value = text(node);
    const int64_t number = parse_integer(value.value_or("")).value_or(0);
    if (number >= 1 && number <= most) return static_cast<int32_t>(number);
    if (value) error(node.position, fmt::format("expected a number from 1 to {}, not {:?}", most, *value));
    return std::nullopt;
  }

  // Returns whether the field has the second word. The first is its default.
  bool chooses(const YamlNode* node, std::string_view usual, std::string_view other) {
    const std::string word = to_lower((node ? text(*node) : std::nullopt).value_or(std::string(usual)));
    if (word != usual && word != other) error(node->position, fmt::format("expected {} or {}", usual, other));
    return word == other;
  }

  void claim(std::string identity, Position at) {
    const auto [first, is_new] = lines_.emplace(std::move(identity), at.line);
    if (!is_new) error(at, fmt::format("this is already declared at line {}", first->second));
  }

  std::optional<std::string> name(const std::string& key, Position at,
                                  std::string_view (*fault_of)(const std::string&)) {
    auto found = text({.kind = NodeKind::kScalar, .position = at, .text = key});
    if (!found) return std::nullopt;
    if (const std::string_view fault = fault_of(*found); !fault.empty()) error(at, fault);
    claim(*found, at);
    return found;
  }

  void topic(const std::string& key, Position at, const YamlNode& node) {
    const auto topic_name = name(key, at, fault_of_topic_name);
    if (!topic_name) return;
    DeclaredTopic& topic = all_.topics[*topic_name];
    topic.where = where(at);
    Fields fields = fields_of(node, {"partitions", "replication.factor", "config"});
    if (const YamlNode* value = fields["partitions"])
      topic.partitions = count(*value, kMostDeclaredPartitions);
    if (const YamlNode* value = fields["replication.factor"]) topic.replicas = count(*value, INT16_MAX);
    if (const YamlNode* value = fields["config"]) settings(*topic_name, "", *value);
  }

  void settings(const std::string& topic, const std::string& prefix, const YamlNode& map) {
    if (map.kind != NodeKind::kMap && map.kind != NodeKind::kNull)
      return error(map.position, "expected settings as \"name: value\"");
    for (size_t i = 0; i < map.items.size(); ++i) {
      const std::string key = prefix + map.keys[i].first;
      if (const TopicSetting* row = find_topic_setting(key)) {
        claim(fmt::format("{} {}", topic, key), map.keys[i].second);
        setting(all_.topics[topic], *row, map.items[i]);
      } else if (map.items[i].kind == NodeKind::kMap) {
        settings(topic, key + ".", map.items[i]);
      } else {
        error(map.keys[i].second, collector_.unknown_topic_setting(key));
      }
    }
  }

  void setting(DeclaredTopic& topic, const TopicSetting& row, const YamlNode& node) {
    const auto given = row.type == ValueType::kList ? join_list(texts(node)) : text(node);
    if (!given) return;
    const Setting rule{
        .name = row.name, .type = row.type, .unit = row.unit, .allowed = row.allowed, .doc = {}};
    auto normal = normalize(rule, *given, Syntax::kUnits);
    if (!normal) return error(node.position, normal.error().message);
    topic.settings[std::string(row.name)] = *std::move(normal);
  }

  Result<std::string> password(const YamlNode& node, bool is_file) const {
    const Surroundings all_set{nullptr, [](const std::string& name) { return std::optional(name); }};
    if (node.kind != NodeKind::kScalar || !substitute(node.text, all_set))
      return fail(Errc::kInvalidArgument, "put the password in quotes, and write $${ for a literal ${");
    TRIBUTARY_ASSIGN(std::string secret, substitute(node.text, surroundings_));
    if (is_file) {
      TRIBUTARY_ASSIGN(secret, read_text(secret, surroundings_));
      secret.erase(secret.find_last_not_of("\r\n") + 1);
    }
    if (secret.empty()) return fail(Errc::kInvalidArgument, "the password is empty");
    return secret;
  }

  void user(const std::string& key, Position at, const YamlNode& node) {
    const auto user_name = name(key, at, fault_of_user_name);
    Fields fields = fields_of(node, {"password", "password_file", "mechanisms"});
    const YamlNode *plain = fields["password"], *file = fields["password_file"];
    if ((plain == nullptr) == (file == nullptr))
      return error(at, "a user needs either password or password_file");
    const std::set<std::string> both{"SCRAM-SHA-256", "SCRAM-SHA-512"};
    std::set<std::string> chosen;
    if (const YamlNode* list = fields["mechanisms"]) {
      for (const std::string& mechanism : texts(*list)) chosen.insert(to_upper(mechanism));
      if (!std::ranges::includes(both, chosen))
        error(list->position, fmt::format("the mechanisms are {}", fmt::join(both, " and ")));
    }
    if (user_name)
      all_.users[*user_name] = {password(file ? *file : *plain, file != nullptr),
                                chosen.empty() ? both : chosen, where(at)};
  }

  std::set<security::AclOperation> operations(const YamlNode& node, AclResourceType type) {
    std::vector<std::string> known{"all"};
    for (const auto operation : operations_of(type)) known.push_back(to_lower(name_of(operation)));
    std::set<security::AclOperation> found;
    for (const std::string& word : texts(node)) {
      const auto operation = security::operation_named(word);
      found.insert(operation);
      if (std::ranges::count(known, to_lower(name_of(operation))) == 0)
        error(node.position, fmt::format("a {} has no operation {:?}; use {}", to_lower(name_of(type)), word,
                                         fmt::join(known, ", ")));
    }
    return found;
  }

  // Returns what the rules of one entry share.
  security::Rule common_part(Fields& fields, AclResourceType type) {
    using enum security::AclPattern;
    static const RE2 kPrincipal("[^: ]+:[^ ].*");
    security::Rule rule;
    rule.resource_type = type;
    rule.pattern = chooses(fields["pattern"], "literal", "prefixed") ? kPrefixed : kLiteral;
    rule.permission = chooses(fields["permission"], "allow", "deny") ? security::AclPermission::kDeny
                                                                     : security::AclPermission::kAllow;
    rule.principal = text(*fields["principal"]).value_or(std::string(security::kEveryUser));
    if (!RE2::FullMatch(rule.principal, kPrincipal) || rule.principal.starts_with("user:") ||
        rule.principal.starts_with("USER:"))
      error(fields["principal"]->position, "write a principal as User:NAME");
    rule.principal = security::principal_meant(rule.principal);
    const YamlNode* host = fields["host"];
    rule.host = security::address_text(host ? text(*host).value_or("*") : "*").value_or("");
    if (rule.host.empty())
      error(host->position, "expected an IP address or a network; ACLs do not support host names");
    return rule;
  }

  void rules(const YamlNode& node) {
    Fields fields = fields_of(node, {"principal", "operations", "topic", "group", "transactional.id",
                                     "cluster", "pattern", "permission", "host"});
    const auto is_named = [&](const auto& resource) { return fields.contains(resource.first); };
    if (!fields["principal"] || !fields["operations"] || std::ranges::count_if(kRuleResources, is_named) != 1)
      return error(
          node.position,
          "an ACL needs principal, operations, and one of topic, group, transactional.id and cluster");
    const auto& [key, type] = *std::ranges::find_if(kRuleResources, is_named);
    const YamlNode& resource = *fields[key];
    security::Rule rule = common_part(fields, type);
    const bool is_prefix = rule.pattern == security::AclPattern::kPrefixed;
    std::vector<std::string> names = texts(resource);
    if (type == AclResourceType::kCluster) {
      if (join_list(names) != "true" || is_prefix)
        error(resource.position, "write cluster: true, without a pattern");
      names = {std::string(security::kClusterName)};
    }
    const auto granted = operations(*fields["operations"], type);
    for (const std::string& one : names) {
      if (one.empty() || (one.ends_with('*') && (is_prefix || one != "*")))
        error(resource.position, "expected a name, '*' for all, or a prefix together with pattern: prefixed");
      rule.resource_name = one;
      for (const auto operation : granted) {
        rule.operation = operation;
        if (!is_full()) all_.rules[rule] = where(node.position);
      }
    }
  }

  std::optional<std::string> entity_name(const YamlNode* node) {
    auto found = node ? text(*node) : std::nullopt;
    if (found && (found->empty() || *found == "*" || found->starts_with("User:")))
      error(node->position,
            fmt::format("expected a name without User:, or '{}' for the default quota", kDefaultEntity));
    if (found == kDefaultEntity) found->clear();
    return found;
  }

  void quotas(const YamlNode& node) {
    const auto keys =
        std::span(security::kQuotaKeys).first(static_cast<size_t>(security::QuotaKind::kConnections));
    std::vector<std::string_view> known{"user", "client.id"};
    known.insert(known.end(), keys.begin(), keys.end());
    Fields fields = fields_of(node, known);
    if ((!fields["user"] && !fields["client.id"]) ||
        std::ranges::none_of(keys, [&](std::string_view key) { return fields.contains(key); }))
      return error(node.position,
                   fmt::format("a quota needs user or client.id, and one of {}", fmt::join(keys, ", ")));
    const security::QuotaEntity entity{entity_name(fields["user"]), entity_name(fields["client.id"])};
    for (const std::string_view key : keys)
      if (const YamlNode* value = fields[key]) quota({entity, std::string(key)}, *value);
  }

  void quota(const QuotaName& quota_name, const YamlNode& node) {
    const auto& [entity, key] = quota_name;
    const auto given = text(node);
    if (!given) return;
    const bool is_bytes = key.ends_with("_byte_rate");
    const double value = is_bytes
                             ? static_cast<double>(parse_with_unit(*given, Unit::kBytesPerSecond).value_or(0))
                             : parse_double(*given).value_or(0);
    if (value <= 0)
      return error(node.position,
                   fmt::format("{} must be {} above 0, not {:?}", key,
                               is_bytes ? "bytes per second, such as 10MiB," : "a number", *given));
    claim(fmt::format("{:?} {:?} {}", entity.user.value_or("*"), entity.client_id.value_or("*"), key),
          node.position);
    all_.quotas[quota_name] = {value, where(node.position)};
  }

  const std::string& path_;
  const Surroundings& surroundings_;
  Collector& collector_;
  Declarations& all_;
  std::map<std::string, int> lines_;  // of what this section has declared
};

}  // namespace

void read_declarations(std::string_view section, const YamlNode& node, const std::string& path,
                       const Surroundings& surroundings, Collector& collector) {
  DeclarationReader(path, surroundings, collector).read(section, node);
}

void check_declarations(Collector& collector) {
  const Declarations& all = collector.declarations();
  for (const auto& [name, user] : all.users)
    if (!user.password) collector.error(user.where, user.password.error().message);
  if (!all.rules.empty() && collector.values().get_string("authorizer.class.name").empty())
    collector.error(all.rules.begin()->second,
                    "these ACLs would not be enforced; set authorizer.class.name: "
                    "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
}

}  // namespace tributary::config
