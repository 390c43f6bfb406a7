// Chooses the partition for a record that is sent again. The choice depends only on the record and on the
// rule, so every broker makes the same one. Pure functions.
#pragma once
#include <array>
#include <optional>
#include <span>
#include <string_view>

#include "tributary/link/definition.h"
#include "tributary/wire/record_batch.h"

namespace tributary::link {

// The headers with which a program says where a dead letter was, and why it has failed.
struct LetterHeaders {
  std::string_view topic, partition;
  bool is_binary;                           // the partition has four bytes; otherwise it is text
  std::array<std::string_view, 3> reasons;  // messages often have ids in them, so classes come first
};
std::span<const LetterHeaders> letter_headers();

bool is_dead_letter(std::span<const wire::Header> headers);
// Returns the partition of `topic` that the headers name, if the topic has it.
std::optional<int32_t> partition_in_headers(std::span<const wire::Header> headers, std::string_view topic,
                                            int32_t partitions);

// Returns null if producers with this hash would choose any partition, and for PartitionBy::kSource.
std::optional<int32_t> partition_of_key(const std::optional<ByteView>& key, PartitionBy hash,
                                        int32_t partitions);

// For GatherLayout::by_key. It chooses as Kafka's Java clients do, but leaves out the key's schema id.
int32_t place_by_key(const wire::RecordView& record, int32_t partitions, int32_t source);

// `source` is the partition in which the record is now.
int32_t place(const Placement& placement, std::string_view into, const wire::RecordView& record,
              int32_t source);

}  // namespace tributary::link
