#include "tributary/erasure/copies.h"

#include <fmt/format.h>

#include "tributary/archive/hourly_topic.h"
#include "tributary/base/crc32c.h"
#include "tributary/base/name_patterns.h"
#include "tributary/control/share_settings.h"
#include "tributary/link/account.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/reports/report.h"

namespace tributary::erasure {
namespace {

using Copies = std::map<std::string, Copy>;

std::string key_of(const Copy& copy) {
  return fmt::format("{}{}/{}/{}/{}/{}", control::kCopiedPrefix, copy.into, copy.topic, copy.link,
                     copy.cluster_id, copy.letters_of);
}

auto settings_with(const control::ConfigMap& settings, std::string_view prefix) {
  return std::ranges::subrange(settings.lower_bound(prefix), settings.end()) |
         std::views::take_while([prefix](const auto& one) { return one.first.starts_with(prefix); });
}

// A replay no longer knows the ID of a deleted source, so an unknown one adds nothing to a known one.
void join_ids(std::vector<CopiedIds>& ids, const std::vector<CopiedIds>& more) {
  for (const CopiedIds& one : more) {
    if (one.source.is_zero() ? std::ranges::contains(ids, one.into, &CopiedIds::into)
                             : std::ranges::contains(ids, one))
      continue;
    std::erase(ids, CopiedIds{one.into, {}});
    ids.push_back(one);
  }
  if (ids.size() <= kMostNotedIds) return;
  ids.erase(ids.begin(), ids.end() - kMostNotedIds);
  ids.front() = {};
}

class PresentCopies {
 public:
  PresentCopies(const ClusterTopics& cluster, Copies& copies) : cluster_(cluster), copies_(copies) {}

  void add_all() {
    const auto mirrors = link::MirrorTopics::read(cluster_.settings(), {});
    add_letter_topics(*mirrors);
    for (const link::LinkDefinition& link : cluster_.links) {
      if (link.cluster_id == cluster_.cluster_id) add_replay(link);
      add_accounts(link);
    }
    mirrors->for_each(
        [this](const std::string& name, const link::MirrorTopic& one) { add_mirror(name, one); });
  }

 private:
  Uuid id_of(const std::string& name) const {
    const control::TopicPtr topic = cluster_.image.find_topic(name);
    return topic ? topic->id : Uuid();
  }

  // Without the ID of a target, it is about the topic that has the name now.
  void add(Copy copy, CopiedIds ids = {}) {
    if (ids.into.is_zero()) ids.into = id_of(copy.into);
    if (ids.into.is_zero()) return;
    copy.ids = {ids};
    if (copy.cluster_id == cluster_.cluster_id) copy.link = copy.cluster_id = "";
    join(copies_, std::move(copy));
  }

  void add_of_link(const link::LinkDefinition& link, Copy copy, const CopiedIds& ids) {
    for (const link::FlowDefinition& flow : link.flows)
      if (!flow.dead_letter.empty())
        add({.into = flow.dead_letter, .topic = copy.into, .letters_of = copy.topic});
    add(std::move(copy), ids);
  }

  // A copy of a dead-letter topic has its configs too.
  void add_letter_topics(const link::MirrorTopics& mirrors) {
    std::set<std::string> of_groups;
    for (const auto& [resource, configs] : cluster_.image.configs()) {
      const control::ConfigMap* own = cluster_.image.find_config(resource.type, resource.name);
      if (const std::string* topic = own->value_of(control::kDeadLetterTopicSetting))
        of_groups.insert(*topic);
    }
    for (const std::string& topic : cluster_.letter_topics) {
      const link::MirrorTopic* mirror = mirrors.find(topic);
      const bool is_foreign =
          mirror != nullptr && mirror->describes(id_of(topic)) && mirror->cluster_id != cluster_.cluster_id;
      const bool is_written =
          !is_foreign || (has_left_its_source(mirror->state) && of_groups.contains(topic));
      add({.into = topic, .topic = {}, .letters_of = is_written ? "" : std::string(kForeignLetters)});
    }
  }

  // A link within the cluster has no accounts.
  void add_replay(const link::LinkDefinition& link) {
    for (const link::FlowDefinition& flow : link.flows) {
      const auto patterns = NamePatterns::compile(flow.topics, flow.exclude);
      if (flow.name.starts_with('@') || !patterns) continue;
      for (const std::string& topic : cluster_.names) {
        if (patterns->match(topic))
          add_of_link(link, {link::destination_of(link, flow, topic), topic},
                      {{}, flow.replay ? flow.replay->topic_id : id_of(topic)});
      }
    }
  }

