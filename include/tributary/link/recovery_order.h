// A recovery stores one order for each topic, and the brokers do the rest. So no topic stays closed because a
// command has died. The steps are:
//
//   1. Close the topic that has the name now, and wait for its transactions.
//   2. Set its records aside in another topic (aside_topic.h), if it has any.
//   3. Delete it, and create the topic again.
//   4. Restore that one from the archive, as any other (mirror_topic.h).
//   5. Put the records back behind the restored ones. Links read their own records again instead.
//   6. Delete the order, which opens the topic.
//
// Each step follows from the metadata and from what the leaders report, and names topics by their ids. So
// it can be repeated, and any broker can take over. These settings are in the cluster's dynamic
// configuration:
//
//   tributary.recovery.TOPIC         the order
//   tributary.recovery.TOPIC/record  the record of the restore
//   tributary.recovery.TOPIC/kept    after the order: who wrote the records that have stayed aside
#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tributary/link/aside_topic.h"
#include "tributary/link/plan.h"
#include "tributary/link/promotion.h"

namespace tributary::link {

inline constexpr std::string_view kRecoveryConfigPrefix = "tributary.recovery.";
inline constexpr std::string_view kKeptOfLinks = "links", kKeptOfClients = "clients";
// What the leader of a closed partition reports, once its end is final.
inline constexpr std::string_view kClosed = "closed";

struct RecoveryOrder {
  Uuid replaces = {};  // the topic that had the name when the recovery began; zero: none
  bool replaces_mirror = false, replaces_gathered = false;
  int32_t partitions = 0;
  int32_t replicas = 0;  // 0: the cluster's default
  std::map<std::string, std::string> configs = {};
  bool operator==(const RecoveryOrder&) const = default;
};
// Ignores unknown fields, because a newer tool may have written them.
Result<RecoveryOrder> parse_recovery_order(std::string_view json);
std::string to_json(const RecoveryOrder& order);

std::string order_key(std::string_view topic);
std::string order_record_key(std::string_view topic);
std::string kept_key(std::string_view topic);

// Returns false if no topic is closed. It is cheap.
bool has_recovery(const control::Image& image);
// Returns whether clients must wait with their records. The tool of an earlier version closes a topic by
// creating the one for its records, without an order.
bool is_closed(const control::Image& image, std::string_view topic);
// Returns whether the recovery may need to know where the topic's logs end.
bool is_to_be_copied(const control::Image& image, const MirrorTopics& mirrors, std::string_view topic,
                     const Uuid& id);

struct RecoveryState {
  std::set<std::string> ordered = {};    // topics
  std::set<std::string> abandoned = {};  // topics that are closed without an order
  std::set<std::string> kept = {};       // open topics that still have records aside
};
RecoveryState read_recovery_state(const control::Image& image);

// What a leader reports on a partition.
struct LeaderReport {
  std::string link, topic;
  int32_t partition = 0;
  std::string source_topic;  // of a closed partition: the id of its own topic
  std::string state, reason = {};
  Offset position = -1;
};

// Both return nothing unless `here.self` coordinates kArchiveLink. `Plan::refused` says what each topic waits
// for, and `Plan::remarks` which ones need an operator.
std::set<NodeId> leaders_in_recovery(const PromotionView& here);
Plan plan_recovery(const PromotionView& here, std::string_view cluster_id,
                   const std::vector<LeaderReport>& reports);

}  // namespace tributary::link
