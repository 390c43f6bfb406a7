#include "topics/config_preview.h"

#include "common/wording.h"
#include "topics/record_losses.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/config/units.h"

namespace tributary::ops {
namespace preview {
namespace {

using Type = ConfigResource::Type;
// The sources of DescribeConfigs. Among values of one name, the lowest counts.
constexpr int8_t kOfTopic = 1, kOfBroker = 2, kOfAllBrokers = 3, kOfGroup = 8;
constexpr const char* kRetentionKeys[] = {"retention.ms", "retention.bytes", "cleanup.policy"};

int8_t source_of(const ConfigResource& resource) {
  if (resource.type == Type::kBroker) return resource.name.empty() ? kOfAllBrokers : kOfBroker;
  return resource.type == Type::kTopic ? kOfTopic : kOfGroup;
}

std::string after_change(const ConfigChange& change, const std::string& present) {
  if (change.operation == ConfigOperation::kSet) return change.value;
  std::vector<std::string> items = split(present, ',');
  for (const std::string& item : split(change.value, ',')) {
    if (change.operation == ConfigOperation::kSubtract) std::erase(items, item);
    if (change.operation == ConfigOperation::kAppend && std::ranges::count(items, item) == 0)
      items.push_back(item);
  }
  return fmt::to_string(fmt::join(items, ","));
}

struct SettingName {
  std::string text;
  int64_t factor = 1;
};

// In the order of precedence: retention.ms, log.retention.ms, log.retention.minutes and so on.
std::vector<SettingName> names_of(Type type, const std::string& key) {
  std::vector<SettingName> names;
  if (type == Type::kBroker) {
    for (const std::string_view name : config::broker_synonyms(key)) names.push_back({std::string(name)});
    return names;
  }
  names.push_back({key});
  if (type == Type::kGroup) names.push_back({"group." + key});
  if (const config::TopicSetting* setting =
          type == Type::kTopic ? config::find_topic_setting(key) : nullptr) {
    for (const auto& synonym : setting->synonyms)
      names.push_back({std::string(synonym.broker_name), synonym.factor});
  }
  return names;
}

// The values that one setting of a resource has under all its names, and from all sources.
class Layers {
 public:
  // The synonyms of an entry lack log.retention.hours unless log.retention.ms is set, as in Kafka. So those
  // of the broker's own entries count, too.
  Layers(Type type, const std::string& key, const ConfigEntries& own, const ConfigEntries& of_broker)
      : key_(key), names_(names_of(type, key)), shows_names_(type == Type::kBroker) {
    for (const ConfigEntry& entry : of_broker) {
      if (std::ranges::count(names_, entry.name, &SettingName::text) > 0)
        std::ranges::copy(entry.synonyms, std::back_inserter(values_));
    }
    const config::TopicSetting* of_topic = type == Type::kTopic ? config::find_topic_setting(key) : nullptr;
    const config::Setting* setting = type == Type::kBroker ? config::find_setting(key) : nullptr;
    if (of_topic != nullptr) default_ = of_topic->default_value;
    if (setting != nullptr) default_ = setting->default_value;
    knows_default_ = type == Type::kBroker || names_.size() == 1 || !of_broker.empty();
    const auto entry = std::ranges::find(own, key, &ConfigEntry::name);
    if (entry == own.end()) return;
    std::ranges::copy(entry->synonyms, std::back_inserter(values_));
    if (entry->source == kOfTopic || entry->source == kOfGroup || type == Type::kBroker) return;
    default_ = entry->value;
    knows_default_ = true;
  }

  bool is_known() const { return knows_default_ || deciding().second != nullptr; }

  void drop(int8_t source) {
    std::erase_if(values_, [&](const ConfigSynonym& one) { return one.source == source; });
  }

  void apply(const ConfigChange& change, int8_t source) {
    if (std::ranges::count(names_, change.name, &SettingName::text) == 0) return;
    const std::string next = after_change(change, value().value_or(""));
    std::erase_if(values_,
                  [&](const ConfigSynonym& one) { return one.name == change.name && one.source == source; });
    if (change.operation != ConfigOperation::kDelete) values_.push_back({change.name, next, source});
  }

