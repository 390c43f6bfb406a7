#include "archive/archived_producers.h"

#include "archive/archive_cache.h"
#include "archive/archive_service.h"
#include "archive/shard_archive.h"
#include "shard/within.h"

namespace tributary::broker {

namespace {
constexpr std::chrono::seconds kProducersTimeout{30};
}  // namespace

void find_archived_producers(Shard& shard, const replica::Partition& partition, Offset start,
                             const ShardReplicas::FoundProducers& done) {
  ArchiveCache* cache = shard.archive().service().cache.get();
  if (cache == nullptr || !partition.log().config().remote_storage || start == 0) return done({});
  const archive::PartitionAddress address{shard.node().cluster_id, partition.name().topic,
                                          partition.topic_id(), partition.name().partition};
  const auto is_over = std::make_shared<std::atomic<bool>>(false);
  const std::function take = [address, done, is_over](const Result<std::vector<uint8_t>>& found) {
    *is_over = true;
    if (!found)
      spdlog::warn(
          "{}-{}: this new replica starts without the producer state that exists only in the archive: {}",
          address.topic, address.partition, found.error().message);
    done(found.value_or(std::vector<uint8_t>{}));
  };
  const auto once =
      within(shard, kProducersTimeout, take, fail(Errc::kIo, "the request to the object store timed out"));
  cache->run([&shard, cache, address, start, is_over, once] {
    if (*is_over) return;
    shard.post([once, found = archive::read_producers(cache->store(), address, start)] { once(found); });
  });
}

}  // namespace tributary::broker
