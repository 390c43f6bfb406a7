#include "plans/lost_brokers.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "image/config_view.h"
#include "plans/broker_changes.h"
#include "plans/broker_sessions.h"
#include "plans/placement.h"
#include "plans/reassign_partitions.h"
#include "tributary/base/assert.h"
#include "tributary/control/successors.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {
namespace {

constexpr int64_t kPauseMs = 1000;

// The setting of a broker that was empty while another one in its rack was gone. It takes over even if it has
// got replicas of new topics since. As a setting, this outlasts restarts and changes of the controller.
constexpr std::string_view kSpare = "tributary.spare";

bool is_spare(const Image& image, NodeId broker) {
  return find_value(image.find_config(ResourceType::kBroker, std::to_string(raw(broker))), kSpare) != nullptr;
}

void set_spare(NodeId broker, bool spare, RecordList& records) {
  const std::string name = std::to_string(raw(broker));
  wire::metadata::ConfigRecord record;
  record.resource_type = static_cast<int8_t>(ResourceType::kBroker);
  record.resource_name = name;
  record.name = kSpare;
  record.value = spare ? std::optional<std::string_view>("true") : std::nullopt;
  records.add(record);
}

LostBrokers::Step update_spares(const Image& image) {
  std::map<std::optional<std::string>, std::set<NodeId>> gone;  // by rack
  for (const auto& [id, broker] : image.brokers()) {
    if (broker->fenced && !broker->replaced && image.load(id).replicas > 0) gone[broker->rack].insert(id);
  }
  for (const auto& [id, broker] : image.brokers()) {
    const auto rack = gone.find(broker->rack);
    const bool is_needed = rack != gone.end() && rack->second.size() > rack->second.count(id);
    if (is_needed == is_spare(image, id) || (is_needed && image.load(id).replicas > 0)) continue;
    LostBrokers::Step step;
    set_spare(id, is_needed, step.records);
    step.note = is_needed
                    ? fmt::format("broker {} is empty, and stands by to replace broker {} if that stays away",
                                  raw(id), raw(*rack->second.begin()))
                    : fmt::format("broker {} no longer stands by to replace another one", raw(id));
    return step;
  }
  return {};
}

LostBrokers::Step take_over(const OperationContext& context, const BrokerImage& lost) {
  std::vector<PlacementBroker> brokers = placement_brokers(context);
  const auto first =
      std::ranges::find(brokers, broker_in_place_of(context.image, lost), &PlacementBroker::id);
  if (first != brokers.end()) std::iter_swap(brokers.begin(), first);
  for (const PlacementBroker& broker : brokers) {
    if (broker.fenced || broker.rack != lost.rack) continue;
    if (broker.load.replicas > 0 && !is_spare(context.image, broker.id)) continue;
    RecordList moves = move_replicas(context, lost.id, broker.id);
    if (moves.empty()) continue;  // they are being moved already, or this broker cannot read the archive
    RecordList records = mark_replaced(lost);
    records.append(std::move(moves));
    if (is_spare(context.image, broker.id)) set_spare(broker.id, false, records);
    return {fmt::format("broker {} takes over the replicas of broker {}, which is lost", raw(broker.id),
                        raw(lost.id)),
            std::move(records)};
  }
  return {};
}

LostBrokers::Step replace(const OperationContext& context, const BrokerImage& lost) {
  TRIBUTARY_ASSERT(lost.fenced, "broker {} is not lost", raw(lost.id));
  if (context.image.load(lost.id).replicas > 0) return take_over(context, lost);
  return {fmt::format("broker {}, which is lost, leaves the cluster: others have its replicas", raw(lost.id)),
          unregister_broker(context, lost)};
}

}  // namespace

bool has_lost_its_disk(const Image& image, const BrokerImage& broker) {
  const NodeId other = broker.fenced ? broker_in_place_of(image, broker) : kNoNode;
  return other != kNoNode && (image.load(other).replicas == 0 || is_spare(image, other));
}

LostBrokers::Step LostBrokers::next(const OperationContext& context, const BrokerSessions& sessions,
                                    int64_t now_ms) {
  if (delay_ms_ <= 0) return {};
  // This cannot wait, because the next request may create a topic.
  if (context.image.offset() != spares_offset_) {
    Step step = update_spares(context.image);
    if (!step.records.empty()) return step;
    spares_offset_ = context.image.offset();
  }
  if (now_ms < next_ms_) return {};
  next_ms_ = now_ms + kPauseMs;
  find_gone(context.image, sessions, now_ms);
  for (const auto& [id, since_ms] : gone_since_ms_) {
    if (now_ms - since_ms < delay_ms_) continue;
    Step step = replace(context, *context.image.find_broker(id));
    if (!step.records.empty()) return step;
  }
  return {};
}

// A broker that was stopped without replicas is not lost, unless another one has taken its place.
void LostBrokers::find_gone(const Image& image, const BrokerSessions& sessions, int64_t now_ms) {
  std::erase_if(gone_since_ms_, [&](const auto& entry) { return !image.find_broker(entry.first); });
  for (const auto& [id, broker] : image.brokers()) {
    // A broker that recovers its logs is fenced, but it sends heartbeats, so it is not lost.
    const bool is_gone = broker->fenced && !sessions.is_alive(*broker, now_ms);
    if (is_gone &&
        (broker->replaced || image.load(id).replicas > 0 || broker_in_place_of(image, *broker) != kNoNode)) {
      gone_since_ms_.try_emplace(id, now_ms);
    } else {
      gone_since_ms_.erase(id);
    }
  }
}

}  // namespace tributary::control
