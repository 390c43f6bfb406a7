// hourly_cost: CPU seconds per GB of records that the archive's hourly files take, for each format and codec,
// with values as bytes and with a schema. The records are JSON objects of about 380 bytes in batches of
// 64 KiB with lz4, all of one hour. The rows from-avro and from-protobuf have the same records in those
// encodings, with a registered schema.
//
//   hourly_cost [WORD...]     only the rows with all of these words
#include <fmt/format.h>

#include <ctime>

#include "tributary/archive/hourly_columns.h"
#include "tributary/base/assert.h"
#include "tributary/base/random.h"
#include "tributary/wire/record_batch.h"
#include "unit/archive/memory_store.h"

namespace tributary::archive {
namespace {

constexpr TimestampMs kNow = 1'700'000'000'000;
constexpr int kBatches = 1024;
constexpr int kRecordsInBatch = 170;
constexpr double kSeconds = 2;
constexpr std::string_view kFormats[] = {"avro", "parquet"},
                           kValues[] = {"bytes", "typed", "from-avro", "from-protobuf"},
                           kCodecs[] = {"uncompressed", "deflate", "snappy", "zstandard"};

constexpr const char* kSchema = R"({"type": "record", "name": "Bid", "fields": [
  {"name": "id", "type": "string"}, {"name": "event", "type": "string"},
  {"name": "ts", "type": {"type": "long", "logicalType": "timestamp-millis"}}, {"name": "price", "type": "double"},
  {"name": "device", "type": {"type": "record", "name": "Device", "fields": [
    {"name": "os", "type": "string"}, {"name": "country", "type": ["null", "string"]},
    {"name": "at", "type": {"type": "array", "items": "double"}}]}},
  {"name": "page", "type": "string"}, {"name": "user", "type": "string"}, {"name": "latency_ms", "type": "int"},
  {"name": "more", "type": "string"}]})";

constexpr const char* kProtobufSchema = R"(syntax = "proto3";
  message Bid { string id = 1; string event = 2; int64 ts = 3; double price = 4; Device device = 5; string page = 6;
                string user = 7; int32 latency_ms = 8; string more = 9; }
  message Device { string os = 1; optional string country = 2; repeated double at = 3; })";

struct OneSchema final : schema::Catalog {
  Result<schema::SchemaPtr> find(const schema::SchemaName&, std::string_view) override { return only; }
  schema::SchemaPtr only;
};

double cpu_seconds() {
  timespec now{};
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) * 1e-9;
}

std::string bid(Random& random) {
  const auto degrees = [&](uint64_t most) { return static_cast<double>(random.below(most * 10'000)) / 1e4; };
  std::string more;
  for (int i = 0; i < 110; ++i) more += fmt::format("{:x}", random.below(16));
  return fmt::format(
      R"({{"id":"{:016x}{:016x}","event":"{}","ts":{},"price":{:.4f},"device":{{"os":"android","country":"{}",)"
      R"("at":[{:.4f},{:.4f}]}},"page":"/a/{}","user":"{:016x}","latency_ms":{},"more":"{}"}})",
      random.next(), random.next(), random.one_in(10) ? "win" : "bid", kNow, degrees(7),
      random.one_in(3) ? "US" : "DE", degrees(90), degrees(180), random.below(100'000), random.next(),
      random.below(90), more);
}

// Without a schema, it stays JSON.
std::vector<uint8_t> value_of(const std::string& json, const schema::Schema* registered) {
  if (registered == nullptr) return {json.begin(), json.end()};
  std::vector<uint8_t> value;
  schema::append_id(1, value);
  TRIBUTARY_ASSERT(registered->from_json(json, "", value).has_value());
  return value;
}

struct Log {
  std::vector<uint8_t> batches;
  size_t record_bytes = 0;
};

Log make_log(const schema::Schema* registered) {
  Log log;
  Random random(1);
  for (Offset i = 0; i < kBatches; ++i) {
    wire::BatchBuilder builder({.base_offset = i * kRecordsInBatch, .codec = wire::Codec::kLz4});
    for (int k = 0; k < kRecordsInBatch; ++k)
      builder.append(kNow + i, as_bytes(fmt::format("user-{}", random.below(1'000'000))),
                     value_of(bid(random), registered));
    log.record_bytes += builder.size_so_far();
    const auto batch = builder.build();
    log.batches.insert(log.batches.end(), batch.begin(), batch.end());
  }
  return log;
}

void find_columns(const Log& log, const HourlyOptions& options, RegisteredColumns& columns) {
  test::MemoryStore store;
  TRIBUTARY_ASSERT(
      columns.find({store, store, ""}, {"cluster", "bids", {}}, log.batches, options).has_value());
}

void measure(const Log& log, const HourlyOptions& options, const std::string& name) {
  const double begin = cpu_seconds();
  int rounds = 0;
  size_t written = 0;
  for (; cpu_seconds() - begin < kSeconds; ++rounds) {
    RegisteredColumns columns;
    if (options.catalog != nullptr) find_columns(log, options, columns);
    const auto made = make_hourly_files({"bids", 3, 0, log.batches, {}}, options,
                                        options.catalog != nullptr ? &columns : nullptr);
    TRIBUTARY_ASSERT(made && made->files.size() == 1 && made->unparsed == 0);
    written = made->files[0].content.size();
  }
  const auto bytes = static_cast<double>(log.record_bytes);
  fmt::print("{:35} {:5.2f} CPU-s/GB, {:3.0f} % of the size\n", name,
             (cpu_seconds() - begin) / rounds / bytes * 1e9, 100 * static_cast<double>(written) / bytes);
}

void run(std::span<char*> words) {
  for (const std::string_view values : kValues) {
    OneSchema catalog;
    if (values == "from-avro") catalog.only = schema::parse(schema::Type::kAvro, kSchema, {}).value();
    if (values == "from-protobuf")
      catalog.only = schema::parse(schema::Type::kProtobuf, kProtobufSchema, {}).value();
    std::optional<Log> log;
    for (const int row : std::views::iota(0, 8)) {
      const std::string name = fmt::format("{} {} {}", kFormats[row % 2], kCodecs[row / 2], values);
      const auto is_in_name = [&](std::string_view word) { return name.find(word) != std::string::npos; };
      if (!std::ranges::all_of(words, is_in_name)) continue;
      HourlyOptions options;
      options.codec = static_cast<formats::AvroCodec>(row / 2);
      options.format = static_cast<formats::FileFormat>(row % 2);
      if (values == "typed") options.values = *schema::read_schema_file(kSchema);
      if (catalog.only) options.catalog = &catalog;
      if (!log) log = make_log(catalog.only.get());
      measure(*log, options, name);
    }
  }
}

}  // namespace
}  // namespace tributary::archive

int main(int count, char** arguments) {
  tributary::archive::run({arguments + 1, static_cast<size_t>(count - 1)});
}
