#include "sim/quorum/counts.h"

namespace tributary::sim {
namespace {

constexpr std::array kQuorumNames = std::to_array<std::string_view>({
    "simulated ms",
    "messages",
    "appends",
    "batches committed",
    "leaders elected",
    "leaders that are the only voter",
    "pre-votes refused",
    "votes granted",
    "votes refused",
    "epochs ended by their leader",
    "truncations",
    "diverging answers",
    "fetches answered later",
    "snapshots written",
    "snapshot chunks",
    "snapshots adopted",
    "voters added",
    "voters removed",
    "removals refused",
    "voters moved",
    "voter changes undone",
    "leaders removed",
    "voters whose disk is lost",
    "nodes that lose files of the log",
    "backups restored",
    "leaders told to resign",
    "messages lost",
    "messages repeated",
    "links cut",
    "processes killed",
    "power cuts",
    "power cuts within a call",
    "pauses",
    "full disks",
    "broken disks",
});
static_assert(kQuorumNames.size() == static_cast<size_t>(QuorumSeen::kCount));

}  // namespace

std::span<const std::string_view> branch_names(QuorumSeen) { return kQuorumNames; }
uint64_t seeds_for(QuorumSeen) { return 300; }

}  // namespace tributary::sim
