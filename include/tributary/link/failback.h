// A failback turns a topic into a mirror of the copy that another cluster has promoted. A command stores an
// order, and the brokers do the rest (docs/internals/links.md):
//
//   closing   Leaders reject writes, wait for open transactions, and report where their logs end.
//   saving    The records that only this cluster has are copied into side topics.
//   cutting   A cut takes the order's place. Leaders truncate, but never more than was saved.
//   lowering  Group coordinators lower the offsets that lie beyond the cut.
//
// In a hand-over, this cluster first lets the other one copy everything, so nothing is left to save.
//
// These settings are in the cluster's dynamic configuration. A value that is too long continues in KEY/1,
// KEY/2 and so on.
//
//   tributary.failback.TOPIC  the order; to delete it cancels the failback
//   tributary.cut.TOPIC       the last cut; it stays, because a consumer may commit an old offset much later
//   tributary.standby.LINK    the topics of which the link's source has a copy that may take over
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tributary/link/mirror_topic.h"
#include "tributary/link/tail.h"

namespace tributary::link {

inline constexpr std::string_view kFailbackPrefix = "tributary.failback.";
inline constexpr std::string_view kCutPrefix = "tributary.cut.";
inline constexpr std::string_view kStandbyPrefix = "tributary.standby.";
inline constexpr std::string_view kAllStandbyTopics = "*";  // in place of a list that is too long
// The link that copies records into side topics. No other link can have this name.
inline constexpr std::string_view kSavingLink = "@failback";
// The headers of a saved record.
inline constexpr std::string_view kOriginClusterHeader = "tributary.origin.cluster",
                                  kOriginTopicHeader = "tributary.origin.topic",
                                  kOriginPartitionHeader = "tributary.origin.partition",
                                  kOriginOffsetHeader = "tributary.origin.offset";

enum class FailbackStep {
  kNone,      // nothing is in progress
  kAwaiting,  // a hand-over waits until the other cluster has caught up
  kClosing,
  kHandedOver,  // the other cluster may promote its mirror
  kSaving,
  kCutting,  // this and the next two are steps of a Cut
  kLowering,
  kDone,
};
std::string_view name_of(FailbackStep step);

// What orders and cuts have in common.
struct Failback {
  std::string link = {};
  TimestampMs id = 0;  // when it was ordered
  Uuid topic_id = {};
  FailbackStep step = FailbackStep::kNone;
  // From kSaving on: the partitions that lose records, in ascending order, and the side topics for their
  // tails and for what the other cluster cannot give back. A name is empty if there are no such records.
  std::vector<Tail> tails = {};
  std::string saved_topic = {}, kept_topic = {};

  const Tail* tail_of(int32_t partition) const;  // null if it has none
  bool operator==(const Failback&) const = default;
};

struct FailbackOrder : Failback {
  bool is_named = false;     // the operator has named the topic, which settles a doubt about the direction
  bool is_lossless = false;  // it is refused if anything would be saved
  bool takes_back = false;   // afterwards, the mirror awaits a hand-over
  bool is_handover = false;
  TimestampMs receiver = 0;      // the other half of the hand-over: MirrorTopic::Handover::id
  std::string replaced_by = {};  // the link's source has taken over, as this topic; writes are refused
  std::string refusal = {};      // in kNone: why the order has ended

  // The link adds these when it has seen the promoted copy.
  std::optional<MirrorTopic> record = {};  // makes the topic a mirror
  // By partition: that cluster has trimmed the records before the first, and lacks those before the second.
  std::vector<Offset> trimmed = {}, lacking = {};

  bool is_running() const { return step != FailbackStep::kNone; }
  bool is_closed() const { return step >= FailbackStep::kClosing; }
  bool blocks_writes() const { return is_closed() || !replaced_by.empty(); }
  FailbackOrder refused(std::string why) const;
  bool operator==(const FailbackOrder&) const = default;
};

struct Cut : Failback {
  TimestampMs time_ms = 0;  // when it began

  bool is_open() const { return step != FailbackStep::kDone; }
  // Returns whether all records of this log from the common end on are saved. `epoch` is that of the last.
  bool covers(int32_t partition, Offset common, Offset log_end, LeaderEpoch epoch) const;
  bool operator==(const Cut&) const = default;
};

// Both ignore unknown fields, because a newer node may have written them.
Result<FailbackOrder> parse_failback_order(std::string_view json);
Result<Cut> parse_cut(std::string_view json);
std::string to_json(const FailbackOrder& order);
std::string to_json(const Cut& cut);

std::string failback_key(std::string_view topic);
std::string cut_key(std::string_view topic);
std::string standby_key(std::string_view link);

// Settings that change together, and only if none of them has changed since it was read. Null deletes one.
using SettingsStep = std::vector<std::pair<std::string, std::optional<std::string>>>;
// Adds the changes that give the key this value of any length. `present` has the cluster's settings.
void set_long_value(SettingsStep& step, const control::ConfigMap* present, const std::string& key,
                    const std::optional<std::string>& value);

// All orders and cuts in one revision of the metadata, by topic. Immutable; any thread.
struct Failbacks {
  template <typename Value>
  struct Stored : Value {
    std::string text;
  };
  template <typename Value>
  using ByTopic = std::map<std::string, std::shared_ptr<const Stored<Value>>, std::less<>>;

  // `defaults` is the configuration of the default broker, or null. Returns `before` if nothing has changed.
  // An order that cannot be read has no link, and blocks writes until somebody deletes or replaces it.
  static std::shared_ptr<const Failbacks> read(const control::ConfigMap* defaults,
                                               const std::shared_ptr<const Failbacks>& before = nullptr);
  const FailbackOrder* order_of(std::string_view topic) const;
  const Cut* cut_of(std::string_view topic) const;
  const Cut* cut_of(std::string_view topic, const Uuid& id) const;
  // Identifies the set of cuts in kLowering.
  std::string lowering_mark() const;

  ByTopic<FailbackOrder> orders;
  ByTopic<Cut> cuts;
  std::vector<std::string> leftovers;  // keys that continue a value which has been deleted
};
using FailbacksPtr = std::shared_ptr<const Failbacks>;

}  // namespace tributary::link
