// A link is `running` before all brokers have begun to copy, without the topics that it may not read, and
// after its mirrors were promoted. So the flows are held against the source's own list of topics.
#include <fmt/format.h>

#include <set>

#include "tributary/base/name_patterns.h"
#include "tributary/link/hold.h"
#include "tributary/ops/described.h"
#include "tributary/ops/link_schemas.h"

namespace tributary::ops {
namespace {

// Links leave out a copy of their own cluster's topic. It can only take that topic's place, by a failback.
bool is_way_back(const std::string& topic, const std::string& into, const LinkEnd& source,
                 const LinkEnd& target) {
  const link::MirrorTopic* copy = source.mirrors.find(topic);
  const std::string& here = target.metadata.cluster_id;
  if (copy == nullptr) return false;
  const bool is_from_here = copy->cluster_id == here || std::ranges::count(copy->origins, here) != 0 ||
                            std::ranges::count(copy->ancestors, here, &link::Ancestor::cluster_id) != 0;
  return is_from_here && (target.mirrors.find(into) == nullptr || target.metadata.find(into) == nullptr) &&
         std::ranges::count(source.described.topics, topic, &platform::Declaration::name) == 0;
}

// Returns the number of partitions of each topic; 0 if it is declared, and missing.
std::map<std::string, size_t> topics_of(const LinkEnd& source) {
  std::map<std::string, size_t> topics;
  for (const platform::Declaration& topic : source.described.topics) topics[topic.name] = 0;
  for (const TopicInfo& topic : source.metadata.topics) {
    if (!topic.internal && !topic.name.starts_with(link::kSideTopicPrefix))
      topics[topic.name] = topic.partitions.size();
  }
  return topics;
}

bool is_copying(const LinkPartition& partition) {
  return partition.state == "mirroring" || partition.state == "gathering" || partition.state == "done";
}

class CopyCheck {
 public:
  CopyCheck(const LinkStatus& running, const LinkEnd& target) : running_(running), target_(target) {
    for (const LinkPartition& one : running.partitions) rows_[{one.source_topic, one.topic}].push_back(&one);
  }

  // Returns an empty text if all is copied.
  std::string fault(const link::FlowDefinition& flow, const std::string& topic, size_t partitions,
                    const std::string& into) {
    if (partitions == 0)
      return fmt::format("does not copy {}: the topic does not exist in the source", topic);
    std::set<int64_t> wanted;
    for (int64_t i = 0; std::cmp_less(i, partitions); ++i) {
      if (flow.partitions.empty() || std::ranges::count(flow.partitions, i) != 0) wanted.insert(i);
    }
    const size_t count = wanted.size();
    const LinkPartition* idle = nullptr;
    for (const LinkPartition* row : rows_[{topic, into}]) {
      if (is_copying(*row)) wanted.erase(row->source_partition);
      if (!is_copying(*row) && idle == nullptr) idle = row;
    }
    if (wanted.empty()) return {};
    if (wanted.size() == count) return fmt::format("does not copy {}: {}", topic, cause(into, idle));
    return fmt::format("copies {} of the {} partitions of {}: {}", count - wanted.size(), count, topic,
                       cause(into, idle));
  }

 private:
  std::string cause(const std::string& into, const LinkPartition* idle) const {
    const link::MirrorTopic* mirror = target_.mirrors.find(into);
    if (mirror != nullptr && mirror->link == running_.name && link::has_left_its_source(mirror->state))
      return fmt::format(
          "{} was promoted, so new records in the source are not copied; see \"Fail over and back\" in "
          "docs/deploy/platform.md",
          into);
    if (idle != nullptr)
      return fmt::format("{}-{} is in the state {}{}{}", into, idle->partition, idle->state,
                         idle->reason.empty() ? "" : ": ", idle->reason);
    const auto refused = std::ranges::find(running_.topics, into, &LinkTopic::name);
    if (refused != running_.topics.end()) return refused->reason;
    return fmt::format(
        "the link has not started copying the topic, has a different definition, or is not authorized to "
        "read it; see 'tributary link describe {}'",
        running_.name);
  }

  const LinkStatus& running_;
  const LinkEnd& target_;
  // By the names of the topic at the source and here.
  std::map<std::pair<std::string, std::string>, std::vector<const LinkPartition*>> rows_;
};

}  // namespace

std::vector<std::string> missing_copies(const link::LinkDefinition& described, const LinkStatus& running,
                                        const LinkEnd& source, const LinkEnd& target) {
  std::vector<std::string> faults;
  CopyCheck check(running, target);
  const auto topics = topics_of(source);
  for (const link::FlowDefinition& flow : described.flows) {
    const auto patterns = NamePatterns::compile(flow.topics, flow.exclude);
    for (const auto& [topic, partitions] : topics) {
      const std::string into = link::destination_of(described, flow, topic);
      if (!patterns->match(topic) || is_way_back(topic, into, source, target) ||
          spares_schemas(running, flow, topic, into))
        continue;
      std::string fault = check.fault(flow, topic, partitions, into);
      if (!fault.empty()) faults.push_back(std::move(fault));
    }
  }
  return faults;
}

}  // namespace tributary::ops
