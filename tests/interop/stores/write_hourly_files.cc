// Writes the hourly files that check_avro.py, avro-java and parquet read, one folder for each codec:
//
//   write_hourly_files FOLDER avro|parquet
//
// There are records for every quarter of an hour in the nights when clocks change, now and in the far future;
// the first night comes late, and a transaction at the end is aborted. For Parquet, the folder `large` has a
// file with several row groups.
#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "tributary/archive/hourly_files.h"
#include "tributary/base/time_text.h"
#include "tributary/schema/columns.h"
#include "tributary/wire/record_batch.h"

namespace {

using namespace tributary;
using namespace tributary::archive;
using namespace tributary::formats;

constexpr const char* kDays[] = {"2024-03-30", "2024-04-06", "2024-10-05", "2024-10-26",
                                 "2024-11-02", "2060-03-27", "2060-10-30", "2024-03-09"};
constexpr int kQuarters = 4 * 48;
constexpr TimestampMs kQuarterMs = 900'000;
constexpr ProducerId kAborted{7};
constexpr int kLargeRecords = 100'000;
constexpr size_t kLargeKey = 600;

constexpr const char* kSchema = R"({"type": "record", "name": "Reading", "namespace": "plant", "fields": [
  {"name": "id", "type": "long"},
  {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}},
  {"name": "sensor", "type": ["null", "string"], "default": null},
  {"name": "level", "type": {"type": "enum", "name": "Level", "symbols": ["low", "high"]}, "default": "low"},
  {"name": "values", "type": {"type": "array", "items": "double"}},
  {"name": "labels", "type": {"type": "map", "values": "string"}},
  {"name": "day", "type": ["null", {"type": "int", "logicalType": "date"}]},
  {"name": "exact", "type": {"type": "long", "logicalType": "timestamp-micros"}, "default": 1},
  {"name": "is_new", "type": "boolean", "default": true}, {"name": "raw", "type": "bytes", "default": "\u00ff"},
  {"name": "ratio", "type": ["null", "float"]}, {"name": "none", "type": "null", "default": null},
  {"name": "grid", "type": {"type": "array", "items": {"type": "array", "items": ["null", "int"]}}, "default": []},
  {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 30, "scale": 2}, "default": "\u0001"},
  {"name": "tax", "type": {"type": "fixed", "name": "Tax", "size": 4, "logicalType": "decimal", "precision": 9, "scale": 3}, "default": 0},
  {"name": "code", "type": {"type": "fixed", "name": "Code", "size": 2, "logicalType": "decimal"}, "default": "ab", "aliases": ["key"]},
  {"name": "other_code", "type": ["null", {"type": "Code"}], "doc": "refers to the type above"},
  {"name": "iban", "type": [{"type": "string", "logicalType": "iban"}, "null"], "default": null},
  {"name": "checks", "type": ["null", {"type": "map", "values": ["null", {"type": "record", "name": "Check", "fields": [
    {"name": "by", "type": ["null", "string"]}, {"name": "notes", "type": {"type": "array", "items": "string"}}]}]}]}
]})";

struct Sample {
  const char* codec;
  AvroCodec id;
  HourlyLayout layout;
  const char* zone;
  bool is_typed;
};
constexpr Sample kSamples[] = {
    {"null", AvroCodec::kNull, HourlyLayout::kHive, "UTC", false},
    {"deflate", AvroCodec::kDeflate, HourlyLayout::kCamus, "Europe/Berlin", true},
    {"snappy", AvroCodec::kSnappy, HourlyLayout::kHive, "Australia/Lord_Howe", false},
    {"zstandard", AvroCodec::kZstandard, HourlyLayout::kCamus, "America/New_York", true},
};

template <typename T>
T must(Result<T> result) {
  if (result) return std::move(*result);
  fmt::print(stderr, "{}\n", result.error().message);
  std::exit(1);
}

