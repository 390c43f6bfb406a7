#include "api/validation_queue.h"

namespace tributary::broker {

bool ValidationQueue::is_costly(ByteView batch, const storage::LogConfig& config) {
  constexpr size_t kLeastToRecompress = 8 << 10, kLeastToDecompress = 64 << 10;
  if (batch.size() < kLeastToRecompress) return false;
  const auto parsed = wire::BatchView::parse(batch);
  if (!parsed) return false;
  if (config.codec && static_cast<int>(*config.codec) != parsed->codec_id()) return true;
  return parsed->codec_id() != 0 && batch.size() >= kLeastToDecompress;
}

// An entry stays at its address until it has a result.
void ValidationQueue::add(const Key& key, MutableBytes batch, const storage::LogConfig& config,
                          const SchemaDemand* demand, TimestampMs now, Done done) {
  Entry& entry = waiting_[key].emplace_back(Entry{std::move(done), std::nullopt});
  net::post_at_low_priority(pool_, [this, &entry, key, batch, config, now,
                                    own = demand ? std::optional(*demand) : std::nullopt]() mutable {
    auto result = own ? own->validate(batch, config, now)
                      : storage::validate(batch, config, storage::AppendOrigin::kClient, now);
    post_([this, &entry, key, result = std::move(result)]() mutable {
      entry.result = std::move(result);
      hand_back(key);
    });
  });
}

void ValidationQueue::add_refused(const Key& key, storage::AppendError error, Done done) {
  waiting_[key].push_back({std::move(done), tl::unexpected(std::move(error))});
  hand_back(key);
}

void ValidationQueue::hand_back(const Key& key) {
  for (auto line = waiting_.find(key); line != waiting_.end() && line->second.front().result;
       line = waiting_.find(key)) {
    Entry first = std::move(line->second.front());
    line->second.pop_front();
    if (line->second.empty()) waiting_.erase(line);
    first.done(std::move(*first.result));
  }
}

}  // namespace tributary::broker
