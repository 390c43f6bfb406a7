#include "erasures/errands.h"

namespace tributary::broker {

Result<reports::ErasureReply> Errands::begin(int64_t token, Work work) {
  constexpr size_t kMostErrands = 32;
  reports::ErasureReply running{.is_ready = false};
  Lock lock(mutex_);
  forget_abandoned();
  if (errands_.contains(token)) return running;
  if (std::max(unfinished_, errands_.size()) >= kMostErrands)
    return fail(Errc::kBusy,
                fmt::format("{} searches are waiting on this broker; try again later", kMostErrands));
  errands_[token].polled_ns = service_.node.clock.monotonic_ns();
  ++unfinished_;
  lock.unlock();
  queue_.add([this, token, work = std::move(work)] {
    const GoesOn goes_on = [this, token] { return is_awaited(token); };
    auto reply = goes_on() ? work(goes_on) : fail(Errc::kCancelled, "nobody waits for it");
    const Lock own(mutex_);
    --unfinished_;
    if (const auto errand = errands_.find(token); errand != errands_.end())
      errand->second.reply = std::move(reply);
  });
  return running;
}

std::optional<Result<reports::ErasureReply>> Errands::poll(int64_t token) {
  const Lock lock(mutex_);
  const auto errand = errands_.find(token);
  if (errand == errands_.end()) return std::nullopt;
  errand->second.polled_ns = service_.node.clock.monotonic_ns();
  if (!errand->second.reply) return reports::ErasureReply{.is_ready = false};
  return std::move(errands_.extract(errand).mapped().reply);
}

bool Errands::is_awaited(int64_t token) {
  const Lock lock(mutex_);
  forget_abandoned();
  return errands_.contains(token) && !service_.is_stopping();
}

void Errands::forget_abandoned() {
  const int64_t oldest_ns = service_.node.clock.monotonic_ns() - 60'000'000'000;
  std::erase_if(errands_, [oldest_ns](const auto& one) { return one.second.polled_ns < oldest_ns; });
}

}  // namespace tributary::broker
