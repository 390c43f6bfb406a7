#include "sim/replication/history.h"

#include <algorithm>

namespace tributary::sim {

namespace {

Content common(const Content& one, const Content& other) {
  Content both;
  for (const auto& entry : one) {
    const auto found = other.find(entry.first);
    if (found != other.end() && found->second == entry.second) both.insert(entry);
  }
  return both;
}

}  // namespace

BatchPrint print_of(const wire::BatchView& batch) {
  constexpr size_t kEpochAt = 12, kEpochEnd = 16;
  const std::string_view bytes = as_text(batch.bytes());
  const std::hash<std::string_view> hash;
  return {hash(bytes.substr(0, kEpochAt)) * 31 + hash(bytes.substr(kEpochEnd)), batch.last_offset(),
          batch.leader_epoch()};
}

std::optional<Offset> ReplicationHistory::show(LeaderEpoch epoch, const Content& content, Offset from,
                                               Offset to) {
  Content& committed = line(epoch).committed;
  for (const auto& [base, print] : content) {
    if (print.last < deleted_below_) continue;  // a crash may bring it back as it was on one replica
    const auto [known, fresh] = committed.emplace(base, print);
    if (!fresh && known->second != print) return base;
    const bool overlaps = (known != committed.begin() && std::prev(known)->second.last >= base) ||
                          (std::next(known) != committed.end() && std::next(known)->first <= print.last);
    if (overlaps) return base;
  }
  for (auto known = committed.lower_bound(std::max(from, deleted_below_));
       known != committed.end() && known->second.last < to; ++known) {
    if (!content.contains(known->first)) return known->first;
  }
  return std::nullopt;
}

void ReplicationHistory::acknowledge(LeaderEpoch epoch, Offset base, BatchPrint print) {
  line(epoch).acknowledged[base] = print;
  line(epoch).acknowledged_in[base] = epoch;
}

std::optional<Offset> ReplicationHistory::missing(LeaderEpoch epoch, const Content& log) {
  const Line& known = line(epoch);
  for (const auto& [base, print] : known.acknowledged) {
    const auto in = known.acknowledged_in.find(base);
    if (in != known.acknowledged_in.end() && in->second > epoch) continue;
    const auto found = log.find(base);
    const bool there = found != log.end() && found->second == print;
    if (!there && print.last >= deleted_below_) return base;
  }
  return std::nullopt;
}

void ReplicationHistory::lead_after_unclean(LeaderEpoch election, const Content& log) {
  if (lines_.contains(election)) return;
  const Line& before = line(election);
  lines_[election] = Line{common(before.committed, log), common(before.acknowledged, log), {}};
}

}  // namespace tributary::sim
