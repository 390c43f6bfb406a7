// Stores records in the archive. Its threads take one partition after another from a queue, ask the
// partition's shard what to do, read the records and send them. If the store does not answer, all of them
// wait and then try again, so no partition is forgotten.
#pragma once
#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "archive/archive_context.h"
#include "archive/shard_archive.h"
#include "tributary/base/metrics.h"
#include "tributary/net/io_throttle.h"

namespace tributary::broker {

class Archiver {
 public:
  Archiver(ArchiveContext& context, archive::ObjectStore& store) : context_(context), store_(store) {}

  void start(int threads);                 // to be called when the shards run
  void stop();                             // while they still run
  void submit(const ArchivePlace& place);  // any thread
  void set_rate(int64_t bytes_per_second) { throttle_.set_rate(static_cast<double>(bytes_per_second)); }

  // Returns why nothing can be stored at the moment. Empty: all is well.
  std::string fault() const;
  uint64_t stored_bytes() const { return stored_bytes_.value(); }
  uint64_t stored_objects() const { return stored_objects_.value(); }
  uint64_t failures() const { return failures_.value(); }

 private:
  void run(const std::stop_token& stop);
  std::optional<ArchivePlace> next(const std::stop_token& stop);
  Result<bool> carry_out(const ArchivePlace& place);
  Status list(const ArchivePlace& place, const ArchiveTask& task);
  Result<bool> store(const ArchivePlace& place, ArchiveTask& task);
  void note_success();
  std::chrono::milliseconds note_failure(const Error& error);  // returns how long to wait
  void rest(const std::stop_token& stop, std::chrono::milliseconds pause);

  ArchiveContext& context_;
  net::IoThrottle throttle_;
  archive::ObjectStore& store_;
  mutable std::mutex mutex_;
  std::condition_variable_any changed_;
  std::deque<ArchivePlace> queue_;  // guarded by the mutex, like the next two
  std::string fault_;
  int failed_in_a_row_ = 0;
  Counter stored_bytes_, stored_objects_, failures_;
  std::vector<std::jthread> threads_;
};

}  // namespace tributary::broker
