// A share group's dead letter has its record's key and value only if the group copies them. Without them it
// is bare: to send it back would add an empty record.
#pragma once
#include <string_view>

namespace tributary::ops {

inline constexpr std::string_view kShareLetterHeader = "__dlq.errors.topic";
// In the language of filters, for records with that header.
inline constexpr std::string_view kIsBareLetter =
    R"(not value exists and (not key exists or header("__dlq.errors.key.added") exists) and )"
    R"(not header("__dlq.errors.record.empty") exists)";
inline constexpr std::string_view kWhyLettersAreBare =
    "a share group copies the key and value only with errors.deadletterqueue.copy.record.enable=true, and "
    "only if they fit the max.message.bytes of the dead-letter topic. The headers give the topic, partition "
    "and offset of the original record";

}  // namespace tributary::ops
