#include <fmt/format.h>
#include <re2/re2.h>

#include "stand_ins.h"
#include "steps.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::platform {
namespace {

constexpr Form kFolderForm{R"(([a-z][a-z0-9-]*/)*([a-z][a-z0-9-]*)?\{cluster\}(/?[a-z0-9-]*[a-z0-9])*)",
                           "give a path such as stream/{cluster}, using a-z, 0-9 and dashes"};
constexpr Form kVariableForm{"[A-Z][A-Z0-9_]*", "use A-Z, 0-9 and _"};

// Returns the narrowest simple rule that covers all names that the regular expression matches.
YamlNode link_rule(const std::string& user, const std::vector<std::string>& operations,
                   const std::string& resource, const YamlNode& expression, const std::string& prefix = "") {
  static const RE2 beginning(R"(([\w-]*)($|[^|?*{][^|]*))");
  std::string name = replaced(replaced(expression.text, "\\.", "."), "[.]", ".");
  const bool is_literal = is_plain_name(name);
  if (!is_literal && !RE2::FullMatch(expression.text, beginning, &name)) name.clear();
  name.insert(0, prefix);
  std::vector<Declaration> rule = {{"principal", text_node("User:" + user)},
                                   {"operations", list_node(operations)},
                                   {resource, text_node(name.empty() ? "*" : name)}};
  if (!is_literal && !name.empty()) rule.push_back({"pattern", text_node("prefixed")});
  return map_node(std::move(rule), expression.position);
}

void add_link_rules(const std::string& user, const YamlNode& link, Cluster& source) {
  source.acls.push_back(
      map_node({{"principal", text_node("User:" + user)},
                {"operations", list_node({"describe_configs"})},
                {"cluster", {.kind = YamlNode::Kind::kScalar, .text = "true", .plain = true}}},
               link.position));
  for (const YamlNode& group : Reader::items(field_of(link, "groups")))
    source.acls.push_back(link_rule(user, {"describe", "describe_configs"}, "group", group));
  for (const YamlNode& flow : Reader::items(field_of(link, "flows"))) {
    const YamlNode* archive = field_of(flow, "archive");
    for (const YamlNode& topic : Reader::items(field_of(flow, "topics"))) {
      source.acls.push_back(link_rule(user, {"read", "describe_configs"}, "topic", topic));
      if (archive != nullptr && RE2::FullMatch(archive->text, "(?i)true"))
        source.acls.push_back(link_rule(user, {"read"}, "topic", topic, "@archive:"));
    }
  }
}

// A failback reads the copies that `holder` has of the user's own topics. `link` has made them.
void add_failback_rules(const std::string& user, const Declaration& link, Cluster& holder) {
  for (const YamlNode& flow : Reader::items(field_of(link.fields, "flows"))) {
    const YamlNode *mode = field_of(flow, "mode"), *into = field_of(flow, "into");
    if (mode != nullptr && mode->text != "mirror") continue;
    const std::string name = replaced(into ? into->text : link::kTopicMark, "{link}", link.name);
    const std::string prefix = name.substr(0, name.find(link::kTopicMark));
    for (YamlNode topic : Reader::items(field_of(flow, "topics"))) {
      topic.text = replaced(name.substr(prefix.size()), link::kTopicMark, topic.text);
      YamlNode rule =
          topic.text.empty()
              ? link_rule(user, {"read", "describe_configs"}, "topic", text_node(name, topic.position))
              : link_rule(user, {"read", "describe_configs"}, "topic", topic, prefix);
      // Nobody gets the right to read all topics without a flow that says so.
      if (field_of(rule, "topic")->text != "*") holder.acls.push_back(std::move(rule));
    }
  }
}

YamlNode user_fields(const std::string& user, Position position) {
  return map_node({{"password", text_node(fmt::format("${{{}}}", password_variable(user)))}}, position);
}

class SecretsReader {
 public:
  SecretsReader(Reader& reader, const YamlNode& fields) : reader_(reader), position_(fields.position) {
    reader.allow_only(fields, {"folder", "keystore", "truststore", "passwords", "variables"});
    folder_ = reader.text(reader.required(fields, "folder"), kFolderForm);
    keystore_ = secret_name(reader.required(fields, "keystore"));
    truststore_ = secret_name(reader.required(fields, "truststore"));
    for (const auto& [user, name] : reader.entries(reader.required(fields, "passwords")))
      passwords_[user] = secret_name(&name);
    for (const auto& [variable, name] : reader.entries(field_of(fields, "variables"))) {
      reader.check(variable, kVariableForm, name.position);
      variables_[variable] = secret_name(&name);
    }
  }

