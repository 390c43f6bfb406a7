// Finds what brokers accept, although it does nothing or loses records.
#include <fmt/format.h>
#include <re2/re2.h>

#include "steps.h"
#include "tributary/base/text.h"
#include "tributary/config/units.h"
#include "tributary/security/typed_principal.h"

namespace tributary::platform {
namespace {

using TopicsOfCluster = Topics::mapped_type;

bool has_variable(std::string_view text) { return text.find("${") != std::string_view::npos; }

std::string text_of(const YamlNode& map, std::string_view key) {
  const YamlNode* value = field_of(map, key);
  return value == nullptr ? std::string() : value->text;
}

bool is_of_a_link(const YamlNode& rule) {
  return text_of(rule, "principal").starts_with(fmt::format("User:{}", kLinkUserPrefix));
}

bool is_prefixed(const YamlNode& rule) { return to_upper(text_of(rule, "pattern")) == "PREFIXED"; }

std::string similar_topic(std::string_view name, const TopicsOfCluster& topics) {
  std::vector<std::string_view> names;
  names.reserve(topics.size());
  for (const auto& [topic, is_mirror] : topics) names.push_back(topic);
  return suggestion(name, names);
}

// billing-* matches billing and billing--, but not billing-eu.
bool check_star(Reader& reader, const std::string& pattern, Position position) {
  static const RE2 star(R"((^|[^\\])[\w-]\*)");
  const bool is_right = !RE2::PartialMatch(pattern, star);
  reader.warn_unless(
      is_right, position, fmt::format("the pattern {:?}", pattern),
      "is a regular expression, in which * repeats only the preceding character; write .* for any text");
  return is_right;
}

// Nothing is known of a cluster without declared or copied topics.
void check_topic_pattern(Reader& reader, const std::string& pattern, Position position,
                         const TopicsOfCluster& topics) {
  if (has_variable(pattern) || !check_star(reader, pattern, position) || topics.empty()) return;
  const RE2 form(pattern, RE2::Quiet);
  const bool matches =
      std::ranges::any_of(topics, [&](const auto& topic) { return RE2::FullMatch(topic.first, form); });
  reader.warn_unless(matches, position, fmt::format("{:?}", pattern),
                     "matches no topic that is declared or copied in that cluster" +
                         (matches ? "" : similar_topic(pattern, topics)));
}

// The description knows groups only from the rules for them.
void check_group_pattern(Reader& reader, const YamlNode& pattern, const Cluster& source,
                         const Cluster& target) {
  static const RE2 beginning(R"(([\w-]*)($|[^|?*{][^|]*))");
  if (has_variable(pattern.text) || !check_star(reader, pattern.text, pattern.position)) return;
  std::string literal;
  RE2::FullMatch(pattern.text, beginning, &literal);
  const RE2 form(pattern.text, RE2::Quiet);
  for (const Cluster* cluster : {&source, &target}) {
    for (const YamlNode& rule : cluster->acls) {
      for (const YamlNode& group : Reader::items(is_of_a_link(rule) ? nullptr : field_of(rule, "group"))) {
        const std::string& name = group.text;
        const bool overlaps = is_prefixed(rule) && (name.starts_with(literal) || literal.starts_with(name));
        reader.warn_unless(overlaps || name == "*" || has_variable(name) || RE2::FullMatch(name, form),
                           pattern.position, fmt::format("{:?}", pattern.text),
                           "matches no group in the ACLs of the source or the target");
      }
    }
  }
}

void check_retention(Reader& reader, std::string_view name, const YamlNode& value) {
  constexpr int64_t kSecond = 1000, kHour = 3'600'000, kMebibyte = 1 << 20;
  const auto plain = config::parse_integer(value.text);
  const std::string subject = fmt::format("{}: {}", name, value.text);
  if (name.ends_with("retention.bytes") && plain)
    reader.warn_unless(*plain <= 0 || *plain >= kMebibyte, value.position, subject,
                       "keeps only that many bytes; add a unit, such as 500GiB");
  if (!name.ends_with("retention.ms") && name != "retention_ms") return;
  const int64_t ms = config::parse_with_unit(value.text, config::Unit::kMilliseconds).value_or(-1);
  reader.warn_unless(ms <= 0 || ms >= (plain ? kHour : kSecond), value.position, subject,
                     fmt::format("is a retention of only {} ms; add a unit, such as 3d for three days", ms));
}

void check_link(Reader& reader, const Cluster& source, const Cluster& target,
                const link::LinkDefinition& link, const YamlNode& fields, const Topics& topics) {
  for (const YamlNode& group : Reader::items(field_of(fields, "groups")))
    check_group_pattern(reader, group, source, target);
  for (const YamlNode& group : Reader::items(field_of(fields, "exclude_groups")))
    check_star(reader, group.text, group.position);
  TopicsOfCluster declared;
  for (const Declaration& topic : target.topics) declared[topic.name] = false;
  const auto flows = Reader::items(field_of(fields, "flows"));
  for (size_t i = 0; i < flows.size(); ++i) {
    for (const char* key : {"topics", "exclude"}) {
      for (const YamlNode& pattern : Reader::items(field_of(flows[i], key)))
        check_topic_pattern(reader, pattern.text, pattern.position, topics.at(source.name));
    }
    if (const YamlNode* retention = field_of(flows[i], "retention_ms"))
      check_retention(reader, "retention_ms", *retention);
    const std::string& into = link.flows[i].into;
    if (link.flows[i].mode == link::FlowMode::kGather && is_plain_name(into) && !declared.empty())
      reader.warn_unless(
          declared.contains(into), flows[i].position, "into: " + into,
          "is not declared in the target, so the link would create it" + similar_topic(into, declared));
  }
}

void check_users(Reader& reader, const Cluster& cluster) {
  const auto lets_others_in = [](const Declaration& setting) {
    return setting.name.ends_with("sasl.enabled.mechanisms") || setting.name.ends_with("ssl.client.auth");
  };
  if (!cluster.is_closed() || std::ranges::any_of(cluster.settings, lets_others_in)) return;
  std::vector<std::string_view> users = {"admin", cluster.node_user, "*", "<default>"};
  for (const Declaration& user : cluster.users) users.push_back(user.name);
  const auto check = [&](const YamlNode& node, std::string_view prefix) {
    if (!node.text.starts_with(prefix) || has_variable(node.text)) return;
    const std::string name = node.text.substr(prefix.size());
    reader.warn_unless(std::ranges::count(users, name) != 0, node.position, node.text,
                       "is not among the cluster's users" + suggestion(name, users));
  };
  for (const YamlNode& rule : cluster.acls) {
    for (YamlNode principal : Reader::items(field_of(rule, "principal"))) {
      principal.text = security::principal_meant(principal.text);
      check(principal, "User:");
    }
  }
  for (const YamlNode& quota : cluster.quotas) {
    for (const YamlNode& user : Reader::items(field_of(quota, "user"))) check(user, "");
  }
}

void check_rule(Reader& reader, const YamlNode& rule, const TopicsOfCluster& topics) {
  const bool may_create = std::ranges::any_of(
      Reader::items(field_of(rule, "operations")),
      [](const YamlNode& one) { return to_upper(one.text) == "ALL" || to_upper(one.text) == "CREATE"; });
  if (may_create || is_of_a_link(rule) || topics.empty()) return;
  for (const YamlNode& topic : Reader::items(field_of(rule, "topic"))) {
    const std::string name = replaced(topic.text, "@archive:", "");
    if (name == "*" || name.starts_with("__") || name.starts_with("@schema:") || has_variable(name)) continue;
    const auto next = topics.lower_bound(name);
    const bool matches =
        next != topics.end() && (is_prefixed(rule) ? next->first.starts_with(name) : next->first == name);
    reader.warn_unless(matches, topic.position, fmt::format("{:?}", topic.text),
                       "matches no topic that is declared or copied in that cluster" +
                           (matches ? "" : similar_topic(name, topics)));
  }
}

// A variable may switch the patterns on, as in ${ARCHIVE_BUCKET:+bids}.
void check_archived_topics(Reader& reader, const YamlNode& list, const TopicsOfCluster& topics) {
  for (YamlNode item : Reader::items(&list)) {
    RE2::FullMatch(std::string(item.text), R"(\$\{\w+:[+-](.*)\})", &item.text);
    if (has_variable(item.text)) continue;
    for (const std::string& pattern : split(replaced(item.text, " ", ""), ','))
      check_topic_pattern(reader, pattern, item.position, topics);
  }
}

void check_cluster(Reader& reader, const Cluster& cluster, const TopicsOfCluster& topics) {
  check_users(reader, cluster);
  for (const YamlNode& rule : cluster.acls) check_rule(reader, rule, topics);
  for (const auto& [name, value] : cluster.settings) {
    check_retention(reader, name, value);
    if (name == "tributary.archive.topics" || name == "tributary.archive.hourly.topics")
      check_archived_topics(reader, value, topics);
  }
  for (const Declaration& topic : cluster.topics) {
    for (const auto& [name, value] : reader.entries(field_of(topic.fields, "config")))
      check_retention(reader, name, value);
  }
}

}  // namespace

void warn_of_mistakes(Reader& reader, const Description& description, const Links& links,
                      const Topics& topics) {
  for (const Cluster& cluster : description.clusters) {
    check_cluster(reader, cluster, topics.at(cluster.name));
    for (size_t i = 0; i < cluster.links.size(); ++i)
      check_link(reader, *description.find(cluster.links[i].name), cluster, links.at(cluster.name)[i],
                 cluster.links[i].fields, topics);
  }
}

}  // namespace tributary::platform
