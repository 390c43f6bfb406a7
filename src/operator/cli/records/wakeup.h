// Waits for a descriptor, for librdkafka and for signals at once, without polling. Only one thread may use
// it.
#pragma once
#include <chrono>
#include <memory>

#include "tributary/base/result.h"

namespace tributary::cli {

class Wakeup {
 public:
  static Result<std::unique_ptr<Wakeup>> create();
  Wakeup(const Wakeup&) = delete;
  Wakeup& operator=(const Wakeup&) = delete;
  ~Wakeup();

  // librdkafka writes a byte to this descriptor to end a wait (rd_kafka_queue_io_event_enable).
  int write_end() const { return pipe_[1]; }

  // Waits until a byte was written, another signal came, the time is over, the descriptor can be read, or the
  // reader of the descriptor has gone. Returns true in the last two cases.
  enum class Watch { kReadable, kReaderGone };
  bool wait(int descriptor, Watch watch, std::chrono::milliseconds at_most);
  // Does the same without a descriptor.
  void wait(std::chrono::milliseconds at_most) { wait(-1, Watch::kReadable, at_most); }

 private:
  Wakeup() = default;

  int pipe_[2] = {-1, -1};
  int signals_seen_ = 0;
};

}  // namespace tributary::cli