  void close(Cluster& cluster) {
    add(cluster, kKeystoreVariable, keystore_, position_).kind = Secret::Kind::kKeystore;
    add(cluster, kTruststoreVariable, truststore_, position_).kind = Secret::Kind::kTruststore;
    if (passwords_.contains("node2")) cluster.node_user = "node2";
    add(cluster, password_variable("node"), password_of(cluster.node_user, position_), position_);
    taken_.emplace(cluster.name, password_variable("node2"));
    for (const char* user : {"admin", "monitor"})
      add(cluster, password_variable(user), password_of(user, position_), position_);
    for (auto& [user, fields] : cluster.users) {
      add(cluster, password_variable(user), password_of(user, fields.position), fields.position);
      fields = user_fields(user, fields.position);
    }
    for (const auto& [variable, name] : variables_) add(cluster, variable, name, position_).is_foreign = true;
  }

  // Each link has a password of its own, so one region cannot log in at another.
  void close_link(const YamlNode& link, Cluster& source, Cluster& target) {
    const std::string user = link_user(target), name = password_of("link", link.position);
    const std::string original =
        add(source, password_variable(user), name + "-to-" + target.name, link.position).path;
    add(target, link_variable(source.name), name + "-from-" + source.name, link.position).copy_of = original;
    source.users.push_back({user, user_fields(user, link.position)});
    add_link_rules(user, link, source);
    if (target.schema_ids)
      source.acls.push_back(link_rule(user, {"read", "describe_configs"}, "topic",
                                      text_node(std::string(wire::kSchemasTopic), link.position)));
    else if (source.schema_ids &&
             target.copies_from.contains(
                 source.name))  // its filters ask the source's registry, also for referenced subjects
      source.acls.push_back(link_rule(user, {"read"}, "topic", text_node(".*", link.position), "@schema:"));
    const auto reverse = std::ranges::find(source.links, target.name, &Declaration::name);
    if (reverse != source.links.end()) add_failback_rules(user, *reverse, source);
    if (field_of(link, "groups") != nullptr) return;
    // It copies all groups that it can see. On the way back, these are the ones that have come here.
    const bool mirrors = target.mirrors.contains(source.name);
    if (!mirrors && field_of(link, "failback") == nullptr) return;
    const YamlNode* arrived = mirrors ? nullptr : field_of(reverse->fields, "groups");
    for (const YamlNode& group :
         arrived ? Reader::items(arrived) : std::vector{text_node(".*", link.position)})
      source.acls.push_back(link_rule(user, {"describe"}, "group", group));
  }

  // The regions may have the same users, each with passwords of its own. So the names here have the region.
  void admit_guests(const YamlNode& link, const Cluster& source, Cluster& target) {
    for (const Declaration& user : source.users) {
      const std::string guest = guest_name(user.name, source);
      const std::string name = password_of(user.name, link.position) + "-of-" + source.name;
      add(target, password_variable(guest), name, link.position).copy_of =
          source.secret(password_variable(user.name)).path;
      guests_[target.name].push_back({guest, user_fields(guest, link.position)});
      std::ranges::move(guest_rules(user.name, source, link), std::back_inserter(guest_rules_[target.name]));
    }
  }

