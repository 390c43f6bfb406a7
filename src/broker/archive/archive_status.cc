#include "archive/archive_status.h"

#include <algorithm>
#include <map>

#include "archive/archive_cache.h"
#include "archive/archive_retention.h"
#include "archive/archive_verifier.h"
#include "archive/archiver.h"
#include "archive/hourly_survey.h"
#include "archive/hourly_writer.h"
#include "archive/last_uploads.h"
#include "archive/shard_archive.h"
#include "archive/store_watch.h"
#include "shard/ask_shard.h"

namespace tributary::broker {

namespace {

constexpr int64_t kUploadAllowanceMs = 30'000;
constexpr size_t kShownOfKind = 5;
constexpr size_t kShownOfProblem = 1'500;
constexpr std::string_view kLate = "late", kDelay = "delay";

TopicLags by_topic(const ArchiveService& service, const std::vector<ArchiveLag>& lags) {
  TopicLags topics;
  for (const ArchiveLag& lag : lags) {
    reports::ArchiveTopicLag& topic = topics[lag.topic];
    topic.topic = lag.topic;
    ++topic.partitions;
    topic.index_sum += lag.partition;
    topic.unknown += lag.archived < 0;
    topic.lag += lag.records();
    topic.lag_bytes += static_cast<int64_t>(lag.bytes);
    topic.lag_seconds = std::max(topic.lag_seconds, static_cast<double>(lag.ms) / 1000);
    if (lag.is_hourly)
      topic.hourly_complete =
          std::min(topic.hourly_complete.value_or(INT64_MAX), service.hourly_writer->complete_until(lag));
  }
  return topics;
}

std::string describe_lateness(const ArchiveService& service, const ArchiveLag& lag) {
  std::string cause = "the object store is failing or slow, or there is a backlog";
  if (lag.archived >= lag.stable_end) {
    cause = fmt::format("they are blocked by an open transaction that starts at offset {}", lag.stable_end);
  } else if (service.archiver->is_throttled()) {
    cause = "remote.log.manager.copy.max.bytes.per.second throttles the upload";
  }
  return fmt::format("{}-{}: records have waited {} s for {}: {}", lag.topic, lag.partition, lag.ms / 1000,
                     service.store->name(), cause);
}

// The texts of all problems, by kind. Each kind that can occur has an entry.
std::map<std::string_view, std::vector<std::string>> problems_of(const ArchiveService& service,
                                                                 const std::vector<ArchiveLag>& lags) {
  std::map<std::string_view, std::vector<std::string>> kinds{{kLate, {}}, {kDelay, {}}};
  for (uint8_t kind = 0; kind <= static_cast<uint8_t>(ArchiveTrouble::kGap); ++kind)
    kinds[name_of(ArchiveTrouble{kind})];
  for (auto& problem : service.problems.list())
    kinds[name_of(problem.kind)].push_back(std::move(problem.text));
  const archive::ObjectStore& store = *service.store;
  if (const std::string delay = store.delay(); !delay.empty()) {
    kinds[kDelay].push_back(
        fmt::format("a request to {} failed and is being retried: {}", store.name(), delay));
  } else if (!service.store_watch->has_checked()) {
    kinds[kDelay].push_back(fmt::format("{} has not answered its first check yet", store.name()));
  }
  if (const std::string delay = service.hourly_store ? service.hourly_store->delay() : ""; !delay.empty())
    kinds[kDelay].push_back(
        fmt::format("a request to {} failed and is being retried: {}", service.hourly_store->name(), delay));
  for (const ArchiveLag& lag : lags) {
    if (is_late(service, lag)) kinds[kLate].push_back(describe_lateness(service, lag));
  }
  return kinds;
}

// An outage can give every partition the same problem.
std::vector<reports::ArchiveProblem> shown_problems(const ArchiveService& service,
                                                    const std::vector<ArchiveLag>& lags) {
  std::vector<reports::ArchiveProblem> shown;
  for (const auto& [kind, texts] : problems_of(service, lags)) {
    for (size_t i = 0; i < std::min(texts.size(), kShownOfKind); ++i)
      shown.push_back({std::string(kind), texts[i].substr(0, kShownOfProblem)});
    if (texts.size() > kShownOfKind)
      shown.push_back({std::string(kind),
                       fmt::format("and {} more problems of type {}", texts.size() - kShownOfKind, kind)});
  }
  return shown;
}

void collect_problems(MetricSink& sink, const ArchiveService& service, const std::vector<ArchiveLag>& lags) {
  const ArchiveProblems& problems = service.problems;
  const bool is_down = problems.has(ArchiveTrouble::kStore) || problems.has(ArchiveTrouble::kUpload) ||
                       problems.has(ArchiveTrouble::kSettings);
  sink.gauge("tributary_archive_up",
             "1 if the object store has passed its check and no write to it is failing repeatedly.", {},
             is_down ? 0 : 1);
  for (const auto& [kind, texts] : problems_of(service, lags))
    sink.gauge("tributary_archive_problems", "Current problems that stop or delay archiving.",
               {{"kind", std::string(kind)}}, static_cast<double>(texts.size()));
  sink.gauge("tributary_archive_unaccepted_lost_offsets",
             "Offsets that were deleted here before they were archived, until an operator accepts the gap.",
             {}, static_cast<double>(service.verifier->lost_offsets().count()));
  sink.counter("tributary_archive_gap_offsets_total", "Offsets that readers did not find in the archive.", {},
               static_cast<double>(problems.gap_offsets()));
}

void gather_lags_from(size_t index, ArchiveService& service, std::vector<ArchiveLag> lags, TakeLags take) {
  if (index == service.node.shards.size())
    return net::post(service.node.disk_pool,
                     [lags = std::move(lags), take = std::move(take)] { take(lags); });
  service.node.shards[index]->post(
      [index, &service, lags = std::move(lags), take = std::move(take)]() mutable {
        std::ranges::move(service.node.shards[index]->archive().lags(), std::back_inserter(lags));
        gather_lags_from(index + 1, service, std::move(lags), std::move(take));
      });
}

}  // namespace

bool is_late(const ArchiveService& service, const ArchiveLag& lag) {
  return lag.ms - kUploadAllowanceMs > service.interval.load().count();
}

std::vector<ArchiveLag> archive_lags(ArchiveService& service) {
  std::vector<ArchiveLag> lags;
  for (auto& shard : service.node.shards)
    std::ranges::move(ask_shard(*shard, [](Shard& here) { return here.archive().lags(); }),
                      std::back_inserter(lags));
  return lags;
}

void gather_archive_lags(ArchiveService& service, TakeLags take) {
  gather_lags_from(0, service, {}, std::move(take));
}

reports::Parts archive_status(ArchiveService& service, const std::vector<ArchiveLag>& lags) {
  TopicLags topics = by_topic(service, lags);
  add_hourly_progress(service, lags, topics);
  auto problems = shown_problems(service, lags);
  reports::ArchiveStatus status{raw(service.node.node_id),
                                service.node.cluster_id,
                                service.store->name(),
                                problems.empty() ? "" : problems.front().reason,
                                service.last_uploads->pending(),
                                service.archiver->stored_bytes(),
                                service.archiver->stored_objects(),
                                {},
                                {}};
  for (auto& [name, topic] : topics) status.topics.push_back(std::move(topic));
  reports::Parts parts = in_parts(status, status.topics);
  status.problems = std::move(problems);
  if (!status.problems.empty())
    std::ranges::move(in_parts(status, status.problems), std::back_inserter(parts));
  return parts;
}

void collect_archive(MetricSink& sink, const ArchiveService& service, const std::vector<ArchiveLag>& lags) {
  const Archiver& archiver = *service.archiver;
  const auto count = [&](std::string_view name, std::string_view help, uint64_t value) {
    sink.counter(name, help, {}, static_cast<double>(value));
  };
  collect_problems(sink, service, lags);
  count("kafka_server_brokertopicmetrics_remotecopybytes_total", "Bytes stored in the archive.",
        archiver.stored_bytes());
  count("kafka_server_brokertopicmetrics_remotecopyrequests_total", "Objects stored in the archive.",
        archiver.stored_objects());
  count("kafka_server_brokertopicmetrics_remotecopyerrors_total",
        "Attempts to write to the archive that failed.", archiver.failures());
  count("kafka_server_brokertopicmetrics_remotedeleterequests_total",
        "Objects deleted in the archive because they have expired.", service.retention->deleted_objects());
  count("kafka_server_brokertopicmetrics_remotedeleteerrors_total",
        "Attempts to delete old objects in the archive that failed.", service.retention->failures());
  const archive::Traffic traffic = service.store->traffic();
  count("tributary_archive_requests_total", "Requests of all types to the object store.", traffic.requests);
  count("tributary_archive_request_errors_total", "Requests to the object store that failed.",
        traffic.failures);
  count("tributary_archive_sent_bytes_total", "Bytes sent to the object store.", traffic.sent_bytes);
  count("tributary_archive_received_bytes_total", "Bytes received from the object store.",
        traffic.received_bytes);
  uint64_t lost = 0;
  for (const auto& shard : service.node.shards) lost += shard->archive().lost_offsets();
  count("tributary_archive_lost_offsets_total", "Offsets that were deleted here before they were archived.",
        lost);
  count("tributary_archive_hourly_files_total", "Hourly files written.", service.hourly_writer->files());
  count("tributary_archive_hourly_errors_total", "Failed attempts to write hourly files.",
        service.hourly_writer->failures());
  count("tributary_archive_hourly_unparsed_total",
        "Values in hourly files that did not fit the topic's schema.", service.hourly_writer->unparsed());
  const ArchiveReadProbe& reads = service.cache->probe();
  count("kafka_server_brokertopicmetrics_remotefetchbytes_total", "Bytes read from the archive.",
        reads.bytes.value());
  count("kafka_server_brokertopicmetrics_remotefetchrequests_total", "Objects read from the archive.",
        reads.requests.value());
  count("kafka_server_brokertopicmetrics_remotefetcherrors_total", "Reads from the archive that failed.",
        reads.errors.value());
  sink.gauge("tributary_archive_cache_bytes", "Disk space used by the cache of data read from the archive.",
             {}, static_cast<double>(service.cache->size_bytes()));
  // As long as it is not known how far the files are, they lack what came since the start.
  const TimestampMs begun = service.hourly_writer->begun(), now = service.node.clock.wall_ms();
  for (const auto& [topic, sums] : by_topic(service, lags)) {
    sink.gauge("kafka_server_brokertopicmetrics_remotecopylagbytes", "Bytes that are not in the archive yet.",
               {{"topic", topic}}, static_cast<double>(sums.lag_bytes));
    sink.gauge("tributary_archive_lag_seconds",
               "How long the oldest unarchived records have been waiting for upload.", {{"topic", topic}},
               sums.lag_seconds);
    if (sums.hourly_complete)
      sink.gauge("tributary_archive_hourly_lag_seconds",
                 "Age of the oldest records that are not in hourly files yet.", {{"topic", topic}},
                 static_cast<double>(now - std::max(*sums.hourly_complete, begun)) / 1000);
  }
}

}  // namespace tributary::broker
