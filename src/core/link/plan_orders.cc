// The steps of failbacks and hand-overs that depend on the link's source (tributary/link/failback.h).
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "planner.h"
#include "tributary/link/failback_plan.h"

namespace tributary::link {
namespace {

constexpr std::chrono::milliseconds kWhileAwaiting{500}, kWhileClosed{100};

bool is_in_handover(const SourceTopic* there, HandoverStep step) {
  return there != nullptr && there->mirror && there->mirror->handover.step == step;
}

}  // namespace

// The topic with the lower generation has missed a promotion, so it yields. A restored topic may have none.
Planner::Direction Planner::direction_of(const PlannedTopic& planned,
                                         const control::TopicImage& topic) const {
  const SourceTopic& there = planned.there;
  const MirrorTopic* own = here_.mirrors.find(topic.name);
  const auto ours = generation_of(own, topic.id);
  const auto theirs = generation_of(there.mirror ? &*there.mirror : nullptr, there.id);
  if (ours && theirs && *ours < *theirs) return Direction::kYields;
  if (ours && theirs && *ours > *theirs) return own->replaces ? Direction::kLeads : Direction::kInDoubt;
  const bool is_copy_of_ours = std::ranges::count(planned.lineage, topic.id, &Ancestor::topic_id) > 0;
  const bool is_promoted_from_it = own != nullptr && own->link == link_.name && !is_copy_of_ours;
  return is_promoted_from_it || (ours && theirs) ? Direction::kInDoubt : Direction::kYields;
}

// A compacted partition is emptied if it is cut. Where the direction is in doubt, the source may be emptying
// its own at the same time, so nothing counts as being there.
void Planner::note_trims(const PlannedTopic& planned, const MirrorTopic& record, bool is_in_doubt) {
  const SourceTopic& there = planned.there;
  plan_.without_starts.insert(planned.topic);
  const size_t known = there.starts ? std::min(there.starts->size(), there.trimmed.size()) : 0;
  if (known < std::max(there.partitions.size(), record.ends.size()) ||
      std::ranges::count(there.trimmed, -1) > 0)
    return;
  Plan::Trims& trims = plan_.trims[planned.into];
  const bool is_compacted = has_policy(planned.into, "compact");
  for (size_t i = 0; i < known; ++i) {
    const OffsetShifts shifts = record.shifts_of(static_cast<int32_t>(i));
    trims.trimmed.push_back(shifts.behind(there.trimmed[i]));
    if (is_compacted) trims.lacking.push_back(is_in_doubt ? kAllOffsets : shifts.behind((*there.starts)[i]));
  }
  const FlowDefinition& flow = link_.flows[planned.flow];
  for (size_t i = 0; i < record.ends.size() && !flow.archive && flow.lost == Lost::kStop; ++i) {
    const Offset start =
        std::max(trims.trimmed[i], record.shifts_of(static_cast<int32_t>(i)).behind((*there.starts)[i]));
    if (start > record.ends[i])
      trims.obstacle = fmt::format(
          "the source has {} offsets {} to {} of partition {}, which this cluster never had; select {} "
          "in a flow of link {} with archive: true to read them from its archive, or with lost: gap to "
          "continue without them",
          trims.trimmed[i] == start ? "trimmed" : "deleted", record.ends[i], start - 1, i, planned.topic,
          link_.name);
  }
  for (std::vector<Offset>* offsets : {&trims.trimmed, &trims.lacking})
    while (!offsets->empty() && offsets->back() <= 0) offsets->pop_back();
}

void Planner::hurry(std::chrono::milliseconds pause) {
  plan_.hurry = std::min(plan_.hurry.value_or(pause), pause);
}

// The giver closes only for a receiver that is ready, and names it.
void Planner::receive_handover(const PlannedTopic& planned, MirrorTopic& record) {
  if (record.state != MirrorTopicState::kMirror || record.handover.step != HandoverStep::kReady) return;
  hurry(kWhileClosed);
  const auto& order = planned.there.order;
  if (!order || order->step != FailbackStep::kHandedOver || order->receiver != record.handover.id) return;
  record.state = MirrorTopicState::kPromoting;
  record.replaces = true;
}

FailbackOrder Planner::give_handover(const std::string& topic, FailbackOrder order) {
  const auto found = counterparts_.find(topic);
  const SourceTopic* there = found == counterparts_.end() ? nullptr : found->second;
  hurry(order.is_closed() ? kWhileClosed : kWhileAwaiting);
  if (is_in_handover(there, HandoverStep::kReady) && there->mirror->handover.id > order.receiver &&
      !has_left_its_source(there->mirror->state)) {
    order.step = FailbackStep::kClosing;
    order.receiver = there->mirror->handover.id;
  }
  if (is_in_handover(there, HandoverStep::kCancelled) && there->mirror->handover.id == order.receiver)
    return order.refused("the other cluster has cancelled the hand-over");
  // The source's brokers can be behind one another, so nothing else ends the wait.
  const auto offer = plan_.returns.find(topic);
  const bool is_promoted = offer != plan_.returns.end() && offer->second && offer->second->reason.empty();
  return is_promoted ? with_way_back(topic, std::move(order)) : order;
}

FailbackOrder Planner::with_way_back(const std::string& topic, FailbackOrder order) {
  const auto offer = plan_.returns.find(topic);
  if (offer == plan_.returns.end()) return order.refused("the link's source has no promoted copy of it");
  if (!offer->second) return order.refused(offer->second.error().message);
  if (!offer->second->reason.empty() && !order.is_named) return order.refused(offer->second->reason);
  hurry(kWhileClosed);
  const auto trims = plan_.trims.find(topic);
  if (trims == plan_.trims.end()) return order;
  if (!trims->second.obstacle.empty()) return order.refused(trims->second.obstacle);
  order.step = FailbackStep::kClosing;
  order.record = *offer->second;
  if (order.takes_back) order.record->handover = {order.id, HandoverStep::kCatchingUp};
  order.record->reason.clear();
  order.trimmed = trims->second.trimmed;
  order.lacking = trims->second.lacking;
  return order;
}

void Planner::follow_order(const std::string& topic, const FailbackOrder& stored) {
  FailbackOrder order = stored;
  // The giver of a hand-over has stopped writing by itself.
  if (counterparts_.contains(topic) && !(order.is_handover && order.is_closed()))
    order.replaced_by = successors_.contains(topic) ? successors_.at(topic) : "";
  if (!order.replaced_by.empty()) plan_.replaced.insert(topic);
  if (order.is_running() && !order.record)
    order = order.is_handover ? give_handover(topic, order) : with_way_back(topic, order);
  if (order == stored) return;
  const bool is_spent = !order.is_running() && order.replaced_by.empty() && order.refusal.empty();
  set_long_value(plan_.steps.emplace_back(), settings_, failback_key(topic),
                 is_spent ? std::nullopt : std::optional(to_json(order)));
}

void Planner::follow_orders() {
  if (is_own_source() || here_.failbacks == nullptr) return;
  for (const auto& [topic, order] : here_.failbacks->orders)
    if (order->link == link_.name) follow_order(topic, *order);
  std::vector<std::string_view> standby;
  for (const auto& [topic, there] : counterparts_) {
    if (there->mirror) standby.push_back(topic);
    if (here_.failbacks->order_of(topic) == nullptr)
      follow_order(topic, {{link_.name, here_.now_ms, here_.image.find_topic(topic)->id}});
  }
  std::string names = fmt::format("{}", fmt::join(standby, ","));
  if (names.size() > kLongestConfigValue) names = kAllStandbyTopics;
  const std::string key = standby_key(link_.name);
  if (names == setting(key)) return;
  names.empty() ? plan_.spent.push_back(key) : void(plan_.notes.emplace(key, std::move(names)));
}

}  // namespace tributary::link
