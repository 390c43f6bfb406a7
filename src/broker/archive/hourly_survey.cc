#include "archive/hourly_survey.h"

#include <algorithm>
#include <future>

#include "archive/archive_report.h"
#include "archive/hourly_writer.h"
#include "links/shard_links.h"
#include "shard/endpoint.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::broker {

namespace {

using archive::HourlyProgress;

constexpr int64_t kSurveyTimeoutMs = 10'000;
constexpr const char *kCompleteField = "hourly_complete_ms", *kArchivedField = "archived_until_ms",
                     *kWaitingField = "hourly_oldest_waiting_ms", *kNotesField = "hourly_notes_version";

void merge_progress(HourlyProgress& all, const HourlyProgress& part) {
  all.complete = std::min(all.complete, part.complete);
  all.archived = std::min(all.archived, part.archived);
  all.oldest_waiting = std::min(all.oldest_waiting, part.oldest_waiting);
  all.notes_version += part.notes_version;
  all.all_take_notes = all.all_take_notes && part.all_take_notes;
}

int64_t reported_number(const nlohmann::json& topic, const char* name, int64_t otherwise) {
  const auto found = topic.find(name);
  return found != topic.end() && found->is_number_integer() ? found->get<int64_t>() : otherwise;
}

void add_reported_topics(std::string_view part, std::map<std::string, nlohmann::json>& report) {
  const nlohmann::json status = read_json(part);
  if (!status.is_object() || !status.contains("topics")) return;
  for (const auto& topic : status["topics"]) {
    if (topic.is_object() && topic.contains("topic") && topic["topic"].is_string())
      report[topic["topic"]] = topic;
  }
}

// The partitions of a topic that one broker leads.
struct LedShare {
  int64_t partitions = 0, index_sum = 0;
};

// A partition that is just between two leaders can be missing in both reports.
Result<HourlyProgress> progress_in(const std::map<std::string, nlohmann::json>& report,
                                   const std::string& name, const LedShare& share) {
  const auto found = report.find(name);
  if (found == report.end() || !found->second.contains(kCompleteField))
    return fail(Errc::kNotFound,
                "it makes no hourly files of this topic; check its tributary.archive.hourly.topics");
  const nlohmann::json& topic = found->second;
  if (reported_number(topic, "partitions", 0) != share.partitions ||
      reported_number(topic, "index_sum", 0) != share.index_sum)
    return fail(Errc::kNotFound, "it does not lead the partitions that the metadata gives it");
  return HourlyProgress{
      reported_number(topic, kCompleteField, 0), reported_number(topic, kArchivedField, INT64_MAX),
      reported_number(topic, kWaitingField, INT64_MAX),
      static_cast<uint64_t>(reported_number(topic, kNotesField, 0)), topic.contains(kNotesField)};
}

}  // namespace

void add_hourly_progress(const ArchiveService& service, const std::vector<ArchiveLag>& lags,
                         nlohmann::json& topics) {
  std::map<std::string, HourlyProgress> by_name;
  for (const ArchiveLag& lag : lags)
    if (lag.is_hourly) merge_progress(by_name[lag.topic], service.hourly_writer->progress_of(lag));
  for (nlohmann::json& topic : topics) {
    const auto found = by_name.find(topic["topic"]);
    if (found == by_name.end()) continue;
    const HourlyProgress& progress = found->second;
    topic[kCompleteField] = progress.complete;
    topic[kArchivedField] = progress.archived;
    topic[kWaitingField] = progress.oldest_waiting;
    topic[kNotesField] = static_cast<int64_t>(progress.notes_version);
  }
}

// The record of a restore is written before the topic exists, and can outlive it.
bool is_being_restored(Shard& shard, const control::TopicImage& topic) {
  const link::MirrorTopic* source = shard.links().mirror_of(topic.name);
  return source != nullptr && source->is_restoring() &&
         (source->own_id.is_zero() || source->own_id == topic.id);
}

HourlySurvey::HourlySurvey(ArchiveService& service)
    : service_(service), channel_(service.node.brokers().channel("hourly-files")) {}

void HourlySurvey::stop() {
  net::post(node_.control, [channel = channel_] { channel->close(); });
}

std::vector<Result<HourlyProgress>> HourlySurvey::ask(const control::Image& image,
                                                      const std::vector<control::TopicPtr>& topics) {
  std::map<NodeId, Result<Report>> reports;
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
      if (!reports.contains(leader)) reports.emplace(leader, ask_broker(image, leader));
      const Result<Report>& report = reports.at(leader);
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

Result<HourlySurvey::Report> HourlySurvey::ask_broker(const control::Image& image, NodeId id) {
  const auto broker = image.find_broker(id);
  const control::EndpointImage* address =
      broker ? endpoint_on(*broker, node_.inter_broker_listener) : nullptr;
  if (address == nullptr) return fail(Errc::kNotFound, "it has no listener for other brokers");
  const std::string name = std::to_string(raw(id));
  wire::DescribeConfigsRequest request;
  request.resources.push_back(
      {static_cast<int8_t>(control::ResourceType::kBroker), name, {{kArchiveStatusKey}}, {}});
  std::promise<Result<Report>> answered;
  const auto take = [&](const wire::DescribeConfigsResponse* response) {
    if (response == nullptr)
      return answered.set_value(fail(Errc::kIo, "it does not answer: " + channel_->fault()));
    Report report;
    for (const auto& result : response->results)
      for (const auto& entry : result.configs) add_reported_topics(entry.value.value_or(""), report);
    answered.set_value(std::move(report));
  };
  net::post(node_.control, [&] {
    channel_->call<wire::DescribeConfigsResponse>({"", address->host, address->port}, request,
                                                  kSurveyTimeoutMs, take);
  });
  return answered.get_future().get();
}

}  // namespace tributary::broker
