// What the leader of a partition has to know about a share group: its own settings, or else the broker's.
#pragma once
#include <string>

#include "tributary/config/values.h"
#include "tributary/control/image.h"

namespace tributary::control {

struct ShareSettings {
  int32_t lock_ms = 0;         // share.record.lock.duration.ms
  int32_t delivery_limit = 0;  // share.delivery.count.limit
  int32_t most_locks = 0;      // share.partition.max.record.locks
  bool reads_committed = false;
  bool may_renew = true;
  enum class Reset : uint8_t { kLatest, kEarliest, kByDuration } reset = Reset::kLatest;
  int64_t reset_age_ms = 0;       // of kByDuration
  std::string dead_letter_topic;  // empty: the group has none
  bool copies_records = false;    // into its dead letters
};
ShareSettings share_settings(const Image& image, const config::Values& values, NodeId node,
                             std::string_view group);

// What decides whether share groups may write dead letters to a topic.
struct DeadLetterTopic {
  std::string name;
  std::string prefix;                 // errors.deadletterqueue.topic.name.prefix
  bool is_created = false;            // errors.deadletterqueue.auto.create.topics.enable
  std::optional<bool> takes_letters;  // errors.deadletterqueue.group.enable; null: the topic does not exist
};
inline constexpr std::string_view kDeadLetterTopicSetting = "errors.deadletterqueue.topic.name";
inline constexpr std::string_view kDeadLetterPrefixSetting = "errors.deadletterqueue.topic.name.prefix";
inline constexpr std::string_view kCreateDeadLetterTopicsSetting =
    "errors.deadletterqueue.auto.create.topics.enable";
inline constexpr std::string_view kTakesDeadLettersSetting = "errors.deadletterqueue.group.enable";

// Returns why share groups may not write dead letters to this topic, and what to do about it; or an empty
// text. A missing topic is no fault if errors.deadletterqueue.auto.create.topics.enable is set.
std::string dead_letter_fault(const DeadLetterTopic& topic);
std::string dead_letter_fault(const Image& image, const config::Values& values, NodeId node,
                              std::string_view topic);
bool takes_dead_letters(const Image& image, const config::Values& values, NodeId node,
                        std::string_view topic);

}  // namespace tributary::control
