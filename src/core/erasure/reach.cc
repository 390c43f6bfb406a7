#include "tributary/erasure/reach.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include "tributary/base/name_patterns.h"
#include "tributary/erasure/sieve.h"
#include "tributary/link/aside_topic.h"
#include "tributary/link/mirror_topic.h"

namespace tributary::erasure {
namespace {

using reports::ErasedTopic;
using reports::Erasure;
using reports::ErasureScope;
using reports::ErasureSelector;

// A link has no accounts until its source has answered, also after a recovery. The source may lack the
// topics.
std::vector<link::AccountName> presumed_copies(const ClusterTopics& cluster, const Erasure& erasure) {
  std::vector<link::AccountName> names;
  for (const link::LinkDefinition& link : cluster.links) {
    if (!erasure.follows_links || link.cluster_id == cluster.cluster_id ||
        !link::LinkAccounts::read(link.name, cluster.settings()).topics.empty())
      continue;
    for (const link::FlowDefinition& flow : link.flows) {
      const auto patterns = NamePatterns::compile(flow.topics, flow.exclude);
      for (const std::string& topic : erasure.names)
        if (!flow.name.starts_with('@') && patterns && patterns->match(topic))
          names.push_back({link.name, link::destination_of(link, flow, topic), topic});
    }
  }
  return names;
}

bool may_take(const ErasureScope& scope, const Uuid& id) {
  return id.is_zero() || scope.takes(id) || scope.takes({});
}

// Returns the IDs at one end of a copy, where the scope may take the other end.
std::vector<Uuid> ids_across(const Copy& copy, const ErasureScope& scope, Uuid CopiedIds::* from,
                             Uuid CopiedIds::* to) {
  std::vector<Uuid> ids;
  for (const CopiedIds& one : copy.ids)
    if (may_take(scope, one.*from) && !std::ranges::contains(ids, one.*to)) ids.push_back(one.*to);
  return ids;
}

std::vector<Uuid> source_ids(const Copy& copy, const ErasureScope& target) {
  return ids_across(copy, target, &CopiedIds::into, &CopiedIds::source);
}

class TopicSearch {
 public:
  TopicSearch(const ClusterTopics& cluster, const Erasure& erasure, const std::vector<ErasedTopic>& elsewhere,
              std::vector<Copy> copies)
      : cluster_(cluster), erasure_(erasure), elsewhere_(elsewhere), copies_(std::move(copies)) {
    for (const auto& [link, into, topic] : presumed_copies(cluster, erasure))
      copies_.push_back({into, topic, link});
    for (const Copy& copy : copies_)
      if (copy.topic.empty()) letter_topics_.insert(copy.into);
  }

  std::vector<ErasureSelector> run() && {
    for (const std::string& name : erasure_.names) add(name, {});
    for (const Copy& copy : copies_)
      if (const auto scope = scope_elsewhere(copy)) follow(copy, *scope);
    // A topic's scope can grow after its copies have been added.
    while (std::exchange(has_grown_, false))
      for (size_t next = 0; next < found_.size(); ++next) add_copies_of(ErasureSelector(found_[next]));
    for (ErasureSelector& one : found_) {
      one.is_gone = !cluster_.names.contains(one.topic);
      if (!one.is_gone) one.objection = objection_to(one);
    }
    return std::move(found_);
  }

 private:
  bool is_named(const std::string& topic) const { return std::ranges::contains(erasure_.names, topic); }
  auto find(this auto& self, const std::string& topic) {
    return std::ranges::find(self.found_, topic, &ErasureSelector::topic);
  }

  bool spares_present(const ErasureSelector& selector) const {
    const control::TopicPtr present = cluster_.image.find_topic(selector.topic);
    return present && !selector.scope.takes(present->id);
  }

