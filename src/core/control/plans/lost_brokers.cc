#include "plans/lost_brokers.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "image/config_view.h"
#include "plans/broker_changes.h"
#include "plans/broker_sessions.h"
#include "plans/own_moves.h"
#include "plans/placement.h"
#include "tributary/base/assert.h"
#include "tributary/control/current_settings.h"
#include "tributary/control/successors.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {
namespace {

constexpr int64_t kPauseMs = 1000, kStuckPauseMs = 30'000;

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
    step.note =
        is_needed
            ? fmt::format(
                  "broker {} is empty, and is on standby to replace broker {} if that broker does not return",
                  raw(id), raw(*rack->second.begin()))
            : fmt::format("broker {} is no longer on standby to replace another broker", raw(id));
    return step;
  }
  return {};
}

LostBrokers::Step take_over(const OperationContext& context, const BrokerImage& lost) {
  std::vector<placement::Broker> brokers = placement_brokers(context);
  const auto first =
      std::ranges::find(brokers, raw(broker_in_place_of(context.image, lost)), &placement::Broker::id);
  if (first != brokers.end()) std::iter_swap(brokers.begin(), first);
  for (const placement::Broker& broker : brokers) {
    const NodeId id{broker.id};
    if (!broker.is_running || broker.rack != lost.rack.value_or("")) continue;
    if (broker.load.replicas > 0 && !is_spare(context.image, id)) continue;
    RecordList moves = move_replicas(context, lost.id, id);
    if (moves.empty()) continue;  // they are being moved already, or this broker cannot read the archive
    RecordList records = mark_replaced(lost);
    records.append(std::move(moves));
    if (is_spare(context.image, id)) set_spare(id, false, records);
    return {fmt::format("broker {} takes over the replicas of lost broker {}", broker.id, raw(lost.id)),
            std::move(records)};
  }
  return {};
}

// If many brokers are missing, they have most likely been cut off, and the others could not bear their load.
// A drained broker is being worked on.
MoveStep heal(const OperationContext& context, const BrokerImage& lost) {
  const Image& image = context.image;
  if (is_drained(image, lost.id)) return {.records = {}, .obstacle = "it is drained"};
  const auto missing = std::ranges::count_if(image.brokers(), [&](const auto& entry) {
    return entry.second->fenced && image.load(entry.first).replicas > 0;
  });
  if (3 * missing > std::ssize(image.brokers()))
    return {.records = {}, .obstacle = "more than a third of the brokers are missing"};
  return heal_replicas(context, lost);
}

}  // namespace

LostBrokers::Step LostBrokers::replace(const OperationContext& context, const BrokerImage& lost, Gone& gone,
                                       int64_t now_ms) {
  TRIBUTARY_ASSERT(lost.fenced, "broker {} is not lost", raw(lost.id));
  if (context.image.load(lost.id).replicas == 0)
    return {fmt::format("unregistering lost broker {}: it no longer has any replicas", raw(lost.id)),
            unregister_broker(context, lost)};
  Step step = take_over(context, lost);
  if (!step.records.empty() || now_ms < gone.heal_ms ||
      broker_text(context.image, context.values, context.node, kBalanceMode) != kHealingMode)
    return step;
  MoveStep moves = heal(context, lost);
  if (!moves.goes_on) {
    gone.heal_ms = now_ms + kStuckPauseMs;
    if (std::exchange(gone.obstacle, moves.obstacle) != moves.obstacle && !moves.obstacle.empty())
      step.note =
          fmt::format("the replicas of lost broker {} stay where they are: {}", raw(lost.id), moves.obstacle);
  }
  if (!moves.records.empty() && !lost.replaced) {
    step.note = fmt::format("the other brokers in the same rack take over the replicas of lost broker {}",
                            raw(lost.id));
    step.records = mark_replaced(lost);
  }
  step.records.append(std::move(moves.records));
  return step;
}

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
  for (auto& [id, gone] : gone_) {
    if (now_ms - gone.since_ms < delay_ms_) continue;
    Step step = replace(context, *context.image.find_broker(id), gone, now_ms);
    if (!step.records.empty() || !step.note.empty()) return step;
  }
  return {};
}

// A broker that was stopped without replicas is not lost, unless another one has taken its place.
void LostBrokers::find_gone(const Image& image, const BrokerSessions& sessions, int64_t now_ms) {
  std::erase_if(gone_, [&](const auto& entry) { return !image.find_broker(entry.first); });
  for (const auto& [id, broker] : image.brokers()) {
    // A broker that recovers its logs is fenced, but it sends heartbeats, so it is not lost.
    const bool is_gone = broker->fenced && !sessions.is_alive(*broker, now_ms);
    if (is_gone &&
        (broker->replaced || image.load(id).replicas > 0 || broker_in_place_of(image, *broker) != kNoNode)) {
      gone_.try_emplace(id, Gone{now_ms});
    } else {
      gone_.erase(id);
    }
  }
}

}  // namespace tributary::control
