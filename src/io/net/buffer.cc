#include "tributary/net/buffer.h"

namespace tributary::net {

BufferPtr ChunkPool::take() {
  std::unique_ptr<Buffer> chunk;
  {
    const Lock lock(state_->mutex);
    if (!state_->free.empty()) {
      chunk = std::move(state_->free.back());
      state_->free.pop_back();
    }
  }
  if (!chunk) chunk = std::make_unique<Buffer>(kChunkSize);
  return {chunk.release(), [state = state_](Buffer* returned) {
            std::unique_ptr<Buffer> owned(returned);
            const Lock lock(state->mutex);
            if (state->free.size() < kKept) state->free.push_back(std::move(owned));
          }};
}

MutableBytes InputSpace::unused() {
  if (!chunk_ || used_ > ChunkPool::kChunkSize / 2) {
    chunk_ = pool_.take();
    used_ = 0;
  }
  return chunk_->bytes().subspan(used_);
}

bool MemoryBudget::try_take(size_t bytes) {
  size_t taken = used_.load();
  do {
    if (taken != 0 && taken + bytes > limit_) return false;
  } while (!used_.compare_exchange_weak(taken, taken + bytes));
  return true;
}

bool MemoryBudget::try_take_more(size_t bytes, const void* who) {
  if (try_take(bytes)) return true;
  const void* nobody = nullptr;
  if (!overdrawn_by_.compare_exchange_strong(nobody, who) && nobody != who) return false;
  take_anyway(bytes);
  return true;
}

void MemoryBudget::end_overdraft(const void* who) {
  const void* expected = who;
  if (overdrawn_by_.compare_exchange_strong(expected, nullptr)) wake();
}

}  // namespace tributary::net
