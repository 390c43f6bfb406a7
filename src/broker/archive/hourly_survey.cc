#include "archive/hourly_survey.h"

#include <algorithm>
#include <future>

#include "archive/hourly_writer.h"
#include "shard/endpoint.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::broker {

namespace {

using archive::HourlyProgress;

constexpr int64_t kHourlyTimeoutMs = 10'000;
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

void add_reported_topics(std::string_view part, TopicLags& report) {
  for (const auto& topic : reports::understood<reports::ArchiveStatus>(part).topics)
    report[topic.topic] = topic;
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

void HourlySurvey::stop() {
  net::post(node_.control, [channels = channels_] {
    channels->is_closed = true;
    for (const auto& [id, channel] : std::exchange(channels->by_broker, {})) channel->close();
  });
}

std::shared_ptr<net::PeerChannel> HourlySurvey::channel_to(const control::Image& image, NodeId id) {
  std::erase_if(channels_->by_broker, [&](const auto& one) { return !image.find_broker(one.first); });
  std::shared_ptr<net::PeerChannel>& known = channels_->by_broker[id];
  if (!known) known = node_.brokers().channel("hourly-files");
  if (!channels_->is_closed) return known;
  known->close();
  return std::move(known);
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
      // The first call fails if the broker has restarted since the last round, or closed the idle connection.
      if (!reports.contains(leader))
        reports.emplace(leader, ask_broker(image, leader).or_else([&](const Error&) {
          return ask_broker(image, leader);
        }));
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

Result<TopicLags> HourlySurvey::ask_broker(const control::Image& image, NodeId id) {
  const auto broker = image.find_broker(id);
  const control::EndpointImage* address =
      broker ? endpoint_on(*broker, node_.inter_broker_listener) : nullptr;
  if (address == nullptr) return fail(Errc::kNotFound, "it has no inter-broker listener");
  const std::string name = std::to_string(raw(id));
  wire::DescribeConfigsRequest request;
  request.resources.push_back(
      {static_cast<int8_t>(control::ResourceType::kBroker), name, {{reports::kArchiveStatus}}, {}});
  std::promise<Result<TopicLags>> answered;
  const auto take = [&](const net::PeerChannel& channel, const wire::DescribeConfigsResponse* response) {
    if (response == nullptr)
      return answered.set_value(fail(Errc::kIo, "it is unresponsive: " + channel.fault()));
    TopicLags report;
    for (const auto& result : response->results)
      for (const auto& entry : result.configs) add_reported_topics(entry.value.value_or(""), report);
    answered.set_value(std::move(report));
  };
  net::post(node_.control, [&] {
    const auto channel = channel_to(image, id);
    channel->call<wire::DescribeConfigsResponse>({"", address->host, address->port}, request,
                                                 kHourlyTimeoutMs,
                                                 std::bind_front(take, std::cref(*channel)));
  });
  return answered.get_future().get();
}

}  // namespace tributary::broker
