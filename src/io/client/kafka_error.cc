#include "tributary/client/kafka_error.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/base/text.h"

namespace tributary::client {
namespace {

// Most names say all that there is to say.
std::string meaning_of(wire::ErrorCode code) {
  using enum wire::ErrorCode;
  constexpr std::pair<wire::ErrorCode, const char*> kMeanings[] = {
      {kNotLeaderOrFollower, "The broker is not the leader of the partition"},
      {kNetworkException, "The connection was closed before the response arrived"},
      {kRecordListTooLarge, "The batch is larger than a segment"},
      {kNotEnoughReplicas, "Too few replicas are in sync"},
      {kNotEnoughReplicasAfterAppend, "The records were written, but too few replicas are in sync"},
      {kUnsupportedVersion, "The broker does not support this version of the request"},
      {kKafkaStorageError, "The broker cannot access the disk that stores the log"},
      {kNonEmptyGroup, "The group has members"},
      {kGroupSubscribedToTopic, "The group is still subscribed to the topic"},
      {kProducerFenced, "A newer producer has the same transactional id"}};
  for (const auto& [known, meaning] : kMeanings)
    if (known == code) return meaning;
  const std::string_view name = wire::error_name(code);
  std::string words = name.front() + to_lower(name.substr(1));
  std::ranges::replace(words, '_', ' ');
  return words;
}

}  // namespace

std::string describe(wire::ErrorCode code, std::string_view message) {
  const std::string_view name = wire::error_name(code);
  if (message.empty() && code <= wire::ErrorCode::kNone) return std::string(name);
  return fmt::format("{}: {}", name, message.empty() ? meaning_of(code) : message);
}

}  // namespace tributary::client
