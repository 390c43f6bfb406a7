// What a compacted log may and must hold, kept in the simplest way: every batch ever written and not
// truncated, as it was written.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/crash_run.h"

namespace tributary::sim {

struct KeyedRecord {
  Offset offset = 0;
  std::optional<std::string> key;
  std::optional<std::string> value;
  TimestampMs timestamp = 0;
  bool operator==(const KeyedRecord&) const = default;
};

struct KeyedBatch : WrittenBatch {
  int codec = 0;
  std::vector<KeyedRecord> records;

  static KeyedBatch of(ByteView stamped);
  // Whether `found` is what a cleaning may have left of this one. Empty, or what is wrong with it.
  std::string differs_from(const KeyedBatch& found) const;
};

// The state a reader of committed records builds: the last value of each key.
class KeyedView {
 public:
  void apply(const KeyedBatch& batch);
  std::map<std::string, std::string> values() const;

 private:
  struct Last {
    Offset offset;
    std::optional<std::string> value;
  };
  void put(const KeyedRecord& record);

  std::map<std::string, Last> last_;
  std::map<int64_t, std::vector<KeyedRecord>> pending_;  // of transactions that are not decided
};

struct KeyedModel : WrittenLog<KeyedBatch> {
  Offset cleaned = 0;    // everything from here on is as it was written
  Offset committed = 0;  // the high watermark

  void truncate(Offset offset);
  const KeyedBatch* find(Offset base) const;
};

}  // namespace tributary::sim
