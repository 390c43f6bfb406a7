#include "tributary/link/read_route.h"

namespace tributary::link {
namespace {
constexpr int64_t kAskAgainMs = 300'000;  // like Kafka's consumers (metadata.max.age.ms)
}  // namespace

void ReadRouter::on_answer(NodeId preferred, int64_t now_ms) {
  if (route_.tells_rack && preferred != kNoNode) {
    take({preferred, false}, now_ms);
  } else if (!route_.tells_rack && has_rack_ && now_ms - since_ms_ >= kAskAgainMs) {
    take({leader_, true}, now_ms);
  }
}

void ReadRouter::back_to_leader(int64_t now_ms) {
  if (route_.broker != leader_) take({leader_, false}, now_ms);
}

void ReadRouter::take(const ReadRoute& route, int64_t now_ms) {
  route_ = route;
  since_ms_ = now_ms;
}

}  // namespace tributary::link
