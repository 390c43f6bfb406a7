#include <fmt/format.h>

#include "steps.h"
#include "tributary/base/name_patterns.h"

namespace tributary::platform {
namespace {

// Links between all clusters that copy each other's copies make more topics than any cluster can hold.
constexpr size_t kMostCopiedTopics = 200'000;

// One flow of one link.
struct Hop {
  Cluster* target;
  const link::LinkDefinition* link;
  const link::FlowDefinition* flow;
  NamePatterns patterns;
  Position position;
};

// Follows the records of each topic through all flows, depth first.
class FlowWalk {
 public:
  FlowWalk(Reader& reader, Description& description, const Links& links) : reader_(reader) {
    for (Cluster& cluster : description.clusters) {
      auto& known = topics_[cluster.name];
      for (const Declaration& topic : cluster.topics) {
        known[topic.name] = false;
        declared_.emplace(&cluster, topic.name);
      }
      for (size_t i = 0; i < cluster.links.size(); ++i)
        add_hops(cluster, links.at(cluster.name)[i], cluster.links[i].fields);
    }
  }

  void follow_declared(const Cluster& cluster) {
    for (const Declaration& topic : cluster.topics) visit(cluster, topic.name, {});
  }

  // Clients may create the topics that flows name.
  void follow_named(const Cluster& cluster) {
    for (const Hop& hop : hops_[cluster.name]) {
      for (const std::string& topic : hop.flow->topics) {
        // Brokers refuse such a file, also if the topic is their own and comes back.
        const std::string into = link::destination_of(*hop.link, *hop.flow, replaced(topic, "\\", ""));
        if (hop.flow->mode == link::FlowMode::kMirror && declared_.contains({hop.target, into}))
          refuse_mirror(hop, into);
        if (!is_plain_name(topic)) continue;
        check_declared(cluster, topic, hop.position);
        visit(cluster, topic, {});
      }
    }
  }

  Topics take() { return std::move(topics_); }

 private:
  struct Step {
    const Cluster* cluster;
    std::string topic;
    const Hop* hop;  // by which the records leave
  };

  void add_hops(Cluster& target, const link::LinkDefinition& link, const YamlNode& fields) {
    const auto nodes = Reader::items(field_of(fields, "flows"));
    for (size_t i = 0; i < link.flows.size(); ++i) {
      const link::FlowDefinition& flow = link.flows[i];
      hops_[link.name].push_back(
          {&target, &link, &flow, *NamePatterns::compile(flow.topics, flow.exclude), nodes[i].position});
    }
  }

  void check_declared(const Cluster& source, const std::string& topic, Position position) {
    if (source.topics.empty() || !source.copies_from.empty()) return;  // its topics come from elsewhere
    if (topics_[source.name].contains(topic)) return;
    std::vector<std::string_view> names;
    names.reserve(source.topics.size());
    for (const Declaration& declared : source.topics) names.push_back(declared.name);
    reader_.error(position, fmt::format("cluster {} declares no topic {:?}{}", source.title, topic,
                                        suggestion(topic, names)));
  }

  // `origins` has the clusters that a mirror's records came through. Brokers copy it to none of them.
  void visit(const Cluster& cluster, const std::string& topic, std::set<const Cluster*> origins) {
    if (!seen_.emplace(&cluster, topic).second) return;
    origins.insert(&cluster);
    const bool is_declared = declared_.contains({&cluster, topic});
    for (const Hop& hop : hops_[cluster.name]) {
      if (reader_.has_errors() || origins.contains(hop.target) || !hop.patterns.match(topic)) continue;
      const bool mirrors = hop.flow->mode == link::FlowMode::kMirror;
      const std::string into = link::destination_of(*hop.link, *hop.flow, topic);
      const Hop& first = *first_hops_.try_emplace({hop.link, topic, into}, &hop).first->second;
      if (!mirrors && selects_more(*hop.flow, *first.flow))
        reader_.warn_unless(false, hop.position, fmt::format("flow {}", hop.flow->name),
                            fmt::format("does not copy {} into {}, because flow {} already does; combine "
                                        "their filters with 'or', or exclude the topic from one",
                                        topic, into, first.flow->name));
      if (is_declared) hop.target->copied_topics[cluster.name][topic] |= hop.flow->partitions.empty();
      path_.push_back({&cluster, topic, &hop});
      check_loop(hop, into);
      if (!reader_.has_errors()) add_copy(hop, into, mirrors);
      visit(*hop.target, into, mirrors ? origins : std::set<const Cluster*>());
      path_.pop_back();
    }
  }

  // Records come back into a topic that they were in, or under a new name to a flow that they have passed.
  void check_loop(const Hop& hop, const std::string& into) {
    const auto begin = std::ranges::find_if(path_, [&](const Step& step) {
      return (step.cluster == hop.target && step.topic == into) ||
             (step.hop == &hop && &step != &path_.back());
    });
    if (begin == path_.end()) return;
    std::string way;
    for (auto step = begin; step != path_.end(); ++step)
      way += fmt::format("{} of {} -> ", step->topic, step->cluster->title);
    reader_.error(
        hop.position,
        fmt::format("the flows form a loop: {}{} of {}; copy into another topic, or exclude the copies", way,
                    into, hop.target->title));
  }

  void add_copy(const Hop& hop, const std::string& into, bool mirrors) {
    const auto [first, fresh] = topics_[hop.target->name].emplace(into, mirrors);
    if (!fresh && (mirrors || first->second)) refuse_mirror(hop, into);
    if (fresh && ++copies_ > kMostCopiedTopics)
      reader_.error(
          hop.position,
          fmt::format("the flows would create more than {} topics; exclude the copies of other links",
                      kMostCopiedTopics));
  }

  void refuse_mirror(const Hop& hop, const std::string& into) {
    reader_.error(
        hop.position,
        fmt::format("topic {} of cluster {} would be a mirror, but it is also declared or has another "
                    "source; do not declare it, and use into: '{{link}}.{{topic}}'",
                    into, hop.target->title));
  }

  Reader& reader_;
  std::map<std::string, std::vector<Hop>> hops_;  // by the name of their source
  Topics topics_;
  std::set<std::pair<const Cluster*, std::string>> declared_, seen_;
  // The flow that copies, by link, source topic and target.
  std::map<std::tuple<const link::LinkDefinition*, std::string, std::string>, const Hop*> first_hops_;
  std::vector<Step> path_;
  size_t copies_ = 0;
};

}  // namespace

Topics follow_flows(Reader& reader, Description& description, const Links& links) {
  FlowWalk walk(reader, description, links);
  for (const Cluster& cluster : description.clusters) walk.follow_declared(cluster);
  for (const Cluster& cluster : description.clusters) walk.follow_named(cluster);
  return walk.take();
}

}  // namespace tributary::platform
