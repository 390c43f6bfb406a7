#include "tributary/link/stall.h"

namespace tributary::link {
namespace {
constexpr int64_t kSaidAfterMs = 3'000;
constexpr int64_t kAtOnceMs = 100;
}  // namespace

void Stall::note_fault(std::string why, int64_t now_ms) {
  const bool is_new = why_.empty() || (answered_ && now_ms - answered_ms_ > kAtOnceMs);
  if (is_new) since_ms_ = now_ms;
  why_ = std::move(why);
  answered_ = false;
}

void Stall::note_answer(int64_t now_ms) {
  answered_ = true;
  answered_ms_ = now_ms;
}

std::string Stall::reason(int64_t now_ms) const {
  return !answered_ && now_ms - since_ms_ >= kSaidAfterMs ? why_ : std::string();
}

}  // namespace tributary::link
