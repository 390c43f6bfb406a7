#include "archive/hourly_survey.h"

#include <algorithm>

#include "archive/hourly_writer.h"

namespace tributary::broker {

namespace {

using archive::HourlyProgress;

constexpr size_t kLongestCause = 1'000;

void merge_progress(HourlyProgress& all, const HourlyProgress& part) {
  all.complete = std::min(all.complete, part.complete);
  all.archived = std::min(all.archived, part.archived);
  all.oldest_waiting = std::min(all.oldest_waiting, part.oldest_waiting);
  all.notes_version += part.notes_version;
  if (part.copied != INT64_MAX) all.told = std::max(all.told, part.told);
  if (part.copied < all.copied) all.waits_for = part.waits_for;
  all.copied = std::min(all.copied, part.copied);
}

TopicLags reported_topics(const reports::Parts& parts) {
  TopicLags report;
  for (const std::string& part : parts)
    for (const auto& topic : reports::understood<reports::ArchiveStatus>(part).topics)
      report[topic.topic] = topic;
  return report;
}

// The partitions of a topic that one broker leads.
struct LedShare {
  int64_t partitions = 0, index_sum = 0;
};

// A partition that is just between two leaders can be missing in both reports.
Result<HourlyProgress> progress_in(const TopicLags& report, const std::string& name, const LedShare& share) {
  const auto found = report.find(name);
  if (found == report.end() || !found->second.hourly_complete)
    return fail(Errc::kNotFound,
                "it does not write hourly files for this topic; check its tributary.archive.hourly.topics");
  const reports::ArchiveTopicLag& topic = found->second;
  if (topic.partitions != share.partitions || topic.index_sum != share.index_sum)
    return fail(Errc::kNotFound, "it does not lead the partitions that the metadata assigns to it");
  return HourlyProgress{*topic.hourly_complete, topic.archived_until,
                        topic.oldest_waiting,   static_cast<uint64_t>(topic.notes_version),
                        topic.copied,           topic.told,
                        topic.waits_for};
}

}  // namespace

void add_hourly_progress(const ArchiveService& service, const std::vector<ArchiveLag>& lags,
                         TopicLags& topics) {
  std::map<std::string, HourlyProgress> by_name;
  for (const ArchiveLag& lag : lags) {
    if (!lag.is_hourly) continue;
    HourlyProgress progress = service.hourly_writer->progress_of(lag);
    progress.copied = lag.copied;
    progress.told = lag.told;
    progress.waits_for = lag.waits_for.substr(0, kLongestCause);
    merge_progress(by_name[lag.topic], progress);
  }
  for (const auto& [name, progress] : by_name) {
    reports::ArchiveTopicLag& topic = topics[name];
    topic.hourly_complete = progress.complete;
    topic.archived_until = progress.archived;
    topic.oldest_waiting = progress.oldest_waiting;
    topic.notes_version = static_cast<int64_t>(progress.notes_version);
    topic.copied = progress.copied;
    topic.told = progress.told;
    topic.waits_for = progress.waits_for;
  }
}

// The record of a restore is written before the topic exists, and can outlive it.
bool is_being_restored(Shard& shard, const control::TopicImage& topic) {
  const link::MirrorTopic* source = shard.links().mirror_of(topic.name);
  return source != nullptr && source->is_restoring() &&
         (source->own_id.is_zero() || source->own_id == topic.id);
}

std::vector<Result<HourlyProgress>> HourlySurvey::ask(const control::Image& image,
                                                      const std::vector<control::TopicPtr>& topics) {
  std::map<NodeId, Result<TopicLags>> reports;
  const auto progress_of = [&](const control::TopicImage& topic) -> Result<HourlyProgress> {
    std::map<NodeId, LedShare> shares;
    for (size_t index = 0; index < topic.partitions.size(); ++index) {
      const NodeId leader = topic.partitions[index].leader;
      if (leader == kNoNode) return fail(Errc::kNotFound, fmt::format("partition {} has no leader", index));
      ++shares[leader].partitions;
      shares[leader].index_sum += static_cast<int64_t>(index);
    }
    HourlyProgress all;
    for (const auto& [leader, share] : shares) {
      if (!reports.contains(leader))
        reports.emplace(leader, brokers_.ask(image, leader, reports::kArchiveStatus).map(reported_topics));
      const Result<TopicLags>& report = reports.at(leader);
      const auto part =
          report ? progress_in(*report, topic.name, share) : tl::unexpected<Error>(report.error());
      if (!part)
        return fail(part.error().code, fmt::format("broker {}: {}", raw(leader), part.error().message));
      merge_progress(all, *part);
    }
    return all;
  };
  std::vector<Result<HourlyProgress>> answers;
  answers.reserve(topics.size());
  for (const control::TopicPtr& topic : topics) answers.push_back(progress_of(*topic));
  return answers;
}

}  // namespace tributary::broker
