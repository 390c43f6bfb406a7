#include "tributary/erasure/rules.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include "tributary/base/name_patterns.h"
#include "tributary/base/text.h"
#include "tributary/link/aside_topic.h"
#include "tributary/link/mirror_topic.h"

namespace tributary::erasure {
namespace {

using reports::Erasure;
using reports::ErasurePlace;
using reports::ErasureSelector;

struct Copy : Source {
  const link::LinkDefinition* link = nullptr;
  bool is_replay = false;
};

// For what has no account: a link within the cluster, such as a replay, and one whose source has not answered
// since a recovery. Such a source may lack the topic.
void add_defined_copies(const link::LinkDefinition& link, const auto& topics, bool is_own,
                        std::vector<Copy>& copies) {
  for (const link::FlowDefinition& flow : link.flows) {
    const auto patterns = NamePatterns::compile(flow.topics, flow.exclude);
    for (const std::string& topic : topics) {
      if (!flow.name.starts_with('@') && patterns && patterns->match(topic))
        copies.push_back(
            {{{link.name, link::destination_of(link, flow, topic), topic}, true}, &link, is_own});
    }
  }
}

// A promoted mirror gets no more records, but it has those that it has got.
std::vector<Copy> copies_into(const ClusterTopics& cluster, const Erasure& erasure) {
  const control::ConfigMap* defaults = cluster.image.find_config(control::ResourceType::kBroker, "");
  std::vector<Copy> copies;
  for (const link::LinkDefinition& link : cluster.links) {
    const auto accounts = link::LinkAccounts::read(link.name, defaults).topics;
    if (link.cluster_id == cluster.cluster_id) {
      add_defined_copies(link, cluster.names, true, copies);
    } else if (accounts.empty() && erasure.follows_links) {
      add_defined_copies(link, erasure.names, false, copies);
    }
    for (const auto& [name, account] : accounts) {
      if (account.generations.empty()) continue;
      const link::Generation& last = account.generations.back();
      copies.push_back(
          {{name, last.gone_ms > 0 && !last.is_hidden}, &link, last.cluster_id == cluster.cluster_id});
    }
  }
  return copies;
}

class TopicSearch {
 public:
  TopicSearch(const ClusterTopics& cluster, const Erasure& erasure)
      : cluster_(cluster),
        erasure_(erasure),
        copies_(copies_into(cluster, erasure)),
        mirrors_(
            link::MirrorTopics::read(cluster.image.find_config(control::ResourceType::kBroker, ""), {})) {}

  Result<std::vector<ErasureSelector>> run() && {
    for (const std::string& name : erasure_.names) add(name);
    if (erasure_.follows_links) add_targets_of_links();
    for (size_t next = 0; next < found_.size(); ++next) add_copies_of(std::string(found_[next].topic));
    for (const Copy& copy : copies_) {
      const auto& [link, into, topic] = copy.name;
      if (has(into) && !is_named(into) && !is_named(topic) && !(copy.is_replay && has(topic)))
        return fail(
            Errc::kInvalidArgument,
            fmt::format(
                "{0} has copies of these records, but also the records of {1} from link {2}. To erase "
                "the matching records of all its sources, name {0} too",
                into, topic, link));
    }
    return std::move(found_);
  }

 private:
  bool is_named(const std::string& topic) const { return std::ranges::contains(erasure_.names, topic); }
  bool has(const std::string& topic) const {
    return std::ranges::contains(found_, topic, &ErasureSelector::topic);
  }

  // Only an earlier topic becomes an origin, so no two wait for each other.
  void add(const std::string& topic, const std::string& origin = {}, const std::string& letters_of = {}) {
    if (!cluster_.names.contains(topic)) return;
    auto at = std::ranges::find(found_, topic, &ErasureSelector::topic);
    const bool takes_all = letters_of.empty() || (at != found_.end() && at->letters_of.empty());
    if (at == found_.end()) at = found_.insert(at, {topic});
    takes_all ? at->letters_of.clear() : at->letters_of.push_back(letters_of);
    const bool is_earlier = std::ranges::find(found_, origin, &ErasureSelector::topic) < at;
    if (is_earlier && !std::ranges::contains(at->origins, origin)) at->origins.push_back(origin);
  }

  void add_targets_of_links() {
    for (const Copy& copy : copies_)
      if (!copy.is_replay && is_named(copy.name.topic)) add(copy.name.into);
    mirrors_->for_each([&](const std::string& name, const link::MirrorTopic& mirror) {
      if (is_named(mirror.topic)) add(name);
    });
  }

