// The headers that dead letters can have besides those of KIP-1191 and of Kafka Connect.
#pragma once
#include <string_view>
#include <vector>

#include "tributary/wire/record_batch.h"

namespace tributary::wire {

// The record had no key, but the letter needs one, because its topic is compacted.
inline constexpr std::string_view kAddedKeyHeader = "__dlq.errors.key.added";
// The letter is a whole copy, although it has no key and no value.
inline constexpr std::string_view kEmptyRecordHeader = "__dlq.errors.record.empty";
// Says why the letter lacks the key and the value, although its group copies records.
inline constexpr std::string_view kOmittedRecordHeader = "__dlq.errors.record.omitted";
// A topic in which the record has failed before. An erasure of that topic finds the letter by it.
inline constexpr std::string_view kEarlierTopicHeader = "__tributary.errors.earlier.topic";

// For a letter that has failed again, in `topic`: removes the headers with this prefix, but notes their
// topic.
void remove_last_failure(std::vector<Header>& headers, std::string_view prefix, std::string_view topic);

}  // namespace tributary::wire
