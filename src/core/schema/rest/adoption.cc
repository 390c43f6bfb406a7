#include "tributary/schema/adoption.h"

#include "rest/configs.h"

namespace tributary::schema {
namespace {

constexpr size_t kMostAdoptedBytes = 2 << 20;  // in one batch
constexpr size_t kDeepestAdoption = 500;

bool is_same_schema(const Version& one, const Version& other) {
  return one.guid == other.guid || one.digest == other.digest;
}

// Functions return false or null if a version cannot be adopted.
class Adoption {
 public:
  Adoption(const Store& store, std::string link) : store_(store), link_(std::move(link)) {}

  std::vector<Record> records;

  // `is_of_topic`: the source's subject is the authority, also for deletions and settings.
  bool take_subject(const std::string& source, const std::string& target, bool is_of_topic) {
    if (source == target || store_.versions(source).empty()) return true;
    subject_of(source, target).is_of_topic = is_of_topic;
    for (open_ = {{source, target}}; !open_.empty();) {
      const auto [from, into] = open_.back();
      open_.pop_back();
      if (!take_up_to(from, into, INT32_MAX)) return false;
      restore_latest(from, into);
      take_settings(from, into);
    }
    return true;
  }

  // Returns the name that a subject of the link's context has in its own cluster.
  std::string own_name(std::string_view subject) const {
    if (link_.empty()) return std::string(subject);
    const std::string_view context = context_of(subject).substr(1 + link_.size());
    return qualified(context.empty() ? kDefaultContext : context, split_subject(subject).name);
  }

 private:
  struct Subject {
    std::vector<VersionPtr> sources;
    size_t next = 0;  // in `sources`
    bool is_of_topic = false;
  };
  using Names = std::pair<std::string, std::string>;  // of the source and the target

  Subject& subject_of(const std::string& source, const std::string& target) {
    const auto [found, is_new] = subjects_.try_emplace({source, target});
    if (is_new) {
      found->second.sources = store_.versions(source);
      open_.emplace_back(source, target);
    }
    return found->second;
  }

  std::map<int32_t, VersionPtr>& versions_of(const std::string& target) {
    const auto [found, is_new] = targets_.try_emplace(target);
    if (is_new)
      for (const VersionPtr& version : store_.versions(target)) found->second[version->number] = version;
    return found->second;
  }

  bool take_up_to(const std::string& source, const std::string& target, int32_t last) {
    Subject& subject = subject_of(source, target);
    while (subject.next < subject.sources.size() && subject.sources[subject.next]->number <= last)
      if (!take(*subject.sources[subject.next++], target)) return false;
    return true;
  }

  // Returns the version of the target that has the source's schema.
  VersionPtr take(const Version& source, const std::string& target) {
    const auto is_same = [&](const VersionPtr& other) { return is_same_schema(source, *other); };
    if (store_.is_linked(context_of(target)) || depth_ == kDeepestAdoption ||
        !std::ranges::all_of(store_.in_each_context(source.id), is_same))
      return nullptr;
    const bool is_of_topic = subject_of(source.subject, target).is_of_topic;
    if (VersionPtr known = find_in(target, source, is_of_topic)) {
      if (!is_of_topic || !source.is_deleted || known->is_deleted || known->number != source.number ||
          !store_.referrers(*known).empty())
        return known;
      Version deleted = *known;
      deleted.is_deleted = true;
      return write(std::move(deleted));
    }
    Definition definition = *source.definition;
    ++depth_;
    const bool has_references = std::ranges::all_of(
        definition.references, [&](Reference& reference) { return take_reference(source, reference); });
    --depth_;
    const std::map<int32_t, VersionPtr>& own = versions_of(target);
    const int32_t highest = own.empty() ? 0 : own.rbegin()->first;
    if (!has_references || highest == INT32_MAX) return nullptr;
    Version version = source;
    version.subject = target;
    version.number = own.contains(source.number) ? highest + 1 : source.number;
    version.definition = std::make_shared<const Definition>(std::move(definition));
    return write(std::move(version));
  }

  // Regions import the same files under ids of their own. Only a topic's subject needs each id.
  VersionPtr find_in(const std::string& target, const Version& source, bool needs_id) {
    VersionPtr found;
    for (const auto& [number, version] : versions_of(target)) {
      const bool fits = version->id == source.id || (!needs_id && is_same_schema(*version, source));
      // A schema that was deleted and registered again has two versions.
      const bool came_back = version->is_deleted && !source.is_deleted && number < source.number;
      if (fits && !came_back && (!found || number == source.number)) found = version;
    }
    return found;
  }

