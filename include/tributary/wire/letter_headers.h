// The headers that the dead letters of share groups can have besides those of KIP-1191.
#pragma once
#include <string_view>

namespace tributary::wire {

// The record had no key, but the letter needs one, because its topic is compacted.
inline constexpr std::string_view kAddedKeyHeader = "__dlq.errors.key.added";
// The letter is a whole copy, although it has no key and no value.
inline constexpr std::string_view kEmptyRecordHeader = "__dlq.errors.record.empty";
// Says why the letter lacks the key and the value, although its group copies records.
inline constexpr std::string_view kOmittedRecordHeader = "__dlq.errors.record.omitted";

}  // namespace tributary::wire
