// What every coordinator needs from its surroundings. The broker implements it with the partition's log and
// the shard's timers; tests implement it in memory. All calls come from the coordinator's shard. Callbacks
// run there too, but never within the call that they were passed to.
#pragma once
#include <chrono>
#include <functional>
#include <memory>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/coordinator/record.h"
#include "tributary/wire/error_code.h"

namespace tributary::coordinator {

// Destroying a timer cancels it. Its action runs once and may destroy it.
class Timer {
 public:
  virtual ~Timer() = default;
};

class Environment {
 public:
  virtual ~Environment() = default;

  // The time for records. It may jump.
  virtual TimestampMs wall_ms() const = 0;
  // The time for deadlines. It runs evenly from an arbitrary zero.
  virtual int64_t monotonic_ms() const = 0;

  // Appends one batch. Batches are written in the order of the calls, and `done` is called once for each, in
  // the same order: with kNone when the batch is visible (below the high watermark), or with an error. After
  // NOT_ENOUGH_REPLICAS_AFTER_APPEND, a failed sync or a change of leader, the log may have it nevertheless.
  using AppendDone = std::function<void(wire::ErrorCode)>;
  virtual void append(std::vector<Record> records, AppendDone done) = 0;

  virtual std::unique_ptr<Timer> after(std::chrono::milliseconds delay, std::function<void()> action) = 0;
};

}  // namespace tributary::coordinator
