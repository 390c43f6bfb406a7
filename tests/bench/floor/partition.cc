#include "partition.h"

#include <fcntl.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstring>

namespace tributary::bench {

void write_all(int descriptor, std::span<iovec> pieces) {
  while (!pieces.empty()) {
    const ssize_t written = writev(descriptor, pieces.data(), int(std::min<size_t>(pieces.size(), IOV_MAX)));
    if (written < 0 && (errno == EPIPE || errno == ECONNRESET)) return;
    if (written < 0) die(std::string("cannot write: ") + std::strerror(errno));
    size_t left = size_t(written);
    for (; !pieces.empty() && left >= pieces.front().iov_len; pieces = pieces.subspan(1))
      left -= pieces.front().iov_len;
    if (left > 0)
      pieces.front() = {static_cast<uint8_t*>(pieces.front().iov_base) + left, pieces.front().iov_len - left};
  }
}

Partition::Partition(const std::string& path)
    : file_(open(path.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600)) {
  if (!file_) die("cannot create " + path + ": " + std::strerror(errno));
}

void Partition::append(MutableBytes bytes) {
  constexpr size_t kKept = 32 << 10;
  unwritten_.push_back({bytes.data(), bytes.size()});
  size_ += bytes.size();
  if (!followed_) return;
  if (newest_.size() > kKept) newest_.clear();
  newest_.insert(newest_.end(), bytes.begin(), bytes.end());
}

int64_t Partition::append_batch(MutableBytes batch) {
  constexpr size_t kRecordCount = 57;
  store_be<int64_t>(batch.data(), end_);
  batches_.push_back({end_, size_});
  end_ += load_be<int32_t>(batch.data() + kRecordCount);
  append(batch);
  return batches_.back().offset;
}

void Partition::write() {
  write_all(file_.get(), unwritten_);
  unwritten_.clear();
}

Partition::Range Partition::read(int64_t offset, size_t most) const {
  if (offset >= end_) return {};
  const size_t position = offset == batches_.back().offset
                              ? batches_.back().position
                              : std::ranges::lower_bound(batches_, offset, {}, &Start::offset)->position;
  const size_t behind = size_ - position;
  return {file_.get(), position, std::min(behind, most),
          behind <= newest_.size() ? newest_.data() + newest_.size() - behind : nullptr};
}

}  // namespace tributary::bench
