// Maps the keys in the dirty part of a log to the last offset of each. It is a hash table with open
// addressing and a fixed size, and stores hashes in place of keys. Memory is only touched where entries are
// stored. Single-threaded.
#pragma once
#include <cstdlib>
#include <memory>

#include "cleaner/key_hash.h"
#include "tributary/base/ids.h"
#include "tributary/base/result.h"

namespace tributary::storage {

class OffsetMap {
 public:
  // Makes a map of at most `memory` bytes, which is full at `load_factor`. It is smaller if no more than
  // `keys` keys can come. Returns kTooLarge if not even one key fits.
  static Result<OffsetMap> make(size_t memory, double load_factor, uint64_t keys, const HashSecret& secret);

  // Hashes a key for put() and get() and prefetches its slot. Call it for all keys of a batch before the
  // first of them is looked up.
  KeyHash prepare(ByteView key) const;
  // Returns false and does nothing if the map is full and the key is new.
  bool put(const KeyHash& key, Offset offset);
  Offset get(const KeyHash& key) const;  // -1: not there

  // The map does not know records above this offset.
  Offset latest() const { return latest_; }
  void set_latest(Offset offset) { latest_ = offset; }

  size_t size() const { return size_; }
  double utilization() const { return static_cast<double>(size_) / static_cast<double>(slots_); }

 private:
  struct Entry {
    KeyHash hash;
    Offset next;  // the offset plus one; 0: the slot is free
  };
  static_assert(sizeof(Entry) == 24);
  struct Free {
    void operator()(Entry* entries) const { std::free(entries); }
  };

  OffsetMap() = default;
  size_t home(const KeyHash& hash) const {
    return static_cast<size_t>((static_cast<__uint128_t>(hash.low) * slots_) >> 64);
  }
  size_t find(const KeyHash& hash) const;

  std::unique_ptr<Entry[], Free> entries_;
  size_t slots_ = 0;
  size_t most_ = 0;
  size_t size_ = 0;
  Offset latest_ = -1;
  HashSecret secret_{};
};

}  // namespace tributary::storage
