#include "streams/topology.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

namespace tributary::group {

namespace {

using Subtopology = Topology::Value::Subtopology;

tl::unexpected<Refusal> invalid_topology(std::string_view subtopology, std::string_view fault) {
  return refusal(ErrorCode::kStreamsInvalidTopology, fmt::format("Subtopology {} {}.", subtopology, fault));
}

Checked<void> check_subtopology(const Subtopology& part) {
  const std::string_view id = part.subtopology_id;
  if (inputs_of(part).empty()) return invalid_topology(id, "reads no topic");
  for (const auto& topic : part.state_changelog_topics) {
    if (topic.partitions != 0)
      return invalid_topology(id, fmt::format("must not set the partitions of changelog {}", topic.name));
  }
  for (const auto& topic : part.repartition_source_topics) {
    if (topic.partitions < 0)
      return invalid_topology(id, fmt::format("gives {} a negative number of partitions", topic.name));
  }
  const auto within = [](const std::vector<int16_t>& indexes, size_t size) {
    return std::ranges::all_of(indexes, [&](int16_t index) { return static_cast<size_t>(index) < size; });
  };
  for (const auto& joined : part.copartition_groups) {
    if (!within(joined.source_topics, part.source_topics.size()) ||
        !within(joined.repartition_source_topics, part.repartition_source_topics.size()))
      return invalid_topology(id, "copartitions a topic that it does not read");
  }
  return {};
}

class Planner {
 public:
  Planner(const Topology& topology, const Environment& environment) : environment_(environment) {
    parts_.assign(topology.value.subtopologies.begin(), topology.value.subtopologies.end());
    // Ids are numbers, so 9 comes before 10.
    std::ranges::sort(parts_, {}, [](const Subtopology& part) {
      return std::pair(part.subtopology_id.size(), part.subtopology_id);
    });
  }

  Checked<TaskLayout> run() {
    find_sources();
    if (layout_.obstacle) return std::move(layout_);
    TRIBUTARY_CHECKED(size_repartition_topics());
    follow_existing_topics();
    for (const Subtopology& part : parts_) {
      for (const auto& joined : part.copartition_groups) copartition(part, joined);
    }
    for (const Subtopology& part : parts_) {
      int32_t& tasks = layout_.tasks[part.subtopology_id];
      for (const std::string_view topic : inputs_of(part)) tasks = std::max(tasks, size_of(topic));
      for (const auto& topic : part.state_changelog_topics) layout_.partitions[topic.name] = tasks;
    }
    find_internal_topics();
    return std::move(layout_);
  }

 private:
  struct Writer {
    const Subtopology* part;
    int32_t least;  // its largest input that has a size of its own
  };

  void obstruct(StreamsStatus status, std::string detail) {
    if (layout_.obstacle) return;
    layout_.obstacle = status;
    layout_.detail = shortened(std::move(detail));
  }

  int32_t size_of(std::string_view topic) {
    const int32_t actual = environment_.partition_count(topic);
    return actual > 0 ? actual : layout_.partitions[topic];
  }

  void find_sources() {
    std::set<std::string_view> missing;
    for (const Subtopology& part : parts_) {
      for (const std::string_view topic : part.source_topics) {
        if (environment_.partition_count(topic) == 0) missing.insert(topic);
      }
    }
    if (!missing.empty())
      obstruct(StreamsStatus::kMissingSourceTopics,
               fmt::format("Source topics {} are missing.", fmt::join(missing, ", ")));
  }

  // A repartition topic without a size of its own gets that of the largest input of its writer.
  bool size_sinks(const Subtopology& part) {
    int32_t largest = 0;
    for (const std::string_view topic : part.source_topics) largest = std::max(largest, size_of(topic));
    for (const auto& topic : part.repartition_source_topics)
      largest = std::max(largest, layout_.partitions[topic.name]);
    bool sized = false;
    for (const std::string_view topic : part.repartition_sink_topics) {
      if (largest == 0 || layout_.partitions[topic] > 0) continue;
      layout_.partitions[topic] = largest;
      sized = true;
    }
    return sized;
  }

  Checked<void> size_repartition_topics() {
    constexpr int kLongestChain = 100;
    for (const Subtopology& part : parts_) {
      for (const auto& topic : part.repartition_source_topics)
        layout_.partitions[topic.name] = topic.partitions;
    }
    bool sized = true;
    for (int round = 0; round < kLongestChain && std::exchange(sized, false); ++round) {
      for (const Subtopology& part : parts_) sized |= size_sinks(part);
    }
    for (const Subtopology& part : parts_) {
      for (const auto& topic : part.repartition_source_topics) {
        if (layout_.partitions[topic.name] > 0) continue;
        return invalid_topology(part.subtopology_id,
                                fmt::format("reads {}, to which no source topic leads within {} steps",
                                            topic.name, kLongestChain));
      }
    }
    return {};
  }

  // The size of a repartition topic depends on which inputs of its writer have theirs by then, and so on the
  // order of the subtopologies. Kafka's coordinator and the classic assignor each have another one. So a size
  // that some order gives is right, if the topic or a changelog of its reader has it already.
  void follow_existing_topics() {
    for (const Subtopology& part : parts_) {
      Writer writer{&part, 0};
      for (const std::string_view topic : part.source_topics)
        writer.least = std::max(writer.least, size_of(topic));
      for (const auto& topic : part.repartition_source_topics)
        writer.least = std::max(writer.least, topic.partitions);
      for (const std::string_view topic : part.repartition_sink_topics) writers_[topic].push_back(writer);
    }
    for (const Subtopology& part : parts_) {
      int32_t of_state = 0;
      for (const auto& topic : part.state_changelog_topics)
        of_state = std::max(of_state, environment_.partition_count(topic.name));
      for (const auto& topic : part.repartition_source_topics) {
        const int32_t actual = environment_.partition_count(topic.name);
        const int32_t existing = actual > 0 ? actual : of_state;
        int32_t& planned = layout_.partitions[topic.name];
        if (topic.partitions == 0 && existing > 0 && existing != planned && can_get(topic.name, existing))
          planned = existing;
      }
    }
  }

