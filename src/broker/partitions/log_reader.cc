#include "partitions/log_reader.h"

namespace tributary::broker {
namespace {

Result<std::vector<uint8_t>> read(storage::ReadPlan& plan, storage::ReadMode mode) {
  TRIBUTARY_ASSIGN(const size_t size, plan.size(mode));
  std::vector<uint8_t> bytes(size);
  if (size == 0) return bytes;
  TRIBUTARY_ASSIGN(const auto outcome, plan.execute(bytes, mode));
  bytes.resize(outcome.bytes);
  return bytes;
}

}  // namespace

void read_log(Shard& shard, const replica::Partition& partition, Offset offset, size_t max_bytes,
              BatchesRead done) {
  auto plan = partition.log().plan_read({offset, max_bytes, storage::Isolation::kLogEnd, true},
                                        partition.high_watermark());
  if (!plan) return done(tl::unexpected(std::move(plan.error())));
  auto batches = read(*plan, storage::ReadMode::kCached);
  if (batches || batches.error().code != Errc::kWouldBlock) return done(std::move(batches));
  net::post(shard.node().disk_pool, [&shard, cold = std::move(*plan), done = std::move(done)]() mutable {
    shard.post(
        [done = std::move(done), batches = read(cold, storage::ReadMode::kBlocking)] { done(batches); });
  });
}

}  // namespace tributary::broker
