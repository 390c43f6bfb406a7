#include "archive/archive_report.h"

#include <algorithm>
#include <map>

#include "archive/archive_cache.h"
#include "archive/archive_contents.h"
#include "archive/archive_retention.h"
#include "archive/archiver.h"
#include "archive/hourly_survey.h"
#include "archive/hourly_writer.h"
#include "shard/ask_shard.h"
#include "tributary/base/json.h"

namespace tributary::broker {

namespace {

using nlohmann::json;

constexpr size_t kMostPartBytes = 16'000;  // unless a single item is larger
constexpr size_t kShownOfItem = 100;

// What is known of a topic's partitions that are led here.
struct TopicLag {
  int64_t partitions = 0, index_sum = 0, unknown = 0, records = 0, bytes = 0, ms = 0;
  std::optional<TimestampMs> hourly_complete;  // hourly files have all earlier records

  void add(const ArchiveLag& lag) {
    ++partitions;
    index_sum += lag.partition;
    unknown += lag.archived < 0;
    records += lag.archived < 0 ? 0 : lag.end - lag.archived;
    bytes += static_cast<int64_t>(lag.bytes);
    ms = std::max(ms, lag.ms);
  }
};

std::map<std::string, TopicLag> by_topic(const ArchiveContext& context, const std::vector<ArchiveLag>& lags) {
  std::map<std::string, TopicLag> topics;
  for (const ArchiveLag& lag : lags) {
    TopicLag& topic = topics[lag.topic];
    topic.add(lag);
    if (lag.is_hourly)
      topic.hourly_complete =
          std::min(topic.hourly_complete.value_or(INT64_MAX), context.hourly_writer->complete_until(lag));
  }
  return topics;
}

std::vector<std::string> as_fault(std::string_view message) {
  constexpr size_t kMostOfFault = 2'000;  // it can have the client's text, and each byte can take six in JSON
  return {json_text(json{{"fault", message.substr(0, kMostOfFault)}})};
}

// With `head` in each of them.
std::vector<std::string> in_parts(const json& head, const char* name, const json& items) {
  std::vector<std::string> texts;
  for (size_t i = 0; texts.empty() || i < items.size();) {
    json part = head;
    json& taken = part[name] = json::array();
    for (size_t bytes = 0; i < items.size(); ++i) {
      bytes += json_text(items[i]).size();
      if (bytes > kMostPartBytes && !taken.empty()) break;
      taken.push_back(items[i]);
    }
    texts.push_back(json_text(part));
    if (texts.back().size() > INT16_MAX)
      return as_fault(
          "an item has more than 32 KiB, too much for a response; read it in the bucket. It begins with " +
          json_text(taken.back()).substr(0, kShownOfItem));
  }
  return texts;
}

std::vector<std::string> status_of(ArchiveContext& context) {
  std::vector<ArchiveLag> lags;
  for (auto& shard : context.shards)
    std::ranges::move(ask_shard(*shard, [](Shard& here) { return here.archive().lags(); }),
                      std::back_inserter(lags));
  json topics = json::array();
  for (const auto& [topic, lag] : by_topic(context, lags)) {
    topics.push_back({{"topic", topic},
                      {"partitions", lag.partitions},
                      {"index_sum", lag.index_sum},
                      {"unknown", lag.unknown},
                      {"lag", lag.records},
                      {"lag_bytes", lag.bytes},
                      {"lag_seconds", static_cast<double>(lag.ms) / 1000}});
  }
  add_hourly_progress(context, lags, topics);
  return in_parts({{"broker", raw(context.node_id)},
                   {"cluster_id", context.cluster_id},
                   {"fault", context.archiver->fault()},
                   {"stored_bytes", context.archiver->stored_bytes()},
                   {"stored_objects", context.archiver->stored_objects()}},
                  "topics", topics);
}

}  // namespace

void ask_archive(ArchiveContext& context, std::string key,
                 std::function<void(std::vector<std::string>)> done) {
  if (!context.archiver) return done(as_fault("there is no archive; set tributary.archive.s3.bucket"));
  if (key == kArchiveStatusKey)
    return net::post(context.disk_pool, [&context, done = std::move(done)] { done(status_of(context)); });
  context.archive_cache->run([&context, key = std::move(key), done = std::move(done)] {
    const auto contents = contents_of(*context.archive_store, key.substr(kArchiveContentsKey.size()));
    if (!contents) return done(as_fault(contents.error().message));
    done(in_parts(json::object(), "items", *contents));
  });
}

void collect_archive(MetricSink& sink, const ArchiveContext& context, const std::vector<ArchiveLag>& lags) {
  const Archiver& archiver = *context.archiver;
  const auto count = [&](std::string_view name, std::string_view help, uint64_t value) {
    sink.counter(name, help, {}, static_cast<double>(value));
  };
  sink.gauge("tributary_archive_up", "1 if the last attempt to write to the archive succeeded.", {},
             archiver.fault().empty() ? 1 : 0);
  count("kafka_server_brokertopicmetrics_remotecopybytes_total", "Bytes stored in the archive.",
        archiver.stored_bytes());
  count("kafka_server_brokertopicmetrics_remotecopyrequests_total", "Objects stored in the archive.",
        archiver.stored_objects());
  count("kafka_server_brokertopicmetrics_remotecopyerrors_total",
        "Attempts to write to the archive that failed.", archiver.failures());
  count("kafka_server_brokertopicmetrics_remotedeleterequests_total",
        "Objects deleted in the archive because of tributary.archive.retention.ms.",
        context.archive_retention->deleted_objects());
  count("kafka_server_brokertopicmetrics_remotedeleteerrors_total",
        "Attempts to delete old objects in the archive that failed.", context.archive_retention->failures());
  const archive::Traffic traffic = context.archive_store->traffic();
  count("tributary_archive_requests_total", "Requests to the object store of every kind.", traffic.requests);
  count("tributary_archive_request_errors_total", "Requests to the object store that failed.",
        traffic.failures);
  count("tributary_archive_sent_bytes_total", "Bytes sent to the object store.", traffic.sent_bytes);
  count("tributary_archive_received_bytes_total", "Bytes received from the object store.",
        traffic.received_bytes);
  uint64_t lost = 0;
  for (const auto& shard : context.shards) lost += shard->archive().lost_offsets();
  count("tributary_archive_lost_offsets_total", "Offsets that were deleted here before they were archived.",
        lost);
  count("tributary_archive_hourly_files_total", "Hourly files written.", context.hourly_writer->files());
  count("tributary_archive_hourly_errors_total", "Failed attempts to write hourly files.",
        context.hourly_writer->failures());
  count("tributary_archive_hourly_unparsed_total",
        "Values in hourly files that did not fit the topic's schema.", context.hourly_writer->unparsed());
  const ArchiveReadProbe& reads = context.archive_cache->probe();
  count("kafka_server_brokertopicmetrics_remotefetchbytes_total", "Bytes read from the archive.",
        reads.bytes.value());
  count("kafka_server_brokertopicmetrics_remotefetchrequests_total", "Objects read from the archive.",
        reads.requests.value());
  count("kafka_server_brokertopicmetrics_remotefetcherrors_total", "Reads from the archive that failed.",
        reads.errors.value());
  sink.gauge("tributary_archive_cache_bytes", "Disk space taken by what was read from the archive.", {},
             static_cast<double>(context.archive_cache->size_bytes()));
  // As long as it is not known how far the files are, they lack what came since the start.
  const TimestampMs begun = context.hourly_writer->begun(), now = context.clock.wall_ms();
  for (const auto& [topic, sums] : by_topic(context, lags)) {
    sink.gauge("kafka_server_brokertopicmetrics_remotecopylagbytes", "Bytes that are not in the archive yet.",
               {{"topic", topic}}, static_cast<double>(sums.bytes));
    sink.gauge("tributary_archive_lag_seconds", "How long the oldest records have waited for the archive.",
               {{"topic", topic}}, static_cast<double>(sums.ms) / 1000);
    if (sums.hourly_complete)
      sink.gauge("tributary_archive_hourly_lag_seconds",
                 "Age of the oldest records that are not in hourly files.", {{"topic", topic}},
                 static_cast<double>(now - std::max(*sums.hourly_complete, begun)) / 1000);
  }
}

}  // namespace tributary::broker
