// hourly_cost: CPU seconds per GB of records that the archive's hourly files take, for each format and codec,
// with values as bytes and with a schema. The records are JSON objects of about 380 bytes in batches of
// 64 KiB with lz4, all of one hour.
//
//   hourly_cost [WORD...]     only the rows with all of these words
#include <fmt/format.h>

#include <ctime>

#include "tributary/archive/hourly_files.h"
#include "tributary/base/assert.h"
#include "tributary/base/random.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

constexpr TimestampMs kNow = 1'700'000'000'000;
constexpr int kBatches = 1024;
constexpr int kRecordsInBatch = 170;
constexpr double kSeconds = 2;
constexpr std::string_view kFormats[] = {"avro", "parquet"}, kValues[] = {"bytes", "typed"},
                           kCodecs[] = {"uncompressed", "deflate", "snappy", "zstandard"};

constexpr const char* kSchema = R"({"type": "record", "name": "Bid", "fields": [
  {"name": "id", "type": "string"}, {"name": "event", "type": "string"},
  {"name": "ts", "type": {"type": "long", "logicalType": "timestamp-millis"}}, {"name": "price", "type": "double"},
  {"name": "device", "type": {"type": "record", "name": "Device", "fields": [
    {"name": "os", "type": "string"}, {"name": "country", "type": ["null", "string"]},
    {"name": "at", "type": {"type": "array", "items": "double"}}]}},
  {"name": "page", "type": "string"}, {"name": "user", "type": "string"}, {"name": "latency_ms", "type": "int"},
  {"name": "more", "type": "string"}]})";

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

struct Log {
  std::vector<uint8_t> batches;
  size_t record_bytes = 0;
};

Log make_log() {
  Log log;
  Random random(1);
  for (Offset i = 0; i < kBatches; ++i) {
    wire::BatchBuilder builder({.base_offset = i * kRecordsInBatch, .codec = wire::Codec::kLz4});
    for (int k = 0; k < kRecordsInBatch; ++k)
      builder.append(kNow + i, as_bytes(fmt::format("user-{}", random.below(1'000'000))),
                     as_bytes(bid(random)));
    log.record_bytes += builder.size_so_far();
    const auto batch = builder.build();
    log.batches.insert(log.batches.end(), batch.begin(), batch.end());
  }
  return log;
}

void measure(const Log& log, const HourlyOptions& options, const std::string& name) {
  const double begin = cpu_seconds();
  int rounds = 0;
  size_t written = 0;
  for (; cpu_seconds() - begin < kSeconds; ++rounds) {
    const auto made = make_hourly_files({"bids", 3, 0, log.batches, {}}, options);
    TRIBUTARY_ASSERT(made && made->files.size() == 1 && made->unparsed == 0);
    written = made->files[0].content.size();
  }
  const auto bytes = static_cast<double>(log.record_bytes);
  fmt::print("{:27} {:5.2f} CPU-s/GB, {:3.0f} % of the size\n", name,
             (cpu_seconds() - begin) / rounds / bytes * 1e9, 100 * static_cast<double>(written) / bytes);
}

void run(std::span<char*> words) {
  const Log log = make_log();
  for (const int row : std::views::iota(0, 16)) {
    HourlyOptions options;
    options.codec = static_cast<formats::AvroCodec>(row / 4);
    options.format = static_cast<formats::FileFormat>(row / 2 % 2);
    if (row % 2 == 1) options.values = *formats::ValueSchema::read(kSchema);
    const std::string name =
        fmt::format("{} {} {}", kFormats[row / 2 % 2], kCodecs[row / 4], kValues[row % 2]);
    const auto is_in_name = [&](std::string_view word) { return name.find(word) != std::string::npos; };
    if (std::ranges::all_of(words, is_in_name)) measure(log, options, name);
  }
}

}  // namespace
}  // namespace tributary::archive

int main(int count, char** arguments) {
  tributary::archive::run({arguments + 1, static_cast<size_t>(count - 1)});
}
