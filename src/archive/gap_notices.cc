#include "tributary/archive/gap_notices.h"

#include <algorithm>

namespace tributary::archive {
namespace {

// A Java consumer sees the error at its next poll, which can be minutes later.
constexpr int64_t kResetBeginsWithinNs = 600'000'000'000;
// Some clients ask for both offsets, or repeat the question.
constexpr int64_t kResetLastsNs = 5'000'000'000;

}  // namespace

GapNotices::Told* GapNotices::find(const Connection& connection, const Partition& partition) {
  const auto partitions = told_.find(connection);
  if (partitions == told_.end()) return nullptr;
  const auto told = partitions->second.find(partition);
  return told == partitions->second.end() ? nullptr : &told->second;
}

void GapNotices::note_fetch(const Connection& connection, const Partition& partition) {
  if (Told* told = find(connection, partition)) told->reset_to.reset();
}

bool GapNotices::refuse(const Connection& connection, const Partition& partition, const OldLog::Hole& gap,
                        int64_t now_ns) {
  if (!told_.contains(connection)) std::erase_if(told_, [](const auto& one) { return one.first.expired(); });
  Told& told = told_[connection][partition];
  const bool is_new = told.gaps.insert(gap.offsets.until).second;
  if (gap.is_accepted && !is_new) return false;
  told.reset_to = gap.offsets.until;
  told.reset_ends_ns = now_ns + kResetBeginsWithinNs;
  return true;
}

std::optional<Offset> GapNotices::take_reset(const Connection& connection, const Partition& partition,
                                             int64_t now_ns) {
  Told* told = find(connection, partition);
  if (told == nullptr || now_ns >= told->reset_ends_ns) return std::nullopt;
  told->reset_ends_ns = std::min(told->reset_ends_ns, now_ns + kResetLastsNs);
  return told->reset_to;
}

}  // namespace tributary::archive
