#include "partitions/stable_offsets.h"

#include "shard/health_report.h"
#include "shard/shard.h"

namespace tributary::broker {

StableOffsets::StableOffsets(Node& node)
    : node_(node), late_ms_(node.values->get_long("transaction.max.timeout.ms")) {}

void StableOffsets::check() {
  for (auto& shard : node_.shards) shard->post([this, &shard = *shard] { check(shard); });
}

void StableOffsets::check(Shard& shard) {
  constexpr const char* kLateTransaction = "late_transaction";
  const int64_t now_ms = shard.now_ns() / 1'000'000;
  Stalls found;
  shard.for_each_partition([&](replica::Partition& partition) {
    if (const auto open = partition.log().oldest_open_transaction())
      found.emplace(partition.name(),
                    Stall{partition.name(), open->producer_id, open->current_transaction_start,
                          partition.is_leader(), partition.is_mirror, now_ms});
  });
  const Lock lock(mutex_);
  Stalls& known = by_shard_[shard.index()];
  if (known.empty() && found.empty()) return;
  for (auto& [name, stall] : found) {
    const auto before = known.find(name);
    if (before == known.end() || before->second.offset != stall.offset ||
        before->second.producer != stall.producer)
      continue;
    stall.since_ms = before->second.since_ms;
    stall.ms = now_ms - stall.since_ms;
  }
  known = std::move(found);
  std::vector<HealthProblem> late;
  for (const Stall& stall : longest()) {
    if (stall.ms > late_ms_)
      late.push_back({kLateTransaction, fmt::format("{}-{}", stall.name.topic, stall.name.partition),
                      describe(stall), HealthProblem::Severity::kWarning});
  }
  replace_problems(node_.problems, kLateTransaction, std::move(late));
}

std::string StableOffsets::describe(const Stall& stall) {
  return fmt::format(
      "the last stable offset of {}-{} is stuck at {}: producer {} has had a transaction open for {} s, "
      "longer than transaction.max.timeout.ms. Consumers with read_committed get no later records. {}",
      stall.name.topic, stall.name.partition, stall.offset, raw(stall.producer), stall.ms / 1000,
      stall.is_mirror ? "The topic is a mirror: check its link, and the transaction at the source"
                      : "See tributary txn list -t " + stall.name.topic);
}

std::vector<StableOffsets::Stall> StableOffsets::longest() const {
  constexpr size_t kMostShown = 100;
  std::vector<Stall> all;
  for (const auto& [shard, stalls] : by_shard_) {
    for (const auto& [name, stall] : stalls) {
      if (stall.is_led && stall.ms > 0) all.push_back(stall);
    }
  }
  std::ranges::sort(all, {}, [](const Stall& stall) { return std::tie(stall.since_ms, stall.name); });
  all.resize(std::min(all.size(), kMostShown));
  return all;
}

void StableOffsets::show(MetricSink& sink) const {
  Lock lock(mutex_);
  const std::vector<Stall> stalls = longest();
  lock.unlock();
  for (const Stall& stall : stalls) {
    sink.gauge("tributary_last_stable_offset_stalled_seconds",
               "Time for which this producer's open transaction has blocked the last stable offset.",
               {{"topic", stall.name.topic},
                {"partition", std::to_string(stall.name.partition)},
                {"producer_id", std::to_string(raw(stall.producer))}},
               static_cast<double>(stall.ms) / 1e3);
  }
}

}  // namespace tributary::broker
