#include "tributary/link/placement.h"

#include <zlib.h>

#include <algorithm>

#include "tributary/base/parse_number.h"
#include "tributary/link/key_ids.h"

namespace tributary::link {
namespace {

// Of Kafka Connect and links, of share groups, of Kafka Streams, and of Spring.
constexpr LetterHeaders kLetterHeaders[] = {
    {"__connect.errors.topic",
     "__connect.errors.partition",
     false,
     {"__connect.errors.exception.class.name", "__connect.errors.exception.message"}},
    {"__dlq.errors.topic", "__dlq.errors.partition", false, {"__dlq.errors.message"}},
    {"__streams.errors.topic",
     "__streams.errors.partition",
     false,
     {"__streams.errors.exception", "__streams.errors.message"}},
    {"kafka_dlt-original-topic",
     "kafka_dlt-original-partition",
     true,
     {"kafka_dlt-exception-cause-fqcn", "kafka_dlt-exception-fqcn", "kafka_dlt-exception-message"}},
};

std::optional<int32_t> number_in(const std::optional<ByteView>& value, bool is_binary) {
  if (!value) return std::nullopt;
  if (is_binary && value->size() == 4 && value->front() == 0) return load_be<int32_t>(value->data());
  return parse_number<int32_t>(as_text(*value));
}

// Spring adds a topic and a partition at each failure. The last of each belong together, and so on backwards.
std::optional<int32_t> partition_named(std::span<const wire::Header> headers, const LetterHeaders& names,
                                       std::string_view topic) {
  const auto end = headers.rend();
  for (auto name = headers.rbegin(), number = name;; ++name, ++number) {
    name = std::ranges::find(name, end, names.topic, &wire::Header::key);
    number = std::ranges::find(number, end, names.partition, &wire::Header::key);
    if (name == end || number == end) return std::nullopt;
    if (name->value && as_text(*name->value) == topic) return number_in(number->value, names.is_binary);
  }
}

// Austin Appleby's MurmurHash2, with the seed of Kafka's clients.
uint32_t murmur2(ByteView key) {
  constexpr uint32_t kSeed = 0x9747b28c, kFactor = 0x5bd1e995;
  const auto little_endian = [](ByteView bytes) {
    uint32_t word = 0;
    for (size_t i = 0; i < bytes.size(); ++i) word |= uint32_t{bytes[i]} << (8 * i);
    return word;
  };
  uint32_t hash = kSeed ^ static_cast<uint32_t>(key.size());
  for (; key.size() >= 4; key = key.subspan(4)) {
    const uint32_t word = little_endian(key.first(4)) * kFactor;
    hash = (hash * kFactor) ^ ((word ^ (word >> 24)) * kFactor);
  }
  if (!key.empty()) hash = (hash ^ little_endian(key)) * kFactor;
  hash = (hash ^ (hash >> 13)) * kFactor;
  return hash ^ (hash >> 15);
}

}  // namespace

std::span<const LetterHeaders> letter_headers() { return kLetterHeaders; }

bool is_dead_letter(std::span<const wire::Header> headers) {
  return std::ranges::any_of(kLetterHeaders, [&](const LetterHeaders& names) {
    return std::ranges::find(headers, names.topic, &wire::Header::key) != headers.end();
  });
}

std::optional<int32_t> partition_in_headers(std::span<const wire::Header> headers, std::string_view topic,
                                            int32_t partitions) {
  for (const LetterHeaders& names : kLetterHeaders) {
    const auto named = partition_named(headers, names, topic);
    if (named && *named >= 0 && *named < partitions) return named;
  }
  return std::nullopt;
}

std::optional<int32_t> partition_of_key(const std::optional<ByteView>& key, PartitionBy hash,
                                        int32_t partitions) {
  if (!key || hash == PartitionBy::kSource || (hash == PartitionBy::kCrc32 && key->empty()))
    return std::nullopt;
  const auto number = hash == PartitionBy::kMurmur2
                          ? murmur2(*key) & uint32_t{INT32_MAX}
                          : static_cast<uint32_t>(crc32_z(0, key->data(), key->size()));
  return static_cast<int32_t>(number % static_cast<uint32_t>(partitions));
}

int32_t place_by_key(const wire::RecordView& record, int32_t partitions, int32_t source) {
  return record.key ? *partition_of_key(key_without_id(record), PartitionBy::kMurmur2, partitions)
                    : source % partitions;
}

int32_t place(const Placement& placement, std::string_view into, const wire::RecordView& record,
              int32_t source) {
  if (placement.by_headers) {
    const auto headers = wire::decode_headers(record).value_or(std::vector<wire::Header>{});
    if (const auto named = partition_in_headers(headers, into, placement.partitions)) return *named;
  }
  return partition_of_key(record.key, placement.otherwise, placement.partitions)
      .value_or(source % placement.partitions);
}

}  // namespace tributary::link
