#include "sim/controller/counts.h"

namespace tributary::sim {
namespace {

constexpr std::array kControllerNames = std::to_array<std::string_view>({
    "requests",
    "answers with success",
    "answers with an error",
    "controllers activated",
    "images read from a snapshot",
    "brokers registered",
    "brokers registered after a clean shutdown",
    "registrations refused because another process lives",
    "stale broker epochs",
    "controlled shutdowns",
    "brokers killed",
    "brokers paused",
    "brokers that lose their disks",
    "brokers that lose a directory",
    "brokers found dead by a call",
    "lost brokers replaced by empty ones",
    "replicas assigned to directories",
    "blocks of producer ids",
    "ISRs changed",
    "ISR changes refused",
    "leaders elected",
    "leaders elected that may lack records",
    "topics created",
    "topics deleted",
    "partitions added",
    "reassignments",
    "reassignments cancelled",
    "elections asked for",
    "configurations changed",
    "brokers unregistered",
    "node ids offered",
});
static_assert(kControllerNames.size() == static_cast<size_t>(ControllerSeen::kCount));

}  // namespace

std::span<const std::string_view> branch_names(ControllerSeen) { return kControllerNames; }
uint64_t seeds_for(ControllerSeen) { return 300; }

}  // namespace tributary::sim