  bool take_reference(const Version& from, Reference& reference) {
    const VersionPtr source = store_.resolve(from, reference);
    if (!source || source->link.empty()) return true;
    const std::string target = own_name(source->subject);
    const VersionPtr own =
        take_up_to(source->subject, target, source->number) ? take(*source, target) : nullptr;
    if (own) reference.version = own->number;
    return own != nullptr;
  }

  void restore_latest(const std::string& source, const std::string& target) {
    const VersionPtr latest = find_overtaken_latest(versions_of(target), subject_of(source, target).sources);
    if (!latest) return;
    Version again = *latest;
    again.number = versions_of(target).rbegin()->first + 1;
    write(std::move(again));
  }

  VersionPtr write(Version version) {
    records.push_back(record_of(version));
    const auto written = std::make_shared<const Version>(std::move(version));
    return versions_of(written->subject)[written->number] = written;
  }

  // The defaults of the two clusters may differ, so the subject gets what was in force at the source.
  void take_settings(const std::string& source, const std::string& target) {
    if (!subject_of(source, target).is_of_topic && !store_.versions(target).empty()) return;
    const Config theirs = rest::config_in_force(store_, source, link_);
    const auto is_same = [&](const Config& own) { return rest::members_of(own) == rest::members_of(theirs); };
    // What is in force here can have further members, from this cluster's defaults.
    const auto own = store_.config(target);
    if (!is_same(rest::config_in_force(store_, target)) && !(own && is_same(*own)))
      records.push_back(config_record(target, theirs));
    if (const auto mode = store_.mode(source); mode && mode != store_.mode(target))
      records.push_back(mode_record(target, *mode));
  }

  const Store& store_;
  const std::string link_;
  std::map<Names, Subject> subjects_;
  std::vector<Names> open_;                                       // they may have further versions
  std::map<std::string, std::map<int32_t, VersionPtr>> targets_;  // with what `records` adds
  size_t depth_ = 0;                                              // of references
};

// Returns null if there is nothing to adopt, or nothing can be.
std::optional<std::vector<Record>> adopt_topic(const Promotion& promotion, const Store& store) {
  Adoption adoption(store, promotion.link);
  bool has_subjects = false;
  for (const Part part : {Part::kKey, Part::kValue}) {
    const std::string source = linked_subject(promotion.link, subject_of(promotion.source, part));
    has_subjects |= !store.versions(source).empty();
    if (!adoption.take_subject(source, subject_of(promotion.topic, part), true)) return std::nullopt;
  }
  return has_subjects ? std::optional(std::move(adoption.records)) : std::nullopt;
}

// The records of two subjects may share a third one, so a batch ends before that would be written twice.
std::optional<std::vector<Record>> adopt_others(const Promotion& promotion, const Store& store) {
  std::optional<std::vector<Record>> records;
  std::set<std::string> keys;
  for (const Store::Subject& subject : store.subjects(linked_subject(promotion.link, ""))) {
    Adoption adoption(store, promotion.link);
    if (!topic_of(subject.name).empty() ||
        !adoption.take_subject(subject.name, adoption.own_name(subject.name), false))
      continue;
    if (!records) records.emplace();
    if (std::ranges::any_of(adoption.records, [&](const Record& one) { return keys.contains(one.key); }))
      break;
    for (Record& record : adoption.records) {
      keys.insert(record.key);
      records->push_back(std::move(record));
    }
  }
  return records;
}

}  // namespace

VersionPtr find_overtaken_latest(const std::map<int32_t, VersionPtr>& here,
                                 const std::vector<VersionPtr>& source) {
  std::vector<VersionPtr> ours;
  for (const auto& [number, version] : here)
    if (!version->is_deleted) ours.push_back(version);
  const std::vector<VersionPtr> theirs = rest::live_ones(source);
  if (ours.empty() || theirs.empty() || here.rbegin()->first == INT32_MAX) return nullptr;
  const auto find = [](const std::vector<VersionPtr>& all, const VersionPtr& wanted) {
    const auto found = std::find_if(all.rbegin(), all.rend(),
                                    [&](const VersionPtr& one) { return is_same_schema(*one, *wanted); });
    return found == all.rend() ? nullptr : *found;
  };
  VersionPtr latest = find(ours, theirs.back());
  return latest != ours.back() && find(theirs, ours.back()) ? latest : nullptr;
}

std::vector<Record> adopt(const Promotion& promotion, const Store& store) {
  if (store.adoption(promotion.name()) == promotion.token) return {};
  auto records = promotion.topic.empty() ? adopt_others(promotion, store) : adopt_topic(promotion, store);
  if (!records) return {};
  if (records->empty()) return {adoption_record(promotion.name(), promotion.token)};
  size_t count = 0;
  for (size_t bytes = 0; count < records->size() && bytes < kMostAdoptedBytes; ++count)
    bytes += (*records)[count].value->size();
  records->resize(count);
  return std::move(*records);
}

}  // namespace tributary::schema
