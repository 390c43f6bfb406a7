#include "tables/table_survey.h"

#include "archive/hourly_survey.h"
#include "shard/ask_shard.h"
#include "tributary/link/plan.h"

namespace tributary::broker {

namespace {

table::Demand demand_of(Shard& shard, const std::string& name) {
  const control::TopicPtr topic = shard.image()->find_topic(name);
  if (!topic) return {};
  return {topic->id, shard.archive().tables().kind_of(name), is_being_restored(shard, *topic)};
}

}  // namespace

NodeId writer_of_table(const std::string& topic, const control::Image& image) {
  return link::coordinator_of("@table:" + topic, image);
}

TableSurvey::Found TableSurvey::take(const std::set<std::string>& others) {
  Found found = ask_shard(*node_.shards[0], [&](Shard& shard) {
    Found own{shard.image(), {}};
    const auto add = [&](const std::string& name) {
      if (writer_of_table(name, *own.image) == node_.node_id) own.demands[name] = demand_of(shard, name);
    };
    for (const auto& [name, kind] : shard.archive().tables().all()) add(name);
    std::ranges::for_each(others, add);
    return own;
  });
  std::map<NodeId, Partitions> by_leader;
  std::map<Uuid, Sources> sources;
  for (auto& [name, demand] : found.demands) {
    if (!demand.kind) continue;
    const control::TopicPtr topic = found.image->find_topic(name);
    Sources reported{INT64_MAX, 0, INT64_MAX};
    for (const control::PartitionImage& partition : topic->partitions) {
      if (!by_leader.contains(partition.leader))
        by_leader[partition.leader] = ask_leader(*found.image, partition.leader);
      const Partitions& led = by_leader[partition.leader];
      const auto told = led.find({topic->id, static_cast<int32_t>(demand.partitions.size())});
      const reports::ArchivedPartition one = told != led.end() ? told->second : reports::ArchivedPartition{};
      std::optional<table::Archived>& archived = demand.partitions.emplace_back();
      if (told != led.end())
        archived = {{one.expected.from, one.expected.until}, one.next, LeaderEpoch{one.epoch}};
      reported = {std::min(reported.copied, one.copied), std::max(reported.told, one.told),
                  std::min(reported.archived, one.archived)};
    }
    demand.archived_until = reported.archived;
    demand.complete_until = complete_until(sources[topic->id] = sources_[topic->id], reported);
  }
  sources_ = std::move(sources);
  return found;
}

// `reported.archived` is the time up to which the archive has what was appended here.
TimestampMs TableSurvey::complete_until(Sources& known, const Sources& reported) {
  if (reported.copied == INT64_MAX || reported.archived == 0) return reported.archived;
  if (reported.archived >= known.told)
    known = {reported.copied, reported.told, std::max(known.archived, known.copied)};
  if (reported.archived >= reported.told) known.archived = std::max(known.archived, reported.copied);
  return std::min(reported.archived, known.archived);
}

// Without an answer, the tables get what is archived, and are not known to be complete.
TableSurvey::Partitions TableSurvey::ask_leader(const control::Image& image, NodeId leader) {
  using Answer = decltype(reports::kArchivedPartitions)::Answer;
  const auto answer =
      brokers_.ask(image, leader, reports::kArchivedPartitions.key())
          .and_then([](const reports::Parts& parts) { return reports::read_parts<Answer>(parts); });
  Partitions partitions;
  for (const reports::ArchivedPartition& one : answer.value_or(Answer()).items)
    partitions[{one.topic_id, one.partition}] = one;
  return partitions;
}

}  // namespace tributary::broker
