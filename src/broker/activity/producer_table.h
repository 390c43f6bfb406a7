// Who has sent batches to which topics through the connections of one shard, and how fast. Connections with
// the same client id, user and address count as one producer. It does no IO.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "tributary/base/uuid.h"

namespace tributary::broker {

// No two shards write to the same cache line.
class alignas(64) ProducerTable {
 public:
  static constexpr size_t kMostEntries = 1024, kLongestText = 256;
  // A rate covers one or two windows. An idle entry gives way to a new one after two.
  static constexpr int64_t kWindowMs = 10'000, kKeptMs = 900'000;

  template <typename Text>
  struct Key {
    Uuid topic;
    Text client_id, principal, host;
  };
  struct Row {
    Key<std::string> key;
    double records_per_second, bytes_per_second;
    int64_t idle_ms;
  };

  // Times are those of the monotonic clock.
  void add(Key<std::string_view> key, uint32_t records, size_t bytes, int64_t now_ms);
  std::vector<Row> of(const Uuid& topic, int64_t now_ms) const;
  // Returns whether a producer has found the table full lately.
  bool is_partial(int64_t now_ms) const { return missed_ms_ && now_ms - *missed_ms_ < 2 * kWindowMs; }

 private:
  struct Counts {
    uint64_t records = 0, bytes = 0;
  };
  struct Entry {
    int64_t first_ms, last_ms;
    int64_t window_ms;  // the beginning of the present window
    Counts present = {}, previous = {};

    void advance(int64_t now_ms);
  };
  struct Hash {
    using is_transparent = void;
    template <typename Text>
    size_t operator()(const Key<Text>& key) const {
      const std::hash<std::string_view> of_text;
      return ((UuidHash{}(key.topic) * 31 + of_text(key.client_id)) * 31 + of_text(key.principal)) * 31 +
             of_text(key.host);
    }
  };
  struct Equal {
    using is_transparent = void;
    bool operator()(const auto& a, const auto& b) const {
      return a.topic == b.topic && a.host == b.host && a.client_id == b.client_id &&
             a.principal == b.principal;
    }
  };
  using Entries = std::unordered_map<Key<std::string>, Entry, Hash, Equal>;

  Entries::value_type* find_or_add(const Key<std::string_view>& key, int64_t now_ms);

  Entries entries_;
  Entries::value_type* last_ = nullptr;  // a request has a batch for each partition
  int64_t next_sweep_ms_ = 0;
  std::optional<int64_t> missed_ms_;
};

}  // namespace tributary::broker