  // The one that counts. A topic gets it in its own unit.
  std::optional<std::string> value() const {
    const auto [name, found] = deciding();
    if (found == nullptr) return default_;
    const auto number = config::parse_integer(*found->value);
    return number && *number > 0 ? std::to_string(*number * name->factor) : found->value;
  }

  std::string text() const {
    if (!is_known()) return "an unknown value";
    const auto plain = value();
    if (!plain) return "not set";
    const SettingName* name = deciding().first;
    const std::string& named = shows_names_ && name != nullptr ? name->text : key_;
    const config::Unit unit = config::unit_of_setting(named);
    const int64_t number = config::parse_integer(*plain).value_or(0);
    const bool has_gloss = unit != config::Unit::kNone && number > 0 && number < INT64_MAX;
    return fmt::format("{}{}{}", named == key_ ? "" : named + "=",
                       plain->empty() ? "empty" : printable(*plain),
                       has_gloss ? fmt::format(" ({})", config::with_unit(number, unit)) : "");
  }

 private:
  std::pair<const SettingName*, const ConfigSynonym*> deciding() const {
    for (const SettingName& name : names_) {
      const ConfigSynonym* best = nullptr;
      for (const ConfigSynonym& one : values_) {
        if (one.name == name.text && one.value && (best == nullptr || one.source < best->source)) best = &one;
      }
      if (best != nullptr) return {&name, best};
    }
    return {nullptr, nullptr};
  }

