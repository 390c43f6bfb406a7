// A file to which the floor appends, with one system call for all that a turn has brought.
#pragma once
#include <sys/uio.h>

#include <string>

#include "../loadgen/encode.h"
#include "tributary/base/descriptor.h"

namespace tributary::bench {

void write_all(int descriptor, std::span<iovec> pieces);  // blocks; gives up if the other end has gone

class Partition {
 public:
  explicit Partition(const std::string& path);

  // The bytes must stay where they are until write().
  void append(MutableBytes bytes);
  int64_t append_batch(MutableBytes batch);  // gives it its offset, and returns that
  bool has_unwritten() const { return !unwritten_.empty(); }
  void write();

  int64_t end() const { return end_; }
  // From now on the newest bytes also stay in memory.
  void follow() { followed_ = true; }

  struct Range {
    int file = -1;
    size_t position = 0;
    size_t size = 0;
    const uint8_t* memory = nullptr;  // if they are there, too
  };
  Range read(int64_t offset, size_t most) const;

 private:
  struct Start {
    int64_t offset;
    size_t position;
  };

  Descriptor file_;
  size_t size_ = 0;
  int64_t end_ = 0;
  std::vector<Start> batches_;
  std::vector<iovec> unwritten_;
  bool followed_ = false;
  Buffer newest_;
};

}  // namespace tributary::bench
