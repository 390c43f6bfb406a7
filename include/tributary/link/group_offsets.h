// Decides which consumer group offsets a link copies. It compares what groups have committed at the source
// with what it remembers, so that only changes are translated and committed here. An offset moves forward
// from what the group has committed here. It moves backward only if it did so at the source and nobody here
// has moved it since. A link that names no groups copies all, but only for mirrors, and leaves alone what was
// committed here. If several links gather into a partition, a group gets the lowest of their offsets.
// It has read nothing of a source at which it has no offset, so it does not move past that source's records.
// The start offsets of share groups count as commits.
//
// This memory is not persistent and limited in size. A group that is not remembered is treated like a new
// one. Sans-IO; one thread.
#pragma once
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "tributary/link/plan.h"
#include "tributary/wire/messages/describe_share_group_offsets.h"
#include "tributary/wire/messages/offset_fetch.h"

namespace tributary::link {

// What groups have committed according to the brokers. The views point into their response.
struct Committed {
  struct One {
    std::string_view group, topic;
    int32_t partition = 0;
    Offset offset = 0;
    std::string_view metadata;
    bool is_copied = false, is_before_failback = false;  // only this cluster tells these
  };
  std::vector<One> offsets;
  std::vector<std::pair<std::string_view, wire::ErrorCode>> refused;  // groups, or parts of them
  bool is_share = false;
};
// Limits a request to versions that name topics by name; later ones use ids.
template <typename Request>
struct ByName : Request {
  static constexpr int16_t kMaxVersion = 9;
};
// Asks for everything that these groups have committed. Before version 8 it asks only for the first group.
ByName<wire::OffsetFetchRequest> ask_committed(std::span<const std::string> groups);
Committed read_committed(const wire::OffsetFetchResponse& answer, std::string_view first_group);
// The same for share groups. Later versions fail without the leader of a partition, because they tell the
// lag.
struct StartsRequest : wire::DescribeShareGroupOffsetsRequest {
  static constexpr int16_t kMaxVersion = 0;
};
StartsRequest ask_starts(std::span<const std::string> groups);
Committed read_starts(const wire::DescribeShareGroupOffsetsResponse& answer);

// A group's offset in a partition of the source.
struct SourceOffset {
  Feed feed;
  Offset there = 0;
  std::string metadata;
  Offset here = -1;                // the same position in the partition here; -1: unknown
  bool settled = false;            // `here` is final, whatever else is copied
  bool is_early = feed.promoting;  // the promoted copy has not come to its end, so `here` may be too low
};

// A group's offset in a partition that is led here.
struct GroupOffset {
  std::string group;
  std::vector<SourceOffset> sources;  // those of the partition whose topics the group reads
  Offset limit = INT64_MAX;  // what the group has not read of other links' sources begins here; -1: unknown
  bool is_share = false;
  // For a gathered partition: the sources at which the group has offsets, by whichever link, and the first
  // record here of any other source. -1: unknown.
  SourceNames read = {};
  Offset unread = INT64_MAX;

  const Feed& feed() const { return sources.front().feed; }
  // Returns the source with the lowest offset here. A group that continues there misses nothing.
  const SourceOffset& least() const;
  Offset here() const { return std::min({least().here, limit, unread}); }  // -1: unknown
};

class GroupOffsets {
 public:
  explicit GroupOffsets(bool names_groups = true) : names_groups_(names_groups) {}
  bool names_groups() const { return names_groups_; }

  // Sets the partitions that are led here, and their sources.
  // `are_all` is false if the link may have others that it cannot read now.
  void follow(std::span<const Feed> feeds, bool are_all = true, std::string cluster_id = {});
  bool empty() const { return feeds_.empty(); }

  // Returns the offsets to translate: all except those that are final and have not changed.
  // `limit_of` is asked about gathered partitions. It adds what the group reads by other links.
  using LimitOf = std::function<Offset(GroupOffset&)>;
  std::vector<GroupOffset> take(const Committed& at_source, const LimitOf& limit_of = nullptr);
  // Returns the limit that this link's source puts on the same group and partition of another link, and adds
  // the topics that the group reads there.
  Offset limit_for(GroupOffset& other) const;
  // To be called after the translation. Returns whether there may be something to commit.
  bool has_moved(const GroupOffset& offset);
  // Returns whether to commit the offset. `present` is what the group has here; null: nothing.
  bool is_due(const GroupOffset& offset, const Committed::One* present) const;
  // The offset has been committed here, or did not have to be.
  void remember(const GroupOffset& offset);
  // With `refreshes`, the round commits unchanged offsets again, so that they do not expire here.
  void begin_round(bool refreshes);
  // All groups of the source have been taken in this round. Forgets those that were not among them.
  void forget_others();

 private:
  using Key = std::tuple<std::string, Uuid, int32_t>;  // the group; topic and partition here
  struct Known {
    std::vector<Offset> there;
    Offset here = -1;
    bool settled = false;
    uint64_t round = 0;  // the last one in which it was taken
    Offset limit = INT64_MAX;
  };
  struct Translated {
    Offset here = -1;
    uint64_t round = 0;
    SourceNames read = {};
  };
  using Place = std::pair<Uuid, int32_t>;
  static Key key_of(const GroupOffset& offset);
  Known state_of(const GroupOffset& offset) const;
  void add_unread(GroupOffset& offset) const;
  void note_read(const Key& key, GroupOffset& offset);

  bool names_groups_;
  std::string cluster_id_;                                                          // of the source
  std::map<std::string, std::map<int32_t, std::vector<Feed>>, std::less<>> feeds_;  // by source partition
  std::map<Place, std::vector<Feed>> gathered_;                                     // by partition here
  std::map<Key, Known> known_;
  std::map<Key, Translated> translated_;  // of gathered partitions
  std::set<Place> in_round_, surveyed_;   // gathered when this round began; when the last complete one did
  bool has_feeds_ = false, refreshes_ = false;
  uint64_t round_ = 0;  // increased by forget_others()
};

}  // namespace tributary::link
