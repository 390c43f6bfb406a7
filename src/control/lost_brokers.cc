#include "lost_brokers.h"

#include <fmt/format.h>

#include "broker_changes.h"
#include "broker_sessions.h"
#include "placement.h"
#include "reassign_partitions.h"

namespace tributary::control {
namespace {

constexpr int64_t kPauseMs = 1000;

LostBrokers::Step take_over(const OperationContext& context, const BrokerImage& lost) {
  for (const PlacementBroker& broker : placement_brokers(context)) {
    if (broker.fenced || broker.rack != lost.rack || broker.load.replicas > 0) continue;
    RecordList moves = move_replicas(context, lost.id, broker.id);
    if (moves.empty()) continue;  // they are being moved already, or this broker cannot read the archive
    RecordList records = mark_replaced(lost);
    records.append(std::move(moves));
    return {fmt::format("broker {} takes over the replicas of broker {}, which is lost", raw(broker.id),
                        raw(lost.id)),
            std::move(records)};
  }
  return {};
}

LostBrokers::Step replace(const OperationContext& context, const BrokerImage& lost) {
  if (context.image.load(lost.id).replicas > 0) return take_over(context, lost);
  return {fmt::format("broker {}, which is lost, leaves the cluster: others have its replicas", raw(lost.id)),
          unregister_broker(context, lost)};
}

}  // namespace

LostBrokers::Step LostBrokers::next(const OperationContext& context, const BrokerSessions& sessions,
                                    int64_t now_ms) {
  if (delay_ms_ <= 0 || now_ms < next_ms_) return {};
  next_ms_ = now_ms + kPauseMs;
  find_gone(context.image, sessions, now_ms);
  for (const auto& [id, since_ms] : gone_since_ms_) {
    if (now_ms - since_ms < delay_ms_) continue;
    Step step = replace(context, *context.image.find_broker(id));
    if (!step.records.empty()) return step;
  }
  return {};
}

// A broker that was stopped without replicas is not lost: nobody needs to replace it.
void LostBrokers::find_gone(const Image& image, const BrokerSessions& sessions, int64_t now_ms) {
  std::erase_if(gone_since_ms_, [&](const auto& entry) { return !image.find_broker(entry.first); });
  for (const auto& [id, broker] : image.brokers()) {
    // A broker that recovers its logs is fenced, but it sends heartbeats, so it is not lost.
    const bool is_gone = broker->fenced && !sessions.is_alive(*broker, now_ms);
    if (is_gone && (broker->replaced || image.load(id).replicas > 0)) {
      gone_since_ms_.try_emplace(id, now_ms);
    } else {
      gone_since_ms_.erase(id);
    }
  }
}

}  // namespace tributary::control
