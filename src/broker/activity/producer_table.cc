#include "activity/producer_table.h"

#include <algorithm>

namespace tributary::broker {

void ProducerTable::Entry::advance(int64_t now_ms) {
  if (now_ms - window_ms < kWindowMs) return;
  const int64_t passed = (now_ms - window_ms) / kWindowMs;
  previous = passed == 1 ? present : Counts{};
  present = {};
  window_ms += passed * kWindowMs;
}

void ProducerTable::add(Key<std::string_view> key, uint32_t records, size_t bytes, int64_t now_ms) {
  key.client_id = key.client_id.substr(0, kLongestText);
  key.principal = key.principal.substr(0, kLongestText);
  if (last_ == nullptr || !Equal{}(last_->first, key)) last_ = find_or_add(key, now_ms);
  if (last_ == nullptr) return;
  Entry& entry = last_->second;
  entry.advance(now_ms);
  entry.last_ms = now_ms;
  entry.present.records += records;
  entry.present.bytes += bytes;
}

ProducerTable::Entries::value_type* ProducerTable::find_or_add(const Key<std::string_view>& key,
                                                               int64_t now_ms) {
  constexpr int64_t kSweepPauseMs = 1000;
  if (const auto found = entries_.find(key); found != entries_.end()) return &*found;
  if (now_ms >= next_sweep_ms_) {
    next_sweep_ms_ = now_ms + kSweepPauseMs;
    const int64_t kept_ms = entries_.size() < kMostEntries ? kKeptMs : 2 * kWindowMs;
    std::erase_if(entries_, [&](const auto& one) { return now_ms - one.second.last_ms > kept_ms; });
  }
  if (entries_.size() >= kMostEntries) {
    missed_ms_ = now_ms;
    return nullptr;
  }
  Key<std::string> owned{key.topic, std::string(key.client_id), std::string(key.principal),
                         std::string(key.host)};
  return &*entries_.emplace(std::move(owned), Entry{now_ms, now_ms, now_ms}).first;
}

std::vector<ProducerTable::Row> ProducerTable::of(const Uuid& topic, int64_t now_ms) const {
  constexpr int64_t kShortestSpanMs = 1000;
  std::vector<Row> rows;
  for (const auto& [key, stored] : entries_) {
    if (key.topic != topic || now_ms - stored.last_ms > kKeptMs) continue;
    Entry entry = stored;
    entry.advance(now_ms);
    const int64_t from_ms = std::max(entry.first_ms, entry.window_ms - kWindowMs);
    const double seconds = static_cast<double>(std::max(now_ms - from_ms, kShortestSpanMs)) / 1e3;
    rows.push_back({key, static_cast<double>(entry.present.records + entry.previous.records) / seconds,
                    static_cast<double>(entry.present.bytes + entry.previous.bytes) / seconds,
                    now_ms - entry.last_ms});
  }
  return rows;
}

}  // namespace tributary::broker
