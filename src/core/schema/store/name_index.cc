#include "store/name_index.h"

#include "tributary/schema/names.h"

namespace tributary::schema {

size_t NameIndex::Hash::operator()(const SchemaName& name) const {
  const Guid* guid = std::get_if<Guid>(&name);
  return guid != nullptr ? load_be<uint64_t>(guid->data()) : static_cast<size_t>(std::get<int32_t>(name));
}

NameIndex::Rank NameIndex::Order::rank_of(const VersionPtr& version) {
  return {context_of(version->subject), version->subject, version->number, version->id};
}

void NameIndex::add(const VersionPtr& version) {
  for (const SchemaName& name :
       {SchemaName(version->id), SchemaName(version->guid), SchemaName(version->digest)}) {
    Uses& uses = uses_[name];
    uses.erase(version);
    uses.insert(version);
  }
}

void NameIndex::remove(const VersionPtr& version) {
  for (const SchemaName& name :
       {SchemaName(version->id), SchemaName(version->guid), SchemaName(version->digest)}) {
    const auto found = uses_.find(name);
    if (found != uses_.end() && found->second.erase(version) > 0 && found->second.empty()) uses_.erase(found);
  }
}

const NameIndex::Uses& NameIndex::uses_of(const SchemaName& name) const {
  static const Uses kNoUses;
  const auto found = uses_.find(name);
  return found == uses_.end() ? kNoUses : found->second;
}

std::vector<VersionPtr> NameIndex::first_in_each_context(const SchemaName& name) const {
  const Uses& uses = uses_of(name);
  std::vector<VersionPtr> found;
  for (auto at = uses.begin(); at != uses.end();) {
    found.push_back(*at);
    const std::string next_context = std::string(context_of((*at)->subject)) + '\0';
    at = uses.lower_bound(Rank{next_context, {}, 0, 0});
  }
  return found;
}

std::vector<VersionPtr> NameIndex::in_context(const SchemaName& name, std::string_view context,
                                              size_t most) const {
  const Uses& uses = uses_of(name);
  std::vector<VersionPtr> found;
  for (auto at = uses.lower_bound(Rank{context, {}, 0, 0});
       at != uses.end() && found.size() < most && context_of((*at)->subject) == context; ++at)
    found.push_back(*at);
  return found;
}

VersionPtr NameIndex::last_in_subject(const SchemaName& name, std::string_view subject) const {
  const Uses& uses = uses_of(name);
  const auto after = uses.upper_bound(Rank{context_of(subject), subject, INT32_MAX, INT32_MAX});
  return after != uses.begin() && (*std::prev(after))->subject == subject ? *std::prev(after) : nullptr;
}

}  // namespace tributary::schema