  std::string key_;
  std::vector<SettingName> names_;
  bool shows_names_, knows_default_ = false;
  std::vector<ConfigSynonym> values_;
  std::optional<std::string> default_;
};

// Returns null for each resource that cannot be read.
std::vector<std::optional<ConfigEntries>> read_quietly(Session& session,
                                                       const std::vector<ConfigResource>& resources,
                                                       const std::vector<std::string>& keys,
                                                       std::optional<int32_t> via) {
  Session side;
  side.open(session.cluster().until(session.cluster().deadline()).options());
  auto lists = describe_configs(side, resources, keys, via);
  std::vector<std::optional<ConfigEntries>> read(resources.size());
  for (size_t i = 0; lists && i < resources.size(); ++i) {
    if (!(*lists)[i].empty() || !side.report.failed()) read[i] = std::move((*lists)[i]);
  }
  return read;
}

// Returns a broker's entries for all names of these settings, or none if they cannot be read.
ConfigEntries read_inherited(Session& session, Type type, const std::vector<std::string>& keys,
                             std::optional<int32_t> broker) {
  std::vector<std::string> names;
  for (const std::string& key : keys) {
    for (const SettingName& name : names_of(type, key)) names.push_back(name.text);
  }
  const auto metadata = session.cluster().metadata(std::vector<std::string>{});
  if (!metadata || metadata->brokers.empty()) return {};
  const ConfigResource asked{Type::kBroker, std::to_string(broker.value_or(metadata->brokers.front().id))};
  return read_quietly(session, {asked}, names, std::nullopt).front().value_or(ConfigEntries());
}

std::optional<int32_t> broker_of(const ConfigResource& resource) {
  return resource.type == Type::kBroker ? parse_number<int32_t>(resource.name) : std::nullopt;
}

// Otherwise the resource's own entries tell enough, and the login needs no right on the cluster.
bool needs_inherited(const std::vector<ConfigChange>& changes, int8_t source) {
  return source == kOfBroker || source == kOfAllBrokers ||
         std::ranges::count(changes, ConfigOperation::kDelete, &ConfigChange::operation) > 0;
}

// A setting that this version does not know may be the password of a plug-in.
bool is_secret(const ConfigResource& resource, const std::string& key) {
  if (resource.type != Type::kBroker) return false;
  const std::string_view base = config::listener_override_base(key);
  const config::Setting* setting = config::find_setting(base.empty() ? std::string_view(key) : base);
  return setting == nullptr ? !key.starts_with("tributary.") : setting->secret();
}

std::string change_text(const ConfigResource& resource, const std::optional<ConfigEntries>& entries,
                        const ConfigEntries& inherited, const std::vector<ConfigChange>& changes,
                        const ConfigChange& change) {
  const std::string subject = printable(fmt::format("{}: {}", resource.to_string(), change.name));
  if (is_secret(resource, change.name)) return subject + " would change; its values are secret";
  Layers layers(resource.type, change.name, entries.value_or(ConfigEntries()), inherited);
  if (source_of(resource) == kOfAllBrokers) layers.drop(kOfBroker);
  const std::string before = entries ? layers.text() : "an unknown value";
  for (const ConfigChange& one : changes) layers.apply(one, source_of(resource));
  const std::string after = entries || change.operation == ConfigOperation::kSet ? layers.text() : "another";
  if (before == after) return fmt::format("{} would stay {}", subject, before);
  return fmt::format("{} would change from {} to {}{}", subject, before, after,
                     change.operation == ConfigOperation::kDelete ? ", the default" : "");
}

// Returns null if a value is unknown.
std::optional<Retention> retention_of(const ConfigEntries& own, const ConfigEntries& inherited,
                                      const std::vector<ConfigChange>& changes, int8_t source) {
  bool is_known = true;
  const auto value = [&](const std::string& key) {
    Layers layers(Type::kTopic, key, own, inherited);
    for (const ConfigChange& change : changes) layers.apply(change, source);
    is_known = is_known && layers.is_known();
    return layers.value().value_or("");
  };
  const std::string policy = value("cleanup.policy");
  const Retention retention{config::parse_integer(value("retention.ms")).value_or(-1),
                            config::parse_integer(value("retention.bytes")).value_or(-1),
                            policy.find("delete") != std::string::npos,
                            policy.find("compact") != std::string::npos};
  return is_known ? std::optional(retention) : std::nullopt;
}

bool touches_retention(const std::vector<ConfigChange>& changes, Type type) {
  return std::ranges::any_of(changes, [&](const ConfigChange& change) {
    return std::ranges::any_of(kRetentionKeys, [&](const char* key) {
      if (type == Type::kTopic) return change.name == key;
      return type == Type::kBroker && std::ranges::count(config::find_topic_setting(key)->synonyms,
                                                         change.name, &config::Synonym::broker_name) > 0;
    });
  });
}

// With `broker`, its own settings change. Each broker has its own defaults, so all are asked.
void note_losses_of(Session& session, const Result<Metadata>& found, const std::vector<ConfigChange>& changes,
                    int8_t source, std::optional<int32_t> broker) {
  if (!found)
    return session.report.warn_last("cannot determine which records would be deleted: " +
                                    found.error().message);
  Metadata topics = *found;
  for (TopicInfo& topic : topics.topics)
    std::erase_if(topic.partitions,
                  [&](const PartitionInfo& one) { return broker && !one.involves(*broker); });
  std::erase_if(topics.topics, [](const TopicInfo& topic) { return topic.partitions.empty(); });
  std::vector<ConfigResource> resources;
  resources.reserve(topics.topics.size());
  for (const TopicInfo& topic : topics.topics) resources.push_back({Type::kTopic, topic.name});
  const std::vector<std::string> keys(std::begin(kRetentionKeys), std::end(kRetentionKeys));
  std::map<std::string, RetentionChange> retentions;
  std::set<std::string> unknown;
  for (const BrokerInfo& asked : topics.brokers) {
    if (broker && asked.id != *broker) continue;
    const auto lists = read_quietly(session, resources, keys, asked.id);
    const auto inherited = needs_inherited(changes, source)
                               ? read_inherited(session, Type::kTopic, keys, asked.id)
                               : ConfigEntries();
    for (size_t i = 0; i < resources.size(); ++i) {
      const auto is_here = [&](const PartitionInfo& one) { return one.involves(asked.id) || one.leader < 0; };
      if (std::ranges::none_of(topics.topics[i].partitions, is_here)) continue;
      const auto& own = lists[i];
      const auto before = own ? retention_of(*own, inherited, {}, source) : std::nullopt;
      const auto after = own ? retention_of(*own, inherited, changes, source) : std::nullopt;
      if (!before || !after) {
        unknown.insert(resources[i].name);
      } else if (RetentionChange& change = retentions[resources[i].name]; !change.keeps_less()) {
        change = {*before, *after};
      }
    }
  }
  for (const ConfigResource& resource : resources) {
    if (!retentions.contains(resource.name)) unknown.insert(resource.name);
  }
  note_retention_losses(session, std::move(topics), retentions);
  if (!unknown.empty())
    session.report.warn_last(fmt::format(
        "the settings of {} cannot be read, so it is unknown how many records would be deleted there",
        in_words({unknown.begin(), unknown.end()})));
}

// Without tiering, a topic begins where the brokers' disks do.
void note_untiered_records(Session& session, const std::string& topic) {
  Cluster& cluster = session.cluster();
  const auto found = cluster.metadata(std::vector{topic});
  const auto offsets_at = [&](TimestampMs where) {
    return found.and_then([&](const Metadata& topics) { return list_offsets(cluster, topics, where); })
        .value_or(OffsetList());
  };
  const OffsetList readable = offsets_at(kEarliest), local = offsets_at(kEarliestLocal);
  bool is_known = !local.empty();
  int64_t records = 0;
  for (const auto& [id, on_disk] : local) {
    const auto first = readable.find(id);
    is_known = is_known && first != readable.end() && first->second.offset >= 0 && on_disk.offset >= 0;
    if (is_known) records += std::max<Offset>(0, on_disk.offset - first->second.offset);
  }
  if (!is_known || records > 0)
    session.report.warn_last(
        fmt::format("topic {} would lose the records that only the archive has: {}", topic,
                    is_known ? "up to " + number_of(records, "record") : "their number is unknown"));
}

}  // namespace
}  // namespace preview

void note_old_and_new_values(Session& session, const std::vector<ConfigResource>& resources,
                             const std::vector<ConfigChange>& changes) {
  using namespace preview;
  std::vector<std::string> keys, lines;
  keys.reserve(changes.size());
  for (const ConfigChange& change : changes) keys.push_back(change.name);
  const auto lists = read_quietly(session, resources, keys, std::nullopt);
  std::map<std::pair<Type, std::optional<int32_t>>, ConfigEntries> inherited;
  for (size_t i = 0; i < resources.size(); ++i) {
    const ConfigResource& resource = resources[i];
    const auto [entries, is_new] = inherited.try_emplace({resource.type, broker_of(resource)});
    if (is_new && needs_inherited(changes, source_of(resource)))
      entries->second = read_inherited(session, resource.type, keys, broker_of(resource));
    for (const ConfigChange& change : changes)
      lines.push_back(change_text(resource, lists[i], entries->second, changes, change));
  }
  add_footnotes(session.report, lines);
}

void note_lost_records(Session& session, const std::vector<ConfigResource>& resources,
                       const std::vector<ConfigChange>& changes) {
  using namespace preview;
  const bool ends_tiering = std::ranges::any_of(changes, [](const ConfigChange& change) {
    return change.name == "remote.storage.enable" && to_upper(change.value) != "TRUE";
  });
  std::vector<std::string> topics;
  for (const ConfigResource& resource : resources) {
    if (ends_tiering && resource.type == Type::kTopic) note_untiered_records(session, resource.name);
    if (std::ranges::any_of(
            changes, [](const ConfigChange& one) { return one.name.ends_with("min.compaction.lag.ms"); }))
      session.report.warn_last(
          fmt::format("{}: with a shorter compaction lag, compaction deletes superseded records sooner; "
                      "their number is unknown",
                      resource.to_string()));
    if (!touches_retention(changes, resource.type)) continue;
    if (resource.type == Type::kTopic) {
      topics.push_back(resource.name);
      continue;
    }
    note_losses_of(session, session.cluster().whole_metadata(), changes, source_of(resource),
                   broker_of(resource));
  }
  if (!topics.empty())
    note_losses_of(session, visible_topics(session.cluster(), topics), changes, kOfTopic, std::nullopt);
}

}  // namespace tributary::ops