  // Returns null unless the source of the copy is in another cluster, and is erased there.
  std::optional<ErasureScope> scope_elsewhere(const Copy& copy) const {
    if (copy.is_local() || !erasure_.follows_links) return std::nullopt;
    if (is_named(copy.topic)) return ErasureScope();
    const auto source = std::ranges::find_if(elsewhere_, [&](const ErasedTopic& one) {
      return one.topic == copy.topic && one.cluster_id == copy.cluster_id;
    });
    return source != elsewhere_.end() ? std::optional(source->scope) : std::nullopt;
  }

  // Only an earlier topic becomes an origin, so no two wait for each other's end.
  void add(const std::string& topic, const ErasureScope& scope, const std::string& origin = {}) {
    auto at = find(topic);
    if (at == found_.end()) has_grown_ = true, at = found_.insert(at, {.topic = topic, .scope = scope});
    has_grown_ |= at->scope.widen(scope);
    if (find(origin) < at && !std::ranges::contains(at->origins, origin)) at->origins.push_back(origin);
  }

  // A dead letter names its topic in every copy, also if it fails again in another topic.
  void follow(const Copy& copy, const ErasureScope& source, const std::string& origin = {}) {
    ErasureScope scope{source.letters_of, ids_across(copy, source, &CopiedIds::source, &CopiedIds::into)};
    if (scope.ids.empty() && !copy.ids.empty()) return;
    scope.gets_records_back = !copy.is_of_letters() && !origin.empty() && find(copy.into) < find(origin);
    for (std::string& name : scope.letters_of)
      if (copy.topic.empty() && !name.starts_with(kFailedEarlier)) name.insert(0, 1, kFailedEarlier);
    if (copy.is_of_letters() && scope.letters_of.empty())
      scope.letters_of = {copy.topic.empty() ? origin : copy.letters_of};
    add(copy.into, scope, origin);
  }

  void add_copies_of(const ErasureSelector& source) {
    static const re2::RE2 kSideEnding(R"(\.(?:saved|kept)-\d+|\.unparsable)");
    const std::string& topic = source.topic;
    const ErasureScope letters{source.scope.letters_of};
    for (auto name = cluster_.names.upper_bound(topic);
         name != cluster_.names.end() && name->starts_with(topic); ++name)
      if (re2::RE2::FullMatch(name->substr(topic.size()), kSideEnding)) add(*name, letters, topic);
    if (const std::string aside = link::aside_of(topic);
        cluster_.names.contains(aside) && !spares_present(source)) {
      add(aside, letters, topic);
      add(topic, {source.scope.letters_of, source.scope.ids, true});
    }
    for (const Copy& copy : copies_) {
      const bool takes_letters = copy.topic.empty() && copy.letters_of != kForeignLetters;
      if (copy.is_local() && (takes_letters || copy.topic == topic)) follow(copy, source.scope, topic);
      if (is_restore_of(copy, source)) follow(copy, source.scope);
      if (!copy.is_local() && copy.into == topic && source.scope.letters_of.empty())
        add_copies_made_before(copy, source_ids(copy, source.scope));
    }
  }

  // A name means the topic of a cluster that was restored from, unless a topic of this cluster's own has it.
  bool is_restore_of(const Copy& copy, const ErasureSelector& source) const {
    if (copy.link != link::kArchiveLink || copy.topic != source.topic) return false;
    const auto has_kept_the_name = [&](const Copy& one) {
      return one.link == copy.link && one.cluster_id == copy.cluster_id && one.topic == copy.topic &&
             one.into == copy.topic;
    };
    return !source.scope.ids.empty() || !cluster_.image.find_topic(source.topic) ||
           std::ranges::any_of(copies_, has_kept_the_name);
  }

  // The other cluster may have made copies that have come here too. They know the topic by its name there.
  void add_copies_made_before(const Copy& arrival, const std::vector<Uuid>& ids_there) {
    if (ids_there.empty() && !arrival.ids.empty()) return;
    for (const Copy& copy : copies_) {
      if (!copy.is_local() && copy.cluster_id == arrival.cluster_id && letter_topics_.contains(copy.into))
        follow(copy, {.letters_of = {arrival.topic}});
      if (arrival.link == link::kArchiveLink && copy.is_local() && copy.topic == arrival.topic &&
          !copy.is_of_letters())
        follow(copy, {.ids = ids_there}, arrival.into);
    }
  }

