#include "partitions/incomplete_logs.h"

#include <spdlog/spdlog.h>

namespace tributary::broker {

namespace {
constexpr size_t kMostNamedLogs = 10;
}

// A replica that the controller does not count on is new, or will copy its leader's log anyway.
void IncompleteLogs::check_absent(storage::Log& log, const Absent& absent) {
  const control::PartitionImage& partition = absent.partition;
  const auto is_in = [&](const std::vector<NodeId>& nodes) {
    return std::ranges::find(nodes, absent.self) != nodes.end();
  };
  const bool is_counted_on =
      is_in(partition.isr) || is_in(partition.eligible_leader_replicas) || is_in(partition.last_known_elr);
  if (is_counted_on) any_ = true;
  if (absent.has_other_disk && (is_counted_on || partition.leader == kNoNode)) {
    log.set_loss(storage::LogLoss{.kind = storage::LogLoss::Kind::kDisk});
  } else if (absent.missing.from < absent.missing.to) {
    log.set_loss(absent.missing);
  }
}

void IncompleteLogs::check(const storage::Log& log) {
  if (!log.loss()) return;
  any_ = true;
  const auto kind = log.loss()->kind;
  if (kind == storage::LogLoss::Kind::kDisk || kind == storage::LogLoss::Kind::kCopy ||
      ++count_ > kMostNamedLogs)
    return;
  spdlog::warn("the log in {} has lost records: {}", log.directory(), storage::describe(*log.loss()));
}

void IncompleteLogs::log_summary() const {
  if (count_ == 0) return;
  spdlog::warn(
      "logs that have lost records: {}. This broker copies the records again from replicas that have them. "
      "Unless the machine lost power, find out what deleted or replaced the files",
      count_.load());
}

}  // namespace tributary::broker
