#include "tributary/archive/gap_notices.h"

#include <algorithm>

namespace tributary::archive {
namespace {

// A Java consumer sees the error at its next poll, which can be minutes later.
constexpr int64_t kResetBeginsWithinNs = 600'000'000'000;
// Some clients ask for both offsets, or repeat the question.
constexpr int64_t kResetLastsNs = 5'000'000'000;
// Clients with the same id may ask at the same time.
constexpr size_t kMostWaysBack = 16;

}  // namespace

GapNotices::Told* GapNotices::find(const Connection& connection, const Partition& partition) {
  const auto partitions = told_.find(connection);
  if (partitions == told_.end()) return nullptr;
  const auto told = partitions->second.find(partition);
  return told == partitions->second.end() ? nullptr : &told->second;
}

void GapNotices::note_fetch(const Connection& connection, const Partition& partition, Offset offset) {
  Told* told = find(connection, partition);
  if (told == nullptr || !told->reset) return;
  if (offset == told->reset->from) {
    told->reset->ends_ns = 0;  // unless this fetch is refused too
    return;
  }
  if (std::ranges::count(told->reset->ways_back, offset) > 0) told->passable.insert(told->reset->to);
  told->reset.reset();
}

bool GapNotices::refuse(const Consumer& consumer, const Partition& partition, Offset offset,
                        const OldLog::Hole& gap, int64_t now_ns) {
  if (!told_.contains(consumer.connection))
    std::erase_if(told_, [](const auto& one) { return one.first.expired(); });
  Told& told = told_[consumer.connection][partition];
  const Offset end = gap.offsets.until;
  const bool is_new = told.gaps.insert(end).second;
  if (told.passable.contains(end) || (gap.is_accepted && !is_new)) return false;
  // A fetch session repeats the refused offset while the client looks for another one.
  if (!told.reset || told.reset->to != end) told.reset = Reset{consumer.client, offset, end};
  told.reset->ends_ns = now_ns + kResetBeginsWithinNs;
  return true;
}

std::optional<Offset> GapNotices::take_reset(const Connection& connection, const Partition& partition,
                                             int64_t now_ns) {
  Told* told = find(connection, partition);
  if (told == nullptr || !told->reset || now_ns >= told->reset->ends_ns) return std::nullopt;
  told->reset->ends_ns = std::min(told->reset->ends_ns, now_ns + kResetLastsNs);
  return told->reset->to;
}

Offset GapNotices::answer_lookup(size_t client, const Partition& partition, Offset found, int64_t now_ns) {
  std::vector<Reset*> resets;
  for (auto& [connection, partitions] : told_) {
    const auto told = partitions.find(partition);
    if (told == partitions.end() || connection.expired()) continue;
    std::optional<Reset>& reset = told->second.reset;
    if (reset && reset->client == client && now_ns < reset->ends_ns) resets.push_back(&*reset);
  }
  const auto leading = std::ranges::find_if(
      resets, [found](const Reset* one) { return found >= one->from && found < one->to; });
  const Offset answer = leading == resets.end() ? found : (*leading)->to;
  for (Reset* reset : resets) {
    std::vector<Offset>& ways = reset->ways_back;
    if (answer >= reset->from || std::ranges::count(ways, answer) > 0) continue;
    if (ways.size() == kMostWaysBack) ways.erase(ways.begin());
    ways.push_back(answer);
  }
  return answer;
}

}  // namespace tributary::archive
