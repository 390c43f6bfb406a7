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

struct ValidationQueue::Job {
  Entry& entry;  // it stays at its address until it has a result
  Key key;
  MutableBytes batch;
  storage::LogConfig config;
  std::optional<SchemaDemand> demand;
  TimestampMs now;
};

void ValidationQueue::add(const Key& key, MutableBytes batch, const storage::LogConfig& config,
                          const SchemaDemand* demand, TimestampMs now, Done done) {
  Entry& entry = waiting_[key].emplace_back(Entry{std::move(done), std::nullopt});
  run({entry, key, batch, config, demand ? std::optional(*demand) : std::nullopt, now},
      wire::IfLarge::kRefuse);
}

void ValidationQueue::run(Job job, wire::IfLarge if_large) {
  net::WorkerPool& pool = if_large == wire::IfLarge::kWait ? large_pool_ : pool_;
  net::post_at_low_priority(pool, [this, job = std::move(job), if_large]() mutable {
    const storage::ClientTerms terms{.if_large = if_large};
    auto result = job.demand ? job.demand->validate(job.batch, job.config, job.now, terms)
                             : storage::validate(job.batch, job.config, job.now, terms);
    if (!result) return run(std::move(job), wire::IfLarge::kWait);
    post_([this, &entry = job.entry, key = job.key, result = std::move(result)]() mutable {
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
