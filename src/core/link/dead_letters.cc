#include "dead_letters.h"

#include <fmt/format.h>

#include "tributary/wire/letter_headers.h"

namespace tributary::link {
namespace {

constexpr size_t kLargestBatch = 512 << 10;
constexpr std::string_view kHeaderPrefix = "__connect.errors.";

}  // namespace

std::vector<std::vector<uint8_t>> write_dead_letters(const SourceKey& source, const wire::BatchView& batch,
                                                     const std::vector<DeadLetter>& letters) {
  const wire::BatchOptions options{.codec = wire::Codec(batch.codec_id())};
  const std::string partition = std::to_string(source.partition);
  std::vector<std::vector<uint8_t>> batches;
  wire::BatchBuilder builder(options);
  const auto seal = [&] {
    if (!builder.empty()) batches.push_back(builder.build());
    builder = wire::BatchBuilder(options);
  };
  for (const auto& [record, why] : letters) {
    if (builder.size_so_far() + static_cast<size_t>(record.size) > kLargestBatch) seal();
    const std::string offset = std::to_string(batch.base_offset() + record.offset_delta);
    auto headers = wire::decode_headers(record).value_or(std::vector<wire::Header>{});
    wire::remove_last_failure(headers, kHeaderPrefix, source.topic);
    headers.push_back({"__connect.errors.topic", as_bytes(source.topic)});
    headers.push_back({"__connect.errors.partition", as_bytes(partition)});
    headers.push_back({"__connect.errors.offset", as_bytes(offset)});
    headers.push_back({"__connect.errors.exception.message", as_bytes(why)});
    builder.append(wire::timestamp_of(batch, record), record.key, record.value, headers);
  }
  seal();
  return batches;
}

}  // namespace tributary::link
