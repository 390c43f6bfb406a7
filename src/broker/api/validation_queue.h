// Validates the batches that would hold a shard for long, because they have to be decompressed or compressed,
// or wait for a schema. A pool works on them side by side, and each partition gets its batches back in their
// order. Runs on the partitions' shard.
#pragma once
#include <deque>
#include <functional>
#include <map>

#include "schemas/schema_demands.h"
#include "tributary/net/executors.h"
#include "tributary/storage/log.h"

namespace tributary::broker {

class ValidationQueue {
 public:
  using Key = std::pair<Uuid, int32_t>;  // a topic and a partition
  using Done = std::function<void(storage::Validation)>;
  using PostToShard = std::function<void(net::Work)>;

  // Batches that turn out large move on to `large_pool`, so that they hold up no ordinary ones.
  ValidationQueue(net::WorkerPool& pool, net::WorkerPool& large_pool, PostToShard post)
      : pool_(pool), large_pool_(large_pool), post_(std::move(post)) {}

  // True if the validation takes much longer than the way to the pool and back.
  static bool is_costly(ByteView batch, const storage::LogConfig& config);
  // While a partition has batches here, all its further ones must come here as well.
  bool has(const Key& key) const { return waiting_.contains(key); }

  // `done` runs on the shard, and keeps `batch` alive. `demand` may be null.
  void add(const Key& key, MutableBytes batch, const storage::LogConfig& config, const SchemaDemand* demand,
           TimestampMs now, Done done);
  // For a batch that is refused unread, behind others of its partition.
  void add_refused(const Key& key, storage::AppendError error, Done done);

 private:
  struct Entry {
    Done done;
    std::optional<storage::Validation> result;
  };

  struct Job;

  void run(Job job, wire::IfLarge if_large);
  void hand_back(const Key& key);

  net::WorkerPool &pool_, &large_pool_;
  const PostToShard post_;
  std::map<Key, std::deque<Entry>> waiting_;  // the memory budget of requests bounds it
};

}  // namespace tributary::broker
