#include "tributary/schema/store.h"

#include <fmt/format.h>

#include "store/name_index.h"
#include "tributary/schema/names.h"

namespace tributary::schema {
namespace {

size_t stored_size(const Version& version) {
  constexpr size_t kInIndexes = 800;
  const Definition& definition = *version.definition;
  return kInIndexes + version.subject.size() + definition.text.size() + definition.metadata.size() +
         definition.rules.size();
}

template <typename Value>
void set_or_erase(std::map<std::string, Value, std::less<>>& all, const Entry& entry, const Value& value) {
  if (entry.is_tombstone) return void(all.erase(entry.key.subject));
  all.insert_or_assign(entry.key.subject, value);
}

template <typename Value>
std::optional<Value> value_in(const std::map<std::string, Value, std::less<>>& all, std::string_view scope) {
  const auto found = all.find(scope);
  return found == all.end() ? std::nullopt : std::optional(found->second);
}

std::string cluster_of(const Version& version) {
  return version.link.empty() ? "this cluster" : "the cluster of _schemas." + version.link;
}

}  // namespace

Store::Store() : by_name_(std::make_unique<NameIndex>()) {}
Store::~Store() = default;

Status Store::apply(std::string_view link, Offset offset, std::string_view key,
                    std::optional<std::string_view> value) {
  const Lock lock(mutex_);
  TRIBUTARY_ASSIGN(std::optional<Entry> entry, reader_.read(key, value));
  if (!entry) return {};
  if (!link.empty()) {
    if (!links_.contains(link)) links_.emplace(link);
    entry->key.subject = linked_subject(link, entry->key.subject);
  } else if (entry->is_tombstone) {
    const auto known = spellings_.find(entry->key);
    if (known != spellings_.end() && known->second.erase(std::string(key)) > 0 && known->second.empty())
      spellings_.erase(known);
  } else if (key != entry->key.text()) {
    if (entry->expected_offset.value_or(offset) != offset) return {};
    spellings_[entry->key].emplace(key);
  }
  take(link, offset, std::move(*entry));
  return {};
}

void Store::take(std::string_view link, Offset offset, Entry entry) {
  const std::string& subject = entry.key.subject;
  switch (entry.key.kind) {
    case Key::Kind::kSchema:
      return take_schema(link, offset, std::move(entry));
    case Key::Kind::kConfig:
      return set_or_erase(configs_, entry, entry.config);
    case Key::Kind::kMode:
      return set_or_erase(modes_, entry, entry.mode);
    case Key::Kind::kDeleteSubject:
      return soft_delete(subject, entry.last_version);
    case Key::Kind::kClearSubject:
      if (!entry.is_tombstone) clear(subject, offset);
      return;
    case Key::Kind::kAdoption:
      if (link.empty()) set_or_erase(adoptions_, entry, entry.token);
      return;
    case Key::Kind::kHighestId:
      if (entry.is_tombstone || !link.empty()) return;
      HighestId& highest = highest_ids_[(entry.id - 1) / kIdsInRange];
      highest = {std::max(highest.id, entry.id), std::move(entry.topic_id)};
  }
}

void Store::take_schema(std::string_view link, Offset offset, Entry entry) {
  const Guid guid = entry.guid;
  if (const auto known = versions_.find({entry.key.subject, entry.key.number}); known != versions_.end()) {
    const VersionPtr before = known->second;
    const bool stays =
        !entry.is_tombstone && entry.id == before->id && (link.empty() || guid == before->guid);
    remove(before);
    if (!stays && (!entry.is_tombstone || !link.empty())) displace(before, offset);
    if (stays) offset = before->since;
  }
  if (entry.is_tombstone) return;
  const Guid digest = entry.definition.digest();
  const auto version = std::make_shared<const Version>(
      Version{std::move(entry.key.subject), entry.key.number, entry.id, guid, entry.is_deleted,
              std::make_shared<const Definition>(std::move(entry.definition)), std::string(link), offset,
              digest, entry.is_normalized});
  note_id(version);
  add(version);
}

void Store::soft_delete(std::string_view subject, int32_t last_version) {
  for (const VersionPtr& version : versions_of(subject)) {
    if (version->number > last_version || version->is_deleted) continue;
    Version deleted = *version;
    deleted.is_deleted = true;
    remove(version);
    add(std::make_shared<const Version>(std::move(deleted)));
  }
}

void Store::clear(std::string_view scope, Offset offset) {
  const bool is_context = split_subject(scope).name.empty();
  std::vector<VersionPtr> deleted;
  for (auto at = versions_.lower_bound({scope, 0}); at != versions_.end(); ++at) {
    const std::string_view subject = at->first.first;
    if (is_context ? !subject.starts_with(scope) : subject != scope) break;
    if (at->second->is_deleted && context_of(subject) == context_of(scope)) deleted.push_back(at->second);
  }
  for (const VersionPtr& version : deleted) {
    remove(version);
    if (!version->link.empty()) displace(version, offset);
  }
}

void Store::add(const VersionPtr& version) {
  versions_.emplace(Place{version->subject, version->number}, version);
  index(version);
  for (const Reference& reference : version->definition->references)
    referrers_[{version->subject_of(reference), reference.version}].insert(version);
  ++totals_.versions;
}

void Store::remove(const VersionPtr& version) {
  versions_.erase({version->subject, version->number});
  by_name_->remove(version);
  for (const Reference& reference : version->definition->references) {
    const auto known = referrers_.find({version->subject_of(reference), reference.version});
    if (known != referrers_.end() && known->second.erase(version) > 0 && known->second.empty())
      referrers_.erase(known);
  }
  --totals_.versions;
  totals_.bytes -= stored_size(*version);
}

// A cluster that was restored from an older state gives the number of a version to another schema.
void Store::displace(const VersionPtr& version, Offset offset) {
  Version hidden = *version;
  hidden.is_deleted = true;
  const auto kept = std::make_shared<const Version>(std::move(hidden));
  displaced_.emplace(Place{kept->subject, kept->number}, Displaced{kept, offset});
  index(kept);
}

void Store::index(const VersionPtr& version) {
  by_name_->add(version);
  totals_.bytes += stored_size(*version);
}

void Store::note_id(const VersionPtr& version) {
  if (const int32_t range = (version->id - 1) / kIdsInRange; range != kSharedIdRange)
    highest_ids_[range].id = std::max(highest_ids_[range].id, version->id);
  if (links_.empty()) return;
  const auto is_main_context = [](const Version& one) {
    return linked_subject(one.link, split_subject(one.subject).name) == one.subject;
  };
  for (const VersionPtr& other : by_name_->first_in_each_context(version->id)) {
    if (other->guid == version->guid || other->digest == version->digest) continue;
    const bool is_rival =
        !version->link.empty() && context_of(other->subject) == context_of(version->subject);
    if (is_rival && rivals_.count(version->id) == 0)
      rivals_.insert({{version->id, other}, {version->id, version}});
    if (totals_.overlap.empty() && (is_rival || (is_main_context(*version) && is_main_context(*other))))
      totals_.overlap =
          fmt::format("{} and {} have assigned the ID {} to different schemas", cluster_of(*other),
                      is_rival ? "its successor" : cluster_of(*version), version->id);
  }
}

std::vector<VersionPtr> Store::versions_of(std::string_view subject) const {
  std::vector<VersionPtr> found;
  for (auto at = versions_.lower_bound({subject, 0}); at != versions_.end() && at->first.first == subject;
       ++at)
    found.push_back(at->second);
  return found;
}

std::vector<VersionPtr> Store::versions(std::string_view subject) const {
  const Lock lock(mutex_);
  return versions_of(subject);
}

VersionPtr Store::find(std::string_view subject, int32_t number) const {
  const Lock lock(mutex_);
  const auto found = versions_.find({subject, number});
  return found == versions_.end() ? nullptr : found->second;
}

VersionPtr Store::resolve(const Version& from, const Reference& reference) const {
  const std::string subject = from.subject_of(reference);
  const Lock lock(mutex_);
  for (auto [at, end] = displaced_.equal_range({subject, reference.version}); at != end; ++at) {
    if (at->second.until > from.since) return at->second.version;
  }
  const auto after = versions_.upper_bound({subject, reference.version < 0 ? INT32_MAX : reference.version});
  if (after == versions_.begin()) return nullptr;
  const VersionPtr& found = std::prev(after)->second;
  return found->subject == subject && found->number >= reference.version ? found : nullptr;
}

std::vector<VersionPtr> Store::referrers(const Version& version) const {
  const Lock lock(mutex_);
  const auto found = referrers_.find({version.subject, version.number});
  if (found == referrers_.end()) return {};
  std::vector<VersionPtr> all(found->second.begin(), found->second.end());
  std::ranges::sort(all, {},
                    [](const VersionPtr& one) { return std::tie(one->id, one->subject, one->number); });
  return all;
}

std::vector<VersionPtr> Store::in_each_context(const SchemaName& name) const {
  const Lock lock(mutex_);
  std::vector<VersionPtr> found = by_name_->first_in_each_context(name);
  for (auto [rival, end] = rivals_.equal_range(name); rival != end; ++rival) found.push_back(rival->second);
  return found;
}

std::vector<VersionPtr> Store::in_context(const SchemaName& name, std::string_view context,
                                          size_t most) const {
  const Lock lock(mutex_);
  return by_name_->in_context(name, context, most);
}

VersionPtr Store::in_subject(const SchemaName& name, std::string_view subject) const {
  const Lock lock(mutex_);
  return by_name_->last_in_subject(name, subject);
}

std::vector<Store::Subject> Store::subjects(std::string_view prefix) const {
  const Lock lock(mutex_);
  std::vector<Subject> found;
  for (auto at = versions_.lower_bound({prefix, 0}); at != versions_.end(); ++at) {
    const Version& version = *at->second;
    if (!version.subject.starts_with(prefix)) break;
    if (found.empty() || found.back().name != version.subject) found.push_back({version.subject});
    found.back().is_live |= !version.is_deleted;
  }
  return found;
}

std::vector<std::string> Store::contexts() const {
  const Lock lock(mutex_);
  std::vector<std::string> found;
  for (auto at = versions_.lower_bound({":.", 0});
       at != versions_.end() && at->first.first.starts_with(":.");) {
    const std::string context(context_of(at->first.first));
    if (context != kDefaultContext) found.push_back(context);
    at = versions_.lower_bound({fmt::format(":{};", context), 0});  // the semicolon follows the colon
  }
  return found;
}

bool Store::is_linked(std::string_view context) const {
  const Lock lock(mutex_);
  return std::ranges::any_of(links_, [name = context.substr(1)](const std::string& link) {
    return name.starts_with(link) && (name.size() == link.size() || name[link.size()] == '.');
  });
}

std::optional<Config> Store::config(std::string_view scope) const {
  const Lock lock(mutex_);
  return value_in(configs_, scope);
}

std::optional<Mode> Store::mode(std::string_view scope) const {
  const Lock lock(mutex_);
  return value_in(modes_, scope);
}

std::vector<std::string> Store::scopes_with_mode() const {
  const Lock lock(mutex_);
  std::vector<std::string> scopes;
  scopes.reserve(modes_.size());
  for (const auto& [scope, mode] : modes_) scopes.push_back(scope);
  return scopes;
}

std::string Store::adoption(std::string_view promotion) const {
  const Lock lock(mutex_);
  return value_in(adoptions_, promotion).value_or("");
}

Store::HighestId Store::highest_id(int32_t range) const {
  const Lock lock(mutex_);
  const auto found = highest_ids_.find(range);
  return found == highest_ids_.end() ? HighestId{} : found->second;
}

std::vector<Record> Store::tombstones(const Key& key) const {
  std::vector<Record> records = {{key.text(), std::nullopt}};
  const Lock lock(mutex_);
  if (const auto others = spellings_.find(key); others != spellings_.end()) {
    for (const std::string& spelling : others->second) records.push_back({spelling, std::nullopt});
  }
  return records;
}

Store::Totals Store::totals() const {
  const Lock lock(mutex_);
  return totals_;
}

}  // namespace tributary::schema
