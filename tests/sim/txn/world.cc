#include "world.h"

namespace tributary::sim {
namespace {

constexpr int64_t kRequestTimeoutMs = 400;
constexpr std::array kNames = std::to_array<std::string_view>({
    "commits by version 0",
    "commits by version 1",
    "commits by version 2",
    "aborts",
    "commits that their producer never heard of",
    "commits that zombies asked for",
    "timeouts",
    "expired ids",
    "producer ids that ran out of epochs",
    "late requests",
    "answers of deposed coordinators",
    "failed appends that the log has",
    "prepared transactions that another coordinator took over",
    "markers sent again",
    "late markers refused",
    "markers of deposed coordinators refused",
    "markers for deleted topics",
    "repeated batches",
    "ids refused for lack of room",
    "unstable offsets",
    "transactions exposed to a limit of the protocol",
    "of these, broken",
});
static_assert(kNames.size() == static_cast<size_t>(TxnSeen::kCount));

struct WorldTimer final : coordinator::Timer {
  std::shared_ptr<SimWorld::Event> action;
};

}  // namespace

std::span<const std::string_view> branch_names(TxnSeen) { return kNames; }

int64_t TxnWorld::between(int64_t least, int64_t most) {
  return least + static_cast<int64_t>(random.below(static_cast<uint64_t>(most - least + 1)));
}

std::unique_ptr<coordinator::Timer> TxnWorld::timer(std::chrono::milliseconds wait, Event action) {
  auto made = std::make_unique<WorldTimer>();
  made->action = std::make_shared<Event>(std::move(action));
  after(wait.count(), [weak = std::weak_ptr(made->action)] {
    if (const auto armed = weak.lock()) (*armed)();
  });
  return made;
}

void TxnWorld::call(const Serve& serve, Respond done) {
  const auto waiting = std::make_shared<Respond>(std::move(done));
  const auto end = [waiting](const Answer& answer) {
    if (const Respond first = std::exchange(*waiting, nullptr)) first(answer);
  };
  const auto arrive = [this, serve, waiting, end](bool is_copy) {
    const bool is_late = is_copy || *waiting == nullptr;
    if (is_late && !has_late_requests_) return;
    counts.hit(TxnSeen::kLateRequests, is_late);
    serve(is_late, [this, end, is_late](const Answer& answer) {
      if (!is_late) after(delay(), [end, answer] { end(answer); });
    });
  };
  after(delay(), [arrive] { arrive(false); });
  if (unlucky(30)) after(between(1, 300), [arrive] { arrive(true); });
  after(unlucky(12) ? between(0, 8) : kRequestTimeoutMs, [end] { end({ErrorCode::kNetworkException}); });
}

}  // namespace tributary::sim
