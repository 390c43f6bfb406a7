#include <fmt/format.h>
#include <unistd.h>

#include <set>

#include "records/delivery_faults.h"
#include "records/input.h"
#include "records/producer.h"
#include "records/record_coding.h"
#include "records/record_reader.h"
#include "records/record_verbs.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/time_text.h"
#include "tributary/client/interrupt.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/topics.h"

namespace tributary::cli {
namespace {

using Settings = std::vector<std::pair<std::string, std::string>>;

constexpr int32_t kLargestBatch = 1'000'000;       // librdkafka's default
constexpr int32_t kLargestRecord = 1'000'000'000;  // librdkafka's limit of message.max.bytes
constexpr int32_t kOverheadBytes = 4 << 20;        // more than --key and --header can add to a record
constexpr int32_t kQueueBytes = 64 << 20;          // this is enough to keep brokers busy

Result<Settings> settings_of(const ProduceOptions& options, int32_t timeout_ms) {
  int64_t delivery_ms = timeout_ms;
  if (!options.delivery_timeout.empty()) {
    TRIBUTARY_ASSIGN(const auto timeout, parse_duration(options.delivery_timeout));
    delivery_ms = std::max<int64_t>(1, timeout.count());
  }
  // RecordReader applies --max-message-bytes, because it can name the line. librdkafka's own limit must not
  // come first, and its queue must have room for the longest record.
  const int32_t longest = std::min(kLargestRecord, options.max_message_bytes + kOverheadBytes);
  const bool all = options.acks == "all" || options.acks == "-1";
  return Settings{{"acks", options.acks},
                  {"enable.idempotence", all ? "true" : "false"},
                  {"compression.codec", options.compression},
                  {"partitioner", "murmur2_random"},  // Kafka's own clients use this, too
                  {"message.timeout.ms", std::to_string(delivery_ms)},
                  {"message.max.bytes", std::to_string(longest)},
                  {"queue.buffering.max.kbytes", std::to_string(std::max(kQueueBytes, longest) / 1024 + 1)}};
}

// A broker refuses a batch that is larger than the topic allows, even if each of its records would fit.
void limit_batches(Cluster& cluster, const std::string& topic, Settings& settings) {
  const auto limit = read_config(cluster, {ConfigResource::Type::kTopic, topic}, "max.message.bytes");
  const auto bytes = limit ? parse_number<int32_t>(*limit) : std::nullopt;
  if (bytes && *bytes < kLargestBatch)
    settings.emplace_back("batch.size", std::to_string(std::max(*bytes, 1)));
}

// Parses NAME=VALUE, or rpk's NAME:VALUE.
Result<Headers> parse_headers(const std::vector<std::string>& texts) {
  Headers headers;
  for (const std::string& text : texts) {
    const size_t at = text.find_first_of(":=");
    if (at == std::string::npos || at == 0) {
      return fail(Errc::kInvalidArgument, fmt::format("--header '{}': expected NAME=VALUE", text));
    }
    headers.emplace_back(text.substr(0, at), text.substr(at + 1));
  }
  return headers;
}

// Counts what became of the records, and prints it.
class Reporter {
 public:
  Reporter(Session& session, Format format)
      : out_(session.out), remarks_(session.report), format_(std::move(format)), faults_(session.cluster()) {}

  // `unit` is "line" or "record".
  void set_unit(std::string_view unit) { unit_ = unit; }

  void operator()(const RecordView& record, rd_kafka_resp_err_t error) {
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return report_failure(record, error);
    ++acknowledged_;
    if (out_.json()) {
      const Json json = {{"topic", record.topic},
                         {"partition", record.partition},
                         {"offset", record.offset < 0 ? Json(nullptr) : Json(record.offset)},
                         {"timestamp", record.timestamp}};
      out_.print(json_text(json) + "\n");
    } else if (!format_.empty()) {
      std::string line;
      print_record(format_, record, line);
      out_.print(line);
    }
  }
  uint64_t acknowledged() const { return acknowledged_; }
  uint64_t failures() const { return failures_; }

