#include "tributary/declared/marks.h"

#include <fmt/format.h>

#include "tributary/base/parse_number.h"
#include "tributary/crypto/hash.h"

namespace tributary::declared {
namespace {

constexpr std::string_view kMarksPrefix = "tributary.declared.";
constexpr size_t kMarkLength = 12;
constexpr size_t kMarksInPart = 2500;  // a value has at most 32,767 bytes

void for_each_part(const control::ConfigMap& defaults, const auto& visit) {
  for (auto at = defaults.lower_bound(kMarksPrefix);
       at != defaults.end() && at->first.starts_with(kMarksPrefix); ++at)
    visit(at->first, at->second);
}

}  // namespace

std::string mark_of(std::string_view identity) { return crypto::sha256_hex(identity).substr(0, kMarkLength); }

std::string mark_of_topic(std::string_view name) { return mark_of(fmt::format("topic\n{}", name)); }

std::string mark_of_user(std::string_view name, std::string_view mechanism) {
  return mark_of(fmt::format("user\n{}\n{}", name, mechanism));
}

std::string mark_of_rule(const security::Rule& rule) {
  return mark_of(fmt::format("acl\n{}\n{}\n{}\n{}\n{}\n{}\n{}", name_of(rule.resource_type),
                             rule.resource_name, name_of(rule.pattern), rule.principal, rule.host,
                             name_of(rule.operation), name_of(rule.permission)));
}

std::string mark_of_quota(const security::QuotaEntity& entity, std::string_view key) {
  return mark_of(
      fmt::format("quota\n{}\n{}\n{}", entity.user.value_or("*"), entity.client_id.value_or("*"), key));
}

std::string mark_of_own_password(std::string_view name) { return mark_of(fmt::format("password\n{}", name)); }

Marks read_marks(const control::ConfigMap& broker_defaults) {
  Marks marks;
  for_each_part(broker_defaults, [&](const std::string&, const std::string& value) {
    for (size_t at = 0; at + kMarkLength <= value.size(); at += kMarkLength)
      marks.insert(value.substr(at, kMarkLength));
  });
  return marks;
}

MarkChanges store_marks(const Marks& marks, NodeId self, const std::set<NodeId>& registered,
                        const control::ConfigMap& broker_defaults) {
  std::map<std::string, std::string> parts;
  size_t count = 0;
  for (const std::string& mark : marks)
    parts[fmt::format("{}{}.{}", kMarksPrefix, raw(self), count++ / kMarksInPart)] += mark;
  MarkChanges changes(parts.begin(), parts.end());
  for_each_part(broker_defaults, [&](const std::string& key, const std::string& value) {
    const std::string_view rest = std::string_view(key).substr(kMarksPrefix.size());
    const NodeId owner{parse_number<int32_t>(rest.substr(0, rest.find('.'))).value_or(-1)};
    if (owner != self && registered.contains(owner)) return;
    if (const auto change = changes.try_emplace(key).first; change->second == value) changes.erase(change);
  });
  return changes;
}

}  // namespace tributary::declared
