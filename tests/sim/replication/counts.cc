#include "sim/replication/counts.h"

namespace tributary::sim {

namespace {

constexpr std::array kNames = std::to_array<std::string_view>({
    "events",
    "simulated ms",
    "appends",
    "acknowledged",
    "refused",
    "refused: under min ISR",
    "appends to a leader of before",
    "syncs",
    "segments rolled",
    "records deleted",
    "segments deleted",
    "elections",
    "elections from the ELR",
    "elections of the last leader",
    "unclean elections",
    "unclean shutdowns",
    "new epochs of the same leader",
    "reassignments begun",
    "reassignments done",
    "reassignments cancelled",
    "replicas added",
    "replicas removed",
    "ISR shrinks",
    "ISR expands",
    "proposals refused",
    "answers to overtaken proposals",
    "truncations by epoch",
    "records cut",
    "logs started anew",
    "fetches out of range",
    "fenced epochs",
    "unknown epochs",
    "fetches of ended processes",
    "answers with newer batches",
    "cold reads of a cut log",
    "fetches timed out",
    "requests late",
    "answers late",
    "incremental fetches",
    "partitions at rest",
    "fetch sessions lost",
    "fetch sessions evicted",
    "messages lost",
    "links cut",
    "processes killed",
    "power cuts",
    "power cuts within a call",
    "machines lost",
    "clean stops",
    "torn tails",
    "broken disks",
    "failed syncs",
    "slow disks",
    "full disks",
    "no descriptors left",
    "writes refused",
    "failed openings",
    "failed cuts",
    "pauses",
    "fenced alive",
    "clock jumps",
    "metadata stalls",
    "syncs across cuts",
    "syncs of logs that are gone",
});
static_assert(kNames.size() == static_cast<size_t>(Seen::kCount));

constexpr uint64_t kEnough = 300, kEnoughForTheRarest = 5000;

}  // namespace

std::span<const std::string_view> branch_names(Seen) { return kNames; }
uint64_t seeds_for(Seen one) { return one == Seen::kNewerBatches ? kEnoughForTheRarest : kEnough; }

}  // namespace tributary::sim
