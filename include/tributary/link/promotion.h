// The steps by which mirrors become independent topics (promoting, detaching, promoted; see mirror_topic.h),
// and by which they rejoin a source. The leaders of their partitions carry out each step and report
// it. When all have done so, the link's coordinator writes the next step. This needs neither the source nor a
// definition of the link.
#pragma once
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

#include "tributary/control/image.h"
#include "tributary/link/mirror_topic.h"

namespace tributary::link {

inline constexpr std::string_view kDetaching = "detaching";  // with the end of the copy, once it is known

inline constexpr std::string_view kRejoining = "rejoining";  // the same
// What a leader reports for its partition when a step is done.
inline constexpr std::string_view kCopied = "copied";       // of kPromoting
inline constexpr std::string_view kPromoted = "promoted";   // of kDetaching
inline constexpr std::string_view kCaughtUp = "caught up";  // of HandoverStep::kCatchingUp

// Topic, partition, and the leader's report.
using LeadersWords = std::set<std::tuple<std::string, int32_t, std::string>>;
// The ends of copies that have stopped, by topic and partition. In kDetaching they are stored before open
// transactions are aborted, because nothing else shows later which records both clusters have.
using LeadersEnds = std::map<std::pair<std::string, int32_t>, Offset>;

// Returns whether its next step waits for the leaders.
bool awaits_leaders(const MirrorTopic& mirror);

struct PromotionView {
  const MirrorTopics& mirrors;
  const control::Image& image;
  NodeId self = kNoNode;
};
// Returns the leaders of all partitions that are in one of these steps, for the links that `self`
// coordinates.
std::set<NodeId> leaders_to_ask(const PromotionView& here);
// Returns the topics whose step is done, each with the next record to write. `aborted` says for rejoining
// partitions how many offsets before the end their first aborted transaction begins.
std::map<std::string, MirrorTopic> next_steps(const PromotionView& here, const LeadersWords& said,
                                              const LeadersEnds& ends = {}, const LeadersEnds& aborted = {});

}  // namespace tributary::link
