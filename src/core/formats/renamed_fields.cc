#include "renamed_fields.h"

#include <ranges>
#include <set>
#include <span>

namespace tributary::formats {
namespace {

std::span<const std::string> identities_of(const ValueSchema::Field& field) {
  return field.identities.empty() ? std::span(&field.name, 1) : std::span(field.identities);
}

// The fields' identities, in the order in which they are tried. A name comes last if it is also an alias,
// because the field with the alias has the older claim.
std::vector<std::pair<size_t, const std::string*>> claims_of(const std::vector<ValueSchema::Field>& fields) {
  std::set<std::string_view> aliases;
  for (const ValueSchema::Field& field : fields)
    for (const std::string& alias : identities_of(field).subspan(1)) aliases.insert(alias);
  std::multimap<size_t, std::pair<size_t, const std::string*>> by_rank;
  for (size_t i = 0; i < fields.size(); ++i) {
    const std::span<const std::string> identities = identities_of(fields[i]);
    for (size_t rank = 0; rank < identities.size(); ++rank) {
      const bool is_last = rank == 0 && aliases.contains(identities[0]);
      by_rank.insert({is_last ? SIZE_MAX : rank, {i, &identities[rank]}});
    }
  }
  return std::ranges::to<std::vector>(std::views::values(by_rank));
}

}  // namespace

std::vector<KnownField> recognize_fields(ColumnNames& names, uint32_t node,
                                         const std::vector<ValueSchema::Field>& fields) {
  std::vector<KnownField> found;
  found.reserve(fields.size());
  for (const ValueSchema::Field& field : fields) found.push_back({field.name});
  if (!names.follows_renames) return found;

  std::map<std::string, std::string>& known = names.nodes[node].fields;
  std::set<std::string> taken;
  std::vector<bool> is_settled(fields.size());
  for (const auto& [i, identity] : claims_of(fields)) {
    const auto match = known.find(*identity);
    if (is_settled[i] || match == known.end() || !taken.insert(match->second).second) continue;
    is_settled[i] = true;
    found[i].field = match->second;
  }
  for (size_t i = 0; i < fields.size(); ++i) {
    // A new field may have the former name of another one.
    while (!is_settled[i] && !taken.insert(found[i].field).second) found[i].field += '#';
    // Only a name that the field has never had is a new one: records of older schemas may still come.
    found[i].is_renamed = found[i].field != fields[i].name &&
                          known.emplace(found[i].field + '=' + fields[i].name, found[i].field).second;
    for (const std::string& identity : identities_of(fields[i])) known.emplace(identity, found[i].field);
  }
  return found;
}

}  // namespace tributary::formats
