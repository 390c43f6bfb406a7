// A topic that a link mirrors into this cluster. The record is in the cluster's dynamic configuration as
// tributary.mirror.TOPIC, next to the definitions of the links. It is written before the topic is created, so
// every leader of a partition knows that clients may not write to it, even if the source cannot be reached. A
// topic without a record was created by somebody else.
#pragma once
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/base/result.h"
#include "tributary/base/uuid.h"
#include "tributary/control/image.h"
#include "tributary/link/gather_layout.h"
#include "tributary/link/lineage.h"
#include "tributary/link/offset_shifts.h"

namespace tributary::link {

inline constexpr std::string_view kMirrorConfigPrefix = "tributary.mirror.";
// Stands where a link's name would be if the topic is restored from the archive. No link can have this name.
inline constexpr std::string_view kArchiveLink = "@archive";

enum class MirrorTopicState {
  kMirror,
  kPaused,  // nothing is copied, but clients still may not write
  // Promotion makes the topic independent. Clients can only read it until the last step. A leader that fails
  // here loses nothing, because each step is taken only when all in-sync replicas have what it needs
  // (promotion.h).
  kPromoting,  // copying continues until everything is here that the source had at the start
  kDetaching,  // copying has ended; transactions that the source left open are aborted
  kPromoted,   // clients may write
  // Failback: the topic becomes a mirror of the copy that was promoted in the other cluster. Records that
  // this copy never had are truncated, once they are saved (failback.h).
  kReturning,
  // Another topic with the same ancestors has taken the source's place. Partitions that have more records
  // than it get shifts (offset_shifts.h), and then the topic is a mirror again.
  kRejoining,
};
std::string_view name_of(MirrorTopicState state);
constexpr bool is_copied(MirrorTopicState state) {
  return state == MirrorTopicState::kMirror || state == MirrorTopicState::kPromoting;
}
constexpr bool is_on_its_way(MirrorTopicState state) {
  return state == MirrorTopicState::kPromoting || state == MirrorTopicState::kDetaching ||
         state == MirrorTopicState::kRejoining;
}
constexpr bool has_left_its_source(MirrorTopicState state) {
  return state == MirrorTopicState::kDetaching || state == MirrorTopicState::kPromoted;
}

// The receiver's half of a hand-over (failback.h).
enum class HandoverStep {
  kNone,
  kCatchingUp,
  kReady,      // the giver may close its topic
  kCancelled,  // it may open it again
};

struct MirrorTopic {
  std::string link;
  std::string flow;
  std::string cluster_id;  // of the source
  std::string topic;       // its name there
  Uuid topic_id;           // there; zero if it has none
  MirrorTopicState state = MirrorTopicState::kMirror;
  std::string reason;  // of the state, if there is one
  // The clusters that its records had passed through before they came to the source.
  std::vector<std::string> origins = {};
  // For each partition, the offset up to which both clusters have the same records: where the copy ended here
  // (from kDetaching on) or in the other cluster (kReturning, kRejoining). A single -1 means that there are
  // too many to store.
  std::vector<Offset> ends = {};
  // If it is restored from the archive: only the records of this span of time.
  TimestampMs from_ms = 0, until_ms = INT64_MAX;
  bool includes_deleted = false;  // also those that were trimmed, or whose keys were deleted
  // If a recovery restores it: only what its retention kept at this time. 0: it is no recovery.
  TimestampMs lost_ms = 0;
  // The id of the topic here: the record can outlive it, and another topic can take its name. Zero: not
  // known.
  Uuid own_id = {};
  // The offset of the metadata log at its promotion, which tells one promotion from the next. 0: not known.
  Offset promoted_at = 0;

