// Caches encoded responses to Metadata requests for all topics. These are the most expensive requests, and
// the response is the same for all clients of a listener that may see everything. The cache belongs to the
// shard's image, and is cleared when a new one arrives.
#pragma once
#include <memory>
#include <vector>

#include "tributary/net/bound_listener.h"

namespace tributary::broker {

class MetadataCache {
 public:
  struct Key {
    int16_t version;
    const net::BoundListener* listener;
    bool topic_operations;
    bool cluster_operations;
    bool operator==(const Key&) const = default;
  };
  using Answer = std::shared_ptr<const std::vector<uint8_t>>;

  // Returns null if it is not in the cache.
  Answer find(const Key& question) const {
    for (const auto& [known, answer] : answers_) {
      if (known == question) return answer;
    }
    return nullptr;
  }

  // Replaces the oldest response if the cache is full. Does not keep a response that is too large.
  void keep(const Key& question, Answer answer) {
    if (answer->size() > kLargest) return;
    if (answers_.size() == kMost) answers_.erase(answers_.begin());
    answers_.emplace_back(question, std::move(answer));
  }

  void clear() { answers_.clear(); }

 private:
  static constexpr size_t kMost = 4;
  static constexpr size_t kLargest = 4 << 20;

  std::vector<std::pair<Key, Answer>> answers_;
};

}  // namespace tributary::broker