// Every tenth value is no reading.
std::string value_of(Offset id, TimestampMs time) {
  constexpr const char* kMore[] = {
      "",
      R"(, "day": "2024-02-29", "is_new": false, "ratio": 0.25, "grid": [[], [1, null], [2]], "checks": {},
         "price": "-1234567890123456789012.34", "tax": -0.5, "other_code": "cd", "iban": "DE02")",
      R"(, "exact": 1700000000123456, "raw": "", "grid": [[]],
         "checks": {"x": null, "y": {"notes": []}, "z": {"by": "me", "notes": ["", "b"]}})"};
  if (id % 10 == 0) return fmt::format("reading {}", id);
  return fmt::format(
      R"({{"id": {}, "at": "{}", "sensor": "s{}", "values": [{}, 0.5], "labels": {{"a": "ä"}}{}}})", id,
      to_rfc3339(time), id % 7, id, kMore[id % 3]);
}

void append(std::vector<uint8_t>& log, const std::vector<uint8_t>& batch) {
  log.insert(log.end(), batch.begin(), batch.end());
}

std::vector<uint8_t> make_log() {
  std::vector<uint8_t> log;
  Offset id = 0;
  for (const char* day : kDays) {
    wire::BatchBuilder batch({.base_offset = id, .codec = wire::Codec::kLz4});
    const TimestampMs start = must(parse_timestamp(day, 0));
    for (int i = 0; i < kQuarters; ++i, ++id) {
      const TimestampMs time = start + i * kQuarterMs;
      const std::string key = fmt::format("key-{}", id), value = value_of(id, time);
      const wire::Header header{"trace", as_bytes(key)};
      batch.append(time, id % 3 == 0 ? std::nullopt : std::optional(as_bytes(key)), as_bytes(value),
                   {&header, 1});
    }
    append(log, batch.build());
  }
  for (const bool is_marker : {false, true}) {
    wire::BatchBuilder batch(
        {.base_offset = id++, .producer_id = kAborted, .transactional = true, .control = is_marker});
    batch.append(0, std::nullopt, as_bytes("aborted"));
    append(log, batch.build());
  }
  return log;
}

void save(const HourlyFiles& files, const std::filesystem::path& folder) {
  for (const HourlyFiles::File& file : files.files) {
    const std::filesystem::path path = folder / file.name;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path, std::ios::binary) << as_text(file.content);
  }
}

void write_large(const std::filesystem::path& folder) {
  HourlyOptions options;
  options.format = FileFormat::kParquet;
  options.values = must(schema::read_schema_file(kSchema));
  wire::BatchBuilder batch({});
  for (int i = 0; i < kLargeRecords; ++i)
    batch.append(i, as_bytes(std::string(kLargeKey, static_cast<char>('a' + i % 26))),
                 as_bytes(value_of(i, i)));
  const std::vector<uint8_t> log = batch.build();
  save(must(make_hourly_files({"large", 0, 0, log, {}}, options)), folder);
}

void write(const Sample& sample, FileFormat format, const std::vector<uint8_t>& log,
           const std::filesystem::path& folder) {
  HourlyOptions options;
  options.format = format;
  options.layout = sample.layout;
  options.codec = sample.id;
  options.zone = must(load_zone(sample.zone));
  if (sample.is_typed) options.values = must(schema::read_schema_file(kSchema));
  constexpr Offset kEnd = std::size(kDays) * kQuarters;
  const storage::AbortedTransaction aborted{kAborted, kEnd, kEnd + 1, kEnd};
  save(must(make_hourly_files({"readings", 5, 0, log, {&aborted, 1}}, options)), folder / sample.codec);
}

}  // namespace

int main(int count, char** arguments) {
  if (count != 3) return 2;
  const FileFormat format =
      std::string_view(arguments[2]) == "parquet" ? FileFormat::kParquet : FileFormat::kAvro;
  const std::vector<uint8_t> log = make_log();
  for (const Sample& sample : kSamples) write(sample, format, log, arguments[1]);
  if (format == FileFormat::kParquet) write_large(arguments[1]);
}