  bool has_other_source(const Copy& copy, const ErasureScope& target) const {
    const auto is_its_restore = [&](const Copy& one) {
      return one.link == link::kArchiveLink && one.topic == copy.topic && find(one.into) != found_.end();
    };
    if (copy.is_local() && std::ranges::any_of(copies_, is_its_restore)) return false;
    const auto here = copy.is_local() || copy.link == link::kArchiveLink ? find(copy.topic) : found_.end();
    const std::optional<ErasureScope> erased = here != found_.end() ? here->scope : scope_elsewhere(copy);
    if (copy.ids.empty()) return !erased;
    return std::ranges::any_of(source_ids(copy, target),
                               [&](const Uuid& id) { return !erased || !may_take(*erased, id); });
  }

  // A filter cannot tell from which source a record of an aggregate topic has come. Records that a
  // restore has set aside belong to their topic.
  std::string objection_to(const ErasureSelector& selector) const {
    if (is_named(selector.topic) || !selector.scope.letters_of.empty() || spares_present(selector) ||
        selector.topic.starts_with(link::kAsidePrefix))
      return {};
    for (const Copy& copy : copies_) {
      if (copy.into != selector.topic || copy.is_of_letters() || is_named(copy.topic) ||
          (copy.link == link::kArchiveLink && copy.topic == copy.into))
        continue;
      if (has_other_source(copy, selector.scope))
        return fmt::format(
            "{0} has copies of these records, but also those of another topic, {1}{2}. To erase the matching "
            "records "
            "of all its sources, name {0} too",
            copy.into, copy.topic, copy.is_local() ? "" : " from link " + copy.link);
    }
    return {};
  }

  const ClusterTopics& cluster_;
  const Erasure& erasure_;
  const std::vector<ErasedTopic>& elsewhere_;
  std::vector<Copy> copies_;
  std::set<std::string> letter_topics_;  // of share groups, now or earlier
  std::vector<ErasureSelector> found_;
  bool has_grown_ = false;
};

}  // namespace

Result<std::vector<ErasureSelector>> find_topics(const ClusterTopics& cluster, const Erasure& erasure,
                                                 const std::vector<ErasedTopic>& elsewhere) {
  TRIBUTARY_ASSIGN(auto copies, read_copies(cluster));
  return TopicSearch(cluster, erasure, elsewhere,
                     std::move(copies) | std::views::values | std::ranges::to<std::vector>())
      .run();
}

// A promoted mirror gets no more records. But its source may be a region that has missed the erasure.
std::vector<Source> sources_of(const ClusterTopics& cluster, const Erasure& erasure) {
  std::vector<Source> sources;
  const control::TopicPtr present = cluster.image.find_topic(erasure.topic);
  if (present && !erasure.scope.takes(present->id)) return sources;
  const bool is_of_letters = !erasure.scope.letters_of.empty();
  const auto mirrors = link::MirrorTopics::read(cluster.settings(), {});
  const link::MirrorTopic* mirror = mirrors->find(erasure.topic);
  for (const link::LinkDefinition& link : cluster.links) {
    const bool has_left =
        mirror != nullptr && mirror->link == link.name && has_left_its_source(mirror->state);
    if ((has_left || is_of_letters) && !std::ranges::contains(erasure.links, link.name)) continue;
    for (const auto& [name, account] : link::LinkAccounts::read(link.name, cluster.settings()).topics) {
      if (name.into != erasure.topic || account.generations.empty()) continue;
      const link::Generation& last = account.generations.back();
      if (last.cluster_id != cluster.cluster_id)
        sources.push_back({name, is_of_letters || (last.gone_ms > 0 && !last.is_hidden), has_left});
    }
  }
  for (link::AccountName& name : presumed_copies(cluster, erasure))
    if (name.into == erasure.topic) sources.push_back({std::move(name), true});
  return sources;
}

}  // namespace tributary::erasure
