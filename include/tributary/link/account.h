// What a link owes. The target's log says how far a source has been copied. An account adds what no log can
// say: where the source began when the link first saw it, and that it is gone. So a topic that vanishes, or
// whose first records expire before they are read, is not mistaken for one that has nothing to copy.
//
// All of it is in the cluster's dynamic configuration, and changes only when topics or definitions do:
//
//   tributary.account.LINK.FLOW                     FlowAccount, written by the link's coordinator
//   tributary.account.LINK/TARGET/SOURCE            Account, the same
//   tributary.account.LINK/TARGET/SOURCE/PARTITION  MirrorGaps, written by the partition's leader
//   tributary.waived.LINK                           Waiver, written by `tributary link waive`
//
// The parsers ignore unknown fields, because a newer node may have written them.
#pragma once
#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/control/image.h"
#include "tributary/link/position.h"

namespace tributary::link {

inline constexpr std::string_view kAccountConfigPrefix = "tributary.account.";
inline constexpr std::string_view kWaiverConfigPrefix = "tributary.waived.";

// A flow has opened accounts for all topics that its source had when it began.
struct FlowAccount {
  std::string choice;  // identifies the source cluster and what the flow selects
  TimestampMs since_ms = 0;
  bool operator==(const FlowAccount&) const = default;
};

// One of the topics that have had the source's name. A restored topic continues its ancestor's generation.
struct Generation {
  std::string cluster_id;
  Uuid topic_id;  // zero if the source has no topic ids
  int32_t partitions = 0;
  // The log start of each partition when copying began; -1: not known. Null until the source was asked.
  std::optional<std::vector<Offset>> starts = {};
  // When the link first saw it, if it is newer than the flow. Then the offsets below `starts` were owed, too.
  TimestampMs late_ms = 0;
  TimestampMs gone_ms = 0;  // when the link noticed that it is deleted or hidden; 0: it is neither
  bool is_hidden = false;   // the link's user has lost its rights

  Offset start_of(size_t partition) const {
    return starts && partition < starts->size() ? (*starts)[partition] : -1;
  }
  bool began_late() const {
    return late_ms > 0 && starts && std::ranges::any_of(*starts, [](Offset start) { return start > 0; });
  }
  bool operator==(const Generation&) const = default;
};

inline constexpr size_t kMostGenerations = 16;

struct Account {
  Uuid into_id = {};                         // of the target; zero until copying begins
  std::vector<Generation> generations = {};  // the oldest first; all but the last one are gone
  // The retention settings that the link has given to a mirror. An empty value stands for the default.
  std::map<std::string, std::string> retention = {};
  TimestampMs reset_ms = 0;          // when it began anew because its target had been deleted; 0: never
  bool is_table = false;             // the source of a gathering is compacted; only the coordinator asks it
  int64_t delete_retention_ms = -1;  // of that source; -1: not known
  bool operator==(const Account&) const = default;
};

struct AccountName {
  std::string link;
  std::string into;   // the topic here
  std::string topic;  // at the source
  auto operator<=>(const AccountName&) const = default;
};

// The source's offsets that a mirrored partition has skipped. Gathered ones have them in their positions.
struct MirrorGaps {
  std::vector<OffsetSpan> spans = {};  // ascending
  Offset merged_until = 0;             // spans below it were joined, so they can include copied offsets
  // The last time that the copy, gathered or not, continued without a check for a rollback of its source.
  struct Unchecked {
    Offset offset = -1;
    TimestampMs time_ms = 0;  // 0: never
    bool operator==(const Unchecked&) const = default;
  } unchecked = {};

  bool contains(const OffsetSpan& gap) const;
  void add(const OffsetSpan& gap);
  bool operator==(const MirrorGaps&) const = default;
};

// An operator has accepted what a link lacks.
struct Waiver {
  TimestampMs time_ms = 0;     // it covers the topics that were gone or late by then; 0: there is no waiver
  bool covers_source = false;  // nothing waits for the link until its source is back

  bool covers(TimestampMs event_ms) const { return event_ms > 0 && event_ms <= time_ms; }
  bool operator==(const Waiver&) const = default;
};

std::string flow_account_key(std::string_view link, std::string_view flow);
std::string account_key(const AccountName& name);
std::string gaps_key(const AccountName& name, int32_t partition);
std::string waiver_key(std::string_view link);
// Returns whether the key is one of these four, for this link.
bool is_account_key(std::string_view key, std::string_view link);

Result<FlowAccount> parse_flow_account(std::string_view json);
Result<Account> parse_account(std::string_view json);
Result<MirrorGaps> parse_mirror_gaps(std::string_view json);
Result<Waiver> parse_waiver(std::string_view json);
std::string to_json(const FlowAccount& account);
std::string to_json(const Account& account);  // leaves out the starts if they do not fit into a setting
std::string to_json(const MirrorGaps& gaps);
std::string to_json(const Waiver& waiver);

// Everything that is stored for one link.
struct LinkAccounts {
  std::map<std::string, FlowAccount> flows;
  std::map<AccountName, Account> topics;
  std::map<AccountName, std::map<int32_t, MirrorGaps>> gaps;  // by partition
  Waiver waiver;
  std::map<std::string, std::string> unreadable;  // keys, and what is wrong with their values

  // `defaults` is the configuration of the default broker, or null.
  static LinkAccounts read(std::string_view link, const control::ConfigMap* defaults);
  MirrorGaps gaps_of(const AccountName& name, int32_t partition) const;  // without `unchecked`
};
// Returns an empty Waiver if there is none, or if it cannot be read.
Waiver read_waiver(std::string_view link, const control::ConfigMap* defaults);

}  // namespace tributary::link
