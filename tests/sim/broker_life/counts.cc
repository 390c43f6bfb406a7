#include "sim/broker_life/counts.h"

namespace tributary::sim {

namespace {

constexpr std::array kNames = std::to_array<std::string_view>({
    "events",
    "simulated ms",
    "questions",
    "processes started",
    "came to run",
    "registered after a clean stop",
    "registered after an unclean one",
    "registration records behind their epoch",
    "101 waited out",
    "101 waited out after a clean stop",
    "registrations amended",
    "registrations amended in a shutdown",
    "77, then registered again",
    "brokers forgotten by the controller",
    "not registered in time",
    "refused: another cluster",
    "refused: a directory twice",
    "refused: feature level",
    "feature level refused to one that serves",
    "second processes of a broker",
    "ended by the other's registration",
    "ended by the other's session",
    "unfencing refused: behind",
    "fenced while running",
    "sessions expired",
    "fenced brokers fenced again",
    "unfenced again",
    "heartbeats timed out in the queue",
    "registrations timed out in the queue",
    "41 of another controller",
    "no controller known",
    "controllers changed",
    "questions to a controller of before",
    "controllers changed in a shutdown",
    "cordons told",
    "offline directories told",
    "offline directories told again",
    "clean stops",
    "told again to stop",
    "slow grants",
    "grants at once",
    "grants asked for again",
    "shutdowns timed out",
    "shutdowns without a registration",
    "shutdowns ended by 77",
    "shutdowns of fenced brokers",
    "processes killed",
    "clean markers wiped",
    "networks cut",
    "metadata stalls",
    "requests lost",
    "answers lost",
    "answers to registrations lost",
    "requests doubled",
    "questions timed out",
    "answers late",
    "requests of ended processes",
    "registrations of ended processes",
    "ISR expands",
    "ISR shrinks",
    "107 for a member",
    "proposals refused",
    "proposals sent again",
});
static_assert(kNames.size() == static_cast<size_t>(Life::kCount));

constexpr uint64_t kEnough = 1000, kEnoughForTheRarest = 2000;

}  // namespace

std::span<const std::string_view> branch_names(Life) { return kNames; }
uint64_t seeds_for(Life one) { return one == Life::kAmendedInShutdown ? kEnoughForTheRarest : kEnough; }

}  // namespace tributary::sim