 private:
  // Records that were given up after a signal or a refusal are only counted.
  void report_failure(const RecordView& record, rd_kafka_resp_err_t error) {
    constexpr uint64_t kShown = 10;
    const bool given_up = error == RD_KAFKA_RESP_ERR__PURGE_QUEUE ||
                          error == RD_KAFKA_RESP_ERR__PURGE_INFLIGHT || is_denial(error);
    if (++failures_ <= kShown && !given_up)
      remarks_.failure(fmt::format("{} {} to {}", unit_, record.number, record.topic),
                       faults_.explain(record, error));
    if (failures_ == kShown + 1 && !given_up) remarks_.note("further failures are only counted");
  }

  Output& out_;
  Report& remarks_;
  Format format_;
  DeliveryFaults faults_;
  std::string_view unit_ = "record";
  uint64_t acknowledged_ = 0;
  uint64_t failures_ = 0;
};

// librdkafka's producer would create a missing topic by asking for it.
class KnownTopics {
 public:
  explicit KnownTopics(Session& session, bool auto_create) : session_(session), auto_create_(auto_create) {}

  // Returns false if the topic does not exist, and reports it.
  Result<bool> contains(const std::string& name) {
    if (auto_create_ || known_.contains(name)) return true;
    TRIBUTARY_ASSIGN(const Metadata found, find_topics(session_, {name}, false));
    if (found.topics.empty()) return false;
    known_.insert(name);
    return true;
  }