  void add_accounts(const link::LinkDefinition& link) {
    for (const auto& [name, account] : link::LinkAccounts::read(link.name, cluster_.settings()).topics) {
      for (const link::Generation& one : account.generations)
        add_of_link(link, {name.into, name.topic, link.name, one.cluster_id},
                    {account.into_id, one.topic_id});
    }
  }

  // A topic that is restored under its own name has what the earlier one had.
  void add_mirror(const std::string& name, const link::MirrorTopic& mirror) {
    const Uuid id = mirror.describes(id_of(name)) ? id_of(name) : mirror.own_id;
    if (id.is_zero() || mirror.link.empty()) return;
    if (mirror.link != link::kArchiveLink)
      add({name, mirror.topic, mirror.link, mirror.cluster_id}, {id, mirror.topic_id});
    const auto origin = archive::HourlyTopic::parse(mirror.predecessor_of(id));
    if (!origin || !mirror.restores(id)) return;
    if (origin->name != name || origin->cluster_id != cluster_.cluster_id)
      add({name, origin->name, std::string(link::kArchiveLink), origin->cluster_id}, {id, origin->id});
    if (origin->name != name) return;
    const std::string prefix = fmt::format("{}{}/", control::kCopiedPrefix, name);
    for (auto at = copies_.lower_bound(prefix); at != copies_.end() && at->first.starts_with(prefix); ++at) {
      for (const CopiedIds& earlier : std::vector(at->second.ids))
        if (earlier.into == origin->id) join_ids(at->second.ids, {{id, earlier.source}});
    }
  }

  const ClusterTopics& cluster_;
  Copies& copies_;
};

}  // namespace

void join(Copies& copies, Copy copy) {
  const auto ids = std::exchange(copy.ids, {});
  join_ids(copies.try_emplace(key_of(copy), copy).first->second.ids, ids);
}

Result<Copies> read_copies(const ClusterTopics& cluster) {
  Copies copies;
  const control::ConfigMap none;
  for (const auto& [key, text] :
       settings_with(cluster.settings() != nullptr ? *cluster.settings() : none, control::kCopiedPrefix)) {
    if (key.starts_with(control::kUsedArchivePrefix) || key.starts_with(control::kFormerClusterPrefix))
      continue;
    Copy copy;
    if (!reports::Reader().read(text, copy) || !key.starts_with(key_of(copy)))
      return fail(Errc::kCorruption,
                  fmt::format("it is not known which topics have copies, because {0} is malformed; remove it "
                              "with 'tributary config unset --broker-defaults {0}'",
                              key));
    join(copies, std::move(copy));
  }
  PresentCopies(cluster, copies).add_all();
  return copies;
}

Settings missing_notes(Copies copies, const std::string& archive, const control::ConfigMap* present) {
  const auto text_of = [&](const std::string& key) {
    return present != nullptr ? present->value_of(key) : nullptr;
  };
  Settings missing;
  for (auto& [key, copy] : copies) {
    const std::string* text = text_of(key);
    Copy noted;
    if (text != nullptr && !reports::Reader().read(*text, noted)) continue;
    // `copies` may be older than the note.
    Copy joined = noted;
    join_ids(joined.ids, copy.ids);
    if (text == nullptr || joined != noted) missing.emplace_back(key, reports::to_text(text ? joined : copy));
  }
  const std::string key = fmt::format("{}{:08x}", control::kUsedArchivePrefix, crc32c(as_bytes(archive)));
  if (!archive.empty() && text_of(key) == nullptr) missing.emplace_back(key, archive);
  return missing;
}

std::map<std::string, std::string> earlier_archives(const control::ConfigMap* settings,
                                                    const std::string& archive) {
  std::map<std::string, std::string> earlier;
  if (settings == nullptr) return earlier;
  for (const auto& [key, name] : settings_with(*settings, control::kUsedArchivePrefix))
    if (name != archive) earlier.emplace(key, name);
  return earlier;
}

std::vector<std::string> former_clusters(const control::ConfigMap* settings, bool topic_exists) {
  if (settings == nullptr) return {};
  return settings_with(*settings, control::kFormerClusterPrefix) |
         std::views::filter([&](const auto& one) { return !topic_exists || !one.first.ends_with('/'); }) |
         std::views::values | std::ranges::to<std::vector>();
}

}  // namespace tributary::erasure
