#include "risks.h"

#include "tributary/base/parse_number.h"

namespace tributary::declared {
namespace {

constexpr std::string_view kKeepRecords[] = {
    "retention.ms",        "retention.bytes",       "local.retention.ms",   "local.retention.bytes",
    "delete.retention.ms", "min.compaction.lag.ms", "max.compaction.lag.ms"};
constexpr std::pair<std::string_view, std::string_view> kLoseRecords[] = {
    {"remote.storage.enable", "false"},
    {"remote.log.copy.disable", "true"},
    {"remote.log.delete.on.disable", "true"},
    {"unclean.leader.election.enable", "true"}};

// A negative number sets no limit.
int64_t limit_of(std::string_view value) {
  const int64_t number = parse_number<int64_t>(value).value_or(-1);
  return number < 0 ? INT64_MAX : number;
}

}  // namespace

std::string_view risk_of(const Facts::Topic& topic, const std::string& setting, const std::string& value) {
  const auto found = topic.settings.find(setting);
  if (found == topic.settings.end()) return "the cluster does not report the current value";
  const std::string& present = found->second;
  const bool is_lower = limit_of(value) < limit_of(present);
  const auto adds = [&](std::string_view word) {
    return value.find(word) != std::string::npos && present.find(word) == std::string::npos;
  };
  if ((is_lower && std::ranges::count(kKeepRecords, setting) > 0) ||
      (setting == "cleanup.policy" && (adds("delete") || adds("compact"))))
    return "this would delete records";
  if (setting == "min.insync.replicas" && !is_lower && limit_of(value) >= topic.replicas)
    return "writes would fail whenever a broker stops";
  const std::pair<std::string_view, std::string_view> change{setting, value};
  const bool is_less_safe =
      std::ranges::count(kLoseRecords, change) > 0 || (setting == "min.insync.replicas" && is_lower);
  return is_less_safe ? "records could be lost" : "";
}

}  // namespace tributary::declared