 private:
  Session& session_;
  bool auto_create_;
  std::set<std::string> known_;
};

bool reads_json(const ProduceOptions& options) { return options.format == "json"; }

// A line of JSON says where its record came from, which need not be where it should go.
OutgoingRecord to_record(const ProduceOptions& options, const Headers& headers, InputRecord input) {
  if (reads_json(options) && !options.topic.empty()) input.topic.reset();
  if (reads_json(options) && !options.keep_partitions) input.partition.reset();
  OutgoingRecord record;
  record.number = input.number;
  record.topic = input.topic.value_or(options.topic);
  record.partition = input.partition.value_or(options.partition);
  record.timestamp = input.timestamp;
  record.key = options.key;
  if (input.key) record.key = std::move(input.key);
  record.value = input.value ? std::move(input.value) : std::optional<std::string>("");
  if (input.is_tombstone || (options.tombstone && record.value->empty())) record.value.reset();
  record.headers = std::move(input.headers);
  record.headers.insert(record.headers.end(), headers.begin(), headers.end());
  return record;
}

// What the options add to each record, or change in it.
struct Additions {
  Headers headers;
  RecordEncoding key, value;
};

Result<Additions> additions_of(Session& session, const ProduceOptions& options) {
  Additions additions;
  TRIBUTARY_ASSIGN(additions.headers, parse_headers(options.headers));
  TRIBUTARY_ASSIGN(additions.key,
                   RecordEncoding::open(session, options.key_schema, options.topic, schema::Part::kKey));
  TRIBUTARY_ASSIGN(additions.value,
                   RecordEncoding::open(session, options.value_schema, options.topic, schema::Part::kValue));
  return additions;
}

Status encode_parts(const Additions& additions, std::string_view unit, OutgoingRecord& record) {
  const Status key = additions.key.encode(record.key),
               status = key ? additions.value.encode(record.value) : key;
  if (status) return {};
  return fail(Errc::kCorruption, fmt::format("the {} of {} {}: {}", key ? "value" : "key", unit,
                                             record.number, status.error().message));
}

// Sends records until the input ends. Returns false if it stopped earlier because a signal came or a topic
// does not exist. `last` is the number of the last record that was sent.
Result<bool> send_all(const ProduceOptions& options, const Additions& additions, const Input& input,
                      RecordReader& reader, KnownTopics& topics, Producer& producer, Report& report,
                      uint64_t& last) {
  for (bool has_warned = false;;) {
    auto read = reader.next();
    if (Interrupt::count() > 0) return false;  // what was read last may be cut off
    TRIBUTARY_TRY(input.status());
    TRIBUTARY_TRY(read);
    if (!*read) return true;
    OutgoingRecord record = to_record(options, additions.headers, std::move(**read));
    TRIBUTARY_TRY(encode_parts(additions, reader.unit(), record));
    if (record.topic.empty())
      return fail(Errc::kCorruption, fmt::format("{} {} has no topic", reader.unit(), record.number));
    if (options.keep_partitions && record.partition < 0)
      return fail(Errc::kCorruption, fmt::format("{} {} has no partition", reader.unit(), record.number));
    TRIBUTARY_ASSIGN(const bool known, topics.contains(record.topic));
    if (!known) return false;
    if (record.timestamp == 0 && !std::exchange(has_warned, true))  // librdkafka replaces it
      report.warn(
          fmt::format("{} {} has the timestamp 0, which this command cannot send; such records get the "
                      "current time instead",
                      reader.unit(), record.number));
    producer.send(record);
    last = record.number;
    TRIBUTARY_TRY(producer.status());
  }
}

// Waits until all records are acknowledged. A second signal ends the wait.
void finish(Report& report, Producer& producer) {
  if (Interrupt::count() > 0 && !producer.flush(std::chrono::seconds(1))) {
    report.note(fmt::format("waiting for {} records to be acknowledged; interrupt again to give up",
                            producer.pending()));
  }
  while (!producer.flush(std::chrono::minutes(1))) {
  }
}

std::string summary_of(const ProduceOptions& options, uint64_t sent, const Reporter& reporter) {
  const std::string acknowledged = options.acks == "0" ? "(off)" : std::to_string(reporter.acknowledged());
  return fmt::format("records sent: {}, acknowledged: {}, not delivered: {}", sent, acknowledged,
                     reporter.failures());
}

}  // namespace

Status produce(Session& session, const ProduceOptions& options) {
  TRIBUTARY_ASSIGN(Format format, parse_format(options.format, kProduceFields));
  TRIBUTARY_ASSIGN(Format report, parse_format(options.report, kReportFields));
  TRIBUTARY_ASSIGN(const Additions additions, additions_of(session, options));
  if (options.keep_partitions && !reads_json(options))
    return fail(Errc::kInvalidArgument, "--keep-partitions needs --format json; in other formats, use %p");
  TRIBUTARY_ASSIGN(Settings settings, settings_of(options, session.cluster().timeout_ms()));
  TRIBUTARY_TRY(session.cluster().controller());  // its error says more than librdkafka's error
  KnownTopics topics(session, options.auto_create);
  if (!options.topic.empty()) {
    TRIBUTARY_ASSIGN(const bool known, topics.contains(options.topic));
    if (!known) return {};
    limit_batches(session.cluster(), options.topic, settings);
  } else if (!reads_json(options) &&
             std::ranges::none_of(format, [](const FormatToken& token) { return token.field == 't'; })) {
    return fail(Errc::kInvalidArgument, "no topic given; specify one, or use %t in --format");
  }
  TRIBUTARY_ASSIGN(const auto wakeup, Wakeup::create());

  Reporter reporter(session, std::move(report));
  TRIBUTARY_ASSIGN(const auto producer, Producer::create(session, settings, *wakeup, std::ref(reporter)));
  Input input(STDIN_FILENO, *wakeup, [&] {
    producer->poll();
    session.out.flush();
    return producer->status();
  });
  const auto most = static_cast<size_t>(options.max_message_bytes);
  TRIBUTARY_ASSIGN(RecordReader reader, reads_json(options)
                                            ? RecordReader::open_json(input, most)
                                            : RecordReader::open(std::move(format), input, most));
  reporter.set_unit(reader.unit());
  uint64_t last = 0;
  const Result<bool> all_read =
      send_all(options, additions, input, reader, topics, *producer, session.report, last);
  finish(session.report, *producer);
  std::string summary = summary_of(options, producer->sent(), reporter);
  const bool cut_short = !all_read || !*all_read;
  if (cut_short) {
    summary = fmt::format("{} after {} {}; {}", Interrupt::count() > 0 ? "interrupted" : "stopped",
                          reader.unit(), last, summary);
  }
  if (cut_short || Interrupt::count() > 0 || reporter.failures() > 0 || session.options.verbose)
    session.report.close_with(std::move(summary));
  if (!all_read) return tl::unexpected(all_read.error());
  return producer->status();
}

}  // namespace tributary::cli