  void add_copies_of(const std::string& topic) {
    static const re2::RE2 kSideEnding(R"(\.(?:saved|kept)-\d+|\.unparsable)");
    for (auto name = cluster_.names.upper_bound(topic);
         name != cluster_.names.end() && name->starts_with(topic); ++name)
      if (re2::RE2::FullMatch(name->substr(topic.size()), kSideEnding)) add(*name, topic);
    add(link::aside_of(topic), topic);
    mirrors_->for_each_of(link::kArchiveLink,
                          [&](const std::string& name, const link::MirrorTopic& restored) {
                            if (restored.topic == topic && restored.cluster_id == cluster_.cluster_id)
                              add(name, topic);
                          });
    for (const Copy& copy : copies_) {
      if (copy.is_replay && copy.name.topic == topic) add(copy.name.into, topic);
      if (copy.name.into != topic) continue;
      for (const link::FlowDefinition& flow : copy.link->flows)
        if (!flow.dead_letter.empty()) add(link::dead_letter_topic(flow, topic), topic, copy.name.topic);
    }
    if (cluster_.letter_topics.contains(topic)) return;
    for (const std::string& letters : cluster_.letter_topics) add(letters, topic, topic);
  }

  const ClusterTopics& cluster_;
  const Erasure& erasure_;
  const std::vector<Copy> copies_;
  const std::shared_ptr<const link::MirrorTopics> mirrors_;
  std::vector<ErasureSelector> found_;
};

}  // namespace

bool is_erasure_id(std::string_view text) {
  return text.size() == 12 && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::string erasure_key(const Erasure& erasure) {
  return fmt::format("{}{}/{}", kErasurePrefix, erasure.id, erasure.topic);
}

// One that cannot be read has no places, so it does not pass for done.
std::vector<Erasure> read_erasures(const control::Image& image, std::string_view id) {
  const control::ConfigMap* defaults = image.find_config(control::ResourceType::kBroker, "");
  if (defaults == nullptr) return {};
  const std::string prefix = fmt::format("{}{}", kErasurePrefix, id);
  std::vector<Erasure> erasures;
  for (auto at = defaults->lower_bound(prefix); at != defaults->end() && at->first.starts_with(prefix);
       ++at) {
    const auto parts = split(std::string_view(at->first).substr(kErasurePrefix.size()), '/');
    if (parts.size() != 2 || !is_erasure_id(parts[0])) continue;
    Erasure& one = erasures.emplace_back();
    if (!reports::Reader().read(at->second, one))
      one = {.id = {}, .topic = {}, .step = std::string(Erasure::kEnded)};
    one.id = parts[0];
    one.topic = parts[1];
  }
  return erasures;
}

std::string to_setting(Erasure erasure) {
  constexpr size_t kLongestReason = 600, kShortReason = 60;
  const auto text_with = [&](size_t longest) {
    for (ErasurePlace& place : erasure.places) {
      place.searched = place.found = 0;
      if (place.why.size() > longest) place.why = printable(place.why.substr(0, longest)) + "...";
    }
    return reports::to_text(erasure);
  };
  if (std::string text = text_with(kLongestReason); text.size() <= link::kLongestConfigValue) return text;
  ErasurePlace joined{"all other places"};
  std::erase_if(erasure.places, [&](const ErasurePlace& place) {
    if (place.state == ErasurePlace::kDone) joined.erased += place.erased;
    return place.state == ErasurePlace::kDone;
  });
  erasure.places.push_back(std::move(joined));
  return text_with(kShortReason);
}

Result<std::vector<ErasureSelector>> find_topics(const ClusterTopics& cluster, const Erasure& erasure) {
  return TopicSearch(cluster, erasure).run();
}

std::vector<Source> sources_of(const ClusterTopics& cluster, const Erasure& erasure) {
  const auto mirrors =
      link::MirrorTopics::read(cluster.image.find_config(control::ResourceType::kBroker, ""), {});
  const link::MirrorTopic* mirror = mirrors->find(erasure.topic);
  std::vector<Source> sources;
  for (const Copy& copy : copies_into(cluster, erasure)) {
    if (copy.is_replay || copy.name.into != erasure.topic) continue;
    if (mirror != nullptr && mirror->link == copy.name.link && link::has_left_its_source(mirror->state))
      continue;
    sources.push_back(copy);
  }
  return sources;
}

}  // namespace tributary::erasure