  // Returns true if an input of this size leads to the topic, through writers that read nothing larger.
  bool can_get(std::string_view topic, int32_t size) {
    std::set<const Subtopology*> seen;
    for (std::vector<std::string_view> open{topic}; !open.empty();) {
      const std::vector<Writer>& writers = writers_[open.back()];
      open.pop_back();
      for (const auto& [part, least] : writers) {
        if (least == size) return true;
        if (least > size || !seen.insert(part).second) continue;
        for (const auto& input : part->repartition_source_topics) {
          if (input.partitions == 0) open.push_back(input.name);
        }
      }
    }
    return false;
  }

  // Topics that are joined need the same size. Repartition topics without a size of their own adapt.
  void copartition(const Subtopology& part, const Topology::Value::CopartitionGroup& joined) {
    std::map<std::string_view, int32_t> fixed;
    std::vector<std::string_view> adapting;
    int32_t size = 0;
    for (const int16_t index : joined.source_topics) {
      const std::string_view topic = part.source_topics[static_cast<size_t>(index)];
      fixed[topic] = size_of(topic);
    }
    for (const int16_t index : joined.repartition_source_topics) {
      const auto& topic = part.repartition_source_topics[static_cast<size_t>(index)];
      size = std::max(size, size_of(topic.name));
      if (topic.partitions > 0) {
        fixed[topic.name] = topic.partitions;
      } else {
        adapting.push_back(topic.name);
      }
    }
    if (!fixed.empty()) size = fixed.begin()->second;
    for (const std::string_view topic : adapting) layout_.partitions[topic] = size;
    for (const auto& [topic, own] : fixed) {
      if (own == size) continue;
      obstruct(
          StreamsStatus::kIncorrectlyPartitionedTopics,
          fmt::format("Joined topics do not have the same number of partitions: {} has {}, and {} has {}.",
                      fixed.begin()->first, size, topic, own));
    }
  }

  void find_internal_topics() {
    std::map<std::string_view, const Topology::Value::TopicInfo*> internal;
    for (const Subtopology& part : parts_) {
      for (const auto& topic : part.repartition_source_topics) internal[topic.name] = &topic;
      for (const auto& topic : part.state_changelog_topics) internal[topic.name] = &topic;
    }
    std::vector<std::string_view> missing;
    for (const auto& [name, topic] : internal) {
      const int32_t actual = environment_.partition_count(name);
      if (actual == 0) {
        missing.push_back(name);
      } else if (actual != layout_.partitions[name]) {
        obstruct(StreamsStatus::kIncorrectlyPartitionedTopics,
                 fmt::format("Internal topic {} has {} partitions, but the topology needs {}.", name, actual,
                             layout_.partitions[name]));
      }
    }
    if (missing.empty() || layout_.obstacle) return;
    obstruct(StreamsStatus::kMissingInternalTopics,
             fmt::format("Internal topics are missing: {}", fmt::join(missing, ", ")));
    for (const std::string_view name : missing) {
      const auto& topic = *internal[name];
      auto& wanted = layout_.missing.topics.emplace_back();
      wanted.name = name;
      wanted.num_partitions = layout_.partitions[name];
      wanted.replication_factor = topic.replication_factor == 0 ? int16_t{-1} : topic.replication_factor;
      for (const auto& config : topic.topic_configs) wanted.configs.push_back({config.key, config.value});
    }
  }

  std::vector<std::reference_wrapper<const Subtopology>> parts_;
  std::map<std::string_view, std::vector<Writer>> writers_;  // by repartition topic
  const Environment& environment_;
  TaskLayout layout_;
};

}  // namespace

std::unique_ptr<const Topology> Topology::parse(ByteView encoded) {
  auto topology = std::make_unique<Topology>();
  topology->bytes.assign(encoded.begin(), encoded.end());
  wire::Reader in(topology->bytes);
  if (!topology->value.decode(in, 0)) return nullptr;
  std::ranges::sort(topology->value.subtopologies, {}, &Subtopology::subtopology_id);
  for (const Subtopology& part : topology->value.subtopologies) {
    for (const std::string_view topic : inputs_of(part)) {
      topology->readers[topic] = part.subtopology_id;
      topology->topics.insert(topic);
    }
    for (const auto& topic : part.state_changelog_topics) topology->topics.insert(topic.name);
  }
  return topology;
}

const Subtopology* Topology::find(std::string_view id) const {
  const auto at = std::ranges::lower_bound(value.subtopologies, id, {}, &Subtopology::subtopology_id);
  return at != value.subtopologies.end() && at->subtopology_id == id ? &*at : nullptr;
}

std::vector<std::string_view> inputs_of(const Subtopology& subtopology) {
  std::vector<std::string_view> topics = subtopology.source_topics;
  for (const auto& topic : subtopology.repartition_source_topics) topics.push_back(topic.name);
  return topics;
}

Checked<TaskLayout> lay_out(const Topology& topology, const Environment& environment) {
  for (const Subtopology& part : topology.value.subtopologies) {
    if (topology.find(part.subtopology_id) != &part)
      return invalid_topology(part.subtopology_id, "occurs twice");
    TRIBUTARY_CHECKED(check_subtopology(part));
  }
  return Planner(topology, environment).run();
}

}  // namespace tributary::group