  // Only now, because the guests of one cluster are no guests of the next.
  void add_guests(Cluster& cluster) {
    std::ranges::move(guests_[cluster.name], std::back_inserter(cluster.users));
    std::ranges::move(guest_rules_[cluster.name], std::back_inserter(cluster.acls));
  }

  const std::string& folder() const { return folder_; }

 private:
  // The error does not quote the text: somebody may have written a password there.
  std::string secret_name(const YamlNode* node) {
    static const RE2 form("[a-z]([a-z0-9-]{0,98}[a-z0-9])?");
    if (node == nullptr) return {};
    if (!RE2::FullMatch(node->text, form))
      reader_.error(node->position, "expected the name of a secret (a-z, 0-9 and dashes), not its value");
    return node->text;
  }

  std::string password_of(const std::string& user, Position position) {
    if (const auto found = passwords_.find(user); found != passwords_.end()) return found->second;
    reader_.error(position,
                  fmt::format("the secret with the password of {0} is missing; add \"{0}: NAME\" to "
                              "secrets.passwords",
                              user));
    return password_variable(user);
  }

  Secret& add(Cluster& cluster, std::string_view variable, const std::string& name, Position position) {
    const std::string path = replaced(folder_, "{cluster}", cluster.name) + "/" + name;
    if (!taken_.emplace(cluster.name, variable).second) {
      reader_.error(
          position,
          fmt::format("the variable {} is taken by another user or secret; choose another name", variable));
    } else if (!taken_.emplace(cluster.name, path).second) {
      reader_.error(position,
                    fmt::format("the secret {} is used twice; use a separate secret for each purpose", name));
    }
    return cluster.secrets.emplace_back(Secret{.variable = std::string(variable), .path = path});
  }

  Reader& reader_;
  Position position_;
  std::string folder_, keystore_, truststore_;
  std::map<std::string, std::string> passwords_, variables_;
  std::map<std::string, std::vector<Declaration>> guests_;  // by the cluster that admits them
  std::map<std::string, std::vector<YamlNode>> guest_rules_;
  std::set<std::pair<std::string, std::string>> taken_;  // the variables and paths of each cluster
};

void check_open(Reader& reader, const Cluster& cluster) {
  if (cluster.users.empty() && cluster.acls.empty()) return;
  reader.error(cluster.users.empty() ? cluster.acls.front().position : cluster.users.front().fields.position,
               "users and acls need authentication, but \"secrets\" is \"none\"");
}

}  // namespace

bool is_plain_name(std::string_view expression) {
  static const RE2 form(R"([\w.-]+)");
  return RE2::FullMatch(std::string(expression), form);
}

void read_secrets(Reader& reader, const YamlNode& root, Description& description) {
  const YamlNode* fields = field_of(root, "secrets");
  if (fields == nullptr)
    return reader.error(root.position,
                        "the field \"secrets\" is missing; \"secrets: none\" leaves all clusters unsecured, "
                        "without TLS or authentication");
  if (fields->text == "none") {
    for (const Cluster& cluster : description.clusters) check_open(reader, cluster);
    return;
  }
  SecretsReader secrets(reader, *fields);
  if (reader.has_errors()) return;
  description.secrets_folder = secrets.folder();
  for (Cluster& cluster : description.clusters) secrets.close(cluster);
  for (Cluster& target : description.clusters) {
    for (const auto& [source, link] : target.links)
      if (target.stands_in_for.contains(source))
        secrets.admit_guests(link, *description.find(source), target);
  }
  for (Cluster& cluster : description.clusters) secrets.add_guests(cluster);
  for (Cluster& target : description.clusters) {
    for (const auto& [source, link] : target.links)
      secrets.close_link(link, *std::ranges::find(description.clusters, source, &Cluster::name), target);
  }
}

}  // namespace tributary::platform