  Lineage ancestors = {};                       // of the source
  std::map<int32_t, OffsetShifts> shifts = {};  // by partition
  // The sources that the mirror has left since it has had shifts, the last one first. The next source may
  // have more in common with one of these than with the present one, such as a second, longer restore.
  struct FormerSource {
    Lineage lineage;  // begins with the source itself, and ends where the mirror has left it
    std::map<int32_t, OffsetShifts> shifts;
    bool operator==(const FormerSource&) const = default;
  };
  std::vector<FormerSource> former_sources = {};
  GatherLayout layout = {};        // if the source is gathered; without its topic's id
  bool has_own_retention = false;  // it keeps what the source's retention deletes
  // The topic whose hourly files have the same records, as CLUSTER/TOPIC/TOPIC-ID: the mirror that had this
  // name before, and from whose archive this one was restored if `is_restored`.
  std::string predecessor = {};
  bool is_restored = false;
  // Of a restore: the record, as JSON, of the mirror that the topic becomes in place of being promoted.
  std::string resumes = {};

  int64_t generation = 0;  // of the source; see generation_of()
  bool replaces = false;   // once it is promoted, the source must no longer accept writes
  struct Handover {
    TimestampMs id = 0;
    HandoverStep step = HandoverStep::kNone;
    bool operator==(const Handover&) const = default;
  } handover = {};

  bool is_restoring() const { return link == kArchiveLink && state != MirrorTopicState::kPromoted; }
  // The next four are about the topic that has the record's name and this id now.
  bool restores(const Uuid& id) const { return own_id == id && (link == kArchiveLink || is_restored); }
  bool describes(const Uuid& id) const;
  std::string predecessor_of(const Uuid& id) const;  // also of a restored topic; empty: it has none
  Lineage lineage_of(std::string_view name, const Uuid& id, size_t partitions) const;
  OffsetShifts shifts_of(int32_t partition) const;

  bool operator==(const MirrorTopic&) const = default;
};

// Returns how many promotions have led to the topic with this record, which may be null, and this id. That is
// not known for most restored topics.
std::optional<int64_t> generation_of(const MirrorTopic* record, const Uuid& id);

// Returns the partition's entry of `ends`: 0 for partitions that were added later.
Offset common_end(const MirrorTopic& mirror, int32_t partition);

// Ignores unknown fields, because a newer node may have written them.
Result<MirrorTopic> parse_mirror_topic(std::string_view json);
std::string to_json(const MirrorTopic& mirror);

// All mirrors in one revision of the metadata. Immutable; any thread.
class MirrorTopics {
 public:
  // `defaults` is the configuration of the default broker, or null. Only the settings that have changed since
  // `before` cost time.
  static std::shared_ptr<const MirrorTopics> read(const control::ConfigMap* defaults,
                                                  const MirrorTopics& before);

  // Finds a mirror by its name here, and returns null if the topic is not one. If its record cannot be read,
  // `link` is empty and `reason` says why.
  const MirrorTopic* find(std::string_view topic) const;
  // Calls `visit` with each mirror's name here and its record.
  template <typename Visit>
  void for_each(Visit visit) const {
    for (const auto& [name, mirror] : topics_) visit(name, *mirror);
  }
  template <typename Visit>
  void for_each_of(std::string_view link, Visit visit) const {
    if (const Records* own = by_link_.find(link))
      for (const auto& [name, mirror] : *own) visit(name, *mirror);
  }
  // Visits those that the brokers are restoring or moving to another state.
  template <typename Visit>
  void for_each_unsettled(Visit visit) const {
    for (const auto& [name, mirror] : unsettled_) visit(name, *mirror);
  }
  // Calls `visit(name, record before, record now)` for each changed record. A missing one is null.
  template <typename Visit>
  void for_each_change(const MirrorTopics& before, Visit visit) const {
    Records::for_each_difference(before.topics_, topics_, [&](const auto* was, const auto* is) {
      visit((was != nullptr ? was : is)->first, was != nullptr ? was->second.get() : nullptr,
            is != nullptr ? is->second.get() : nullptr);
    });
  }
  bool has_promoted() const { return !promoted_.empty(); }
  // Returns the cluster that `link` has mirrors of, or an empty text if it has none.
  std::string_view cluster_of(std::string_view link) const;

 private:
  using Records = control::PersistentMap<std::string, std::shared_ptr<const MirrorTopic>>;

  void add(const std::string& name, MirrorTopic record);
  void remove(const std::string& name);

  control::ConfigMap settings_;  // from which it was read
  Records topics_, unsettled_, promoted_;
  control::PersistentMap<std::string, Records> by_link_;
};

}  // namespace tributary::link
