// The keys of the view's database. The keys of a partition are contiguous, and so are those of each group in
// it, in order of group id. So dropping a partition, loading a group and listing groups are range operations.
//
//   partition i32 | 0                                               position
//   partition i32 | 1 | group | 1                                   metadata
//   partition i32 | 1 | group | 2 | key of the record               record of a newer protocol
//   partition i32 | 1 | group | 3 | topic | partition i32           offset
//   partition i32 | 1 | group | 4 | topic | partition i32 | pid i64 offset of an open transaction
//   partition i32 | 2 | pid i64 | group | topic | partition i32     finds the offsets of a transaction
//   partition i32 | 3 | key of the record                           record of an unknown type
//   partition i32 | 4 | group                                       exists if a classic group has members
//   partition i32 | 4 | group | key of the record                   exists for each member of another group
//
// Numbers are big-endian; names end with 00 00, and a 00 in them is written 00 ff. Pure functions.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "tributary/group/stored_group.h"

namespace tributary::group::view_keys {

enum class Kind : uint8_t { kGroups = 1, kTransactions = 2, kUnknown = 3, kWithMembers = 4 };
enum class Part : uint8_t { kMetadata = 1, kForeign = 2, kOffset = 3, kPending = 4 };

// Prefixes of keys.
std::string kind(int32_t partition, Kind kind);
std::string group(int32_t partition, std::string_view group, Kind kind = Kind::kGroups);
std::string part(int32_t partition, std::string_view group, Part part);
std::string offsets_of_topic(int32_t partition, std::string_view group, std::string_view topic);
std::string transaction(int32_t partition, ProducerId producer);
// Returns the first key after all keys with this prefix.
std::string behind(std::string prefix);

// Complete keys.
std::string offset(int32_t partition, std::string_view group, const TopicPartition& of);
std::string pending(int32_t partition, std::string_view group, const TopicPartition& of, ProducerId producer);
std::string in_transaction(int32_t partition, ProducerId producer, std::string_view group,
                           const TopicPartition& of);

// Reads the parts of a key in order. Returns null if the key ends too early.
class Reader {
 public:
  explicit Reader(std::string_view rest) : rest_(rest) {}
  std::optional<std::string> name();
  std::optional<Part> part();
  std::optional<int32_t> int32();
  std::optional<int64_t> int64();
  std::optional<TopicPartition> topic_partition();
  std::string_view rest() const { return rest_; }

 private:
  template <typename T>
  std::optional<T> number();

  std::string_view rest_;
};

}  // namespace tributary::group::view_keys
