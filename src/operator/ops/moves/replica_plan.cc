#include "moves/replica_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "tributary/config/units.h"

namespace tributary::ops {
namespace {

using placement::Planner;

bool has_broker(const std::vector<int32_t>& brokers, int32_t id) {
  return std::ranges::count(brokers, id) > 0;
}

int64_t size_in(const ClusterView& view, const std::string& topic, int32_t partition) {
  const auto size = view.sizes.find({topic, partition});
  return size == view.sizes.end() ? 0 : size->second;
}

// Returns the replicas that are being added. The planner redirects the first one.
std::vector<int32_t> slowest_first(const PartitionInfo& partition) {
  std::vector<int32_t> adding = partition.adding;
  std::ranges::sort(adding, {}, [&](int32_t id) { return std::pair(has_broker(partition.isr, id), id); });
  return adding;
}

// All partitions of a view, in the order of their names, with a planner for them.
class ViewPlan {
 public:
  struct Entry {
    const TopicInfo* topic;
    const PartitionInfo* partition;
  };

  explicit ViewPlan(const ClusterView& view)
      : entries(entries_of(view.targets)), planner(view.brokers, partitions_of(view)) {}

  ReplicaMove move(size_t index) const {
    return move_of(*entries[index].topic, *entries[index].partition, planner.replicas_of(index));
  }

  const std::vector<Entry> entries;
  Planner planner;

 private:
  static std::vector<Entry> entries_of(const Metadata& targets) {
    std::vector<Entry> all;
    for (const TopicInfo& topic : targets.topics)
      for (const PartitionInfo& partition : topic.partitions) all.push_back({&topic, &partition});
    std::ranges::sort(all, {},
                      [](const Entry& one) { return std::tie(one.topic->name, one.partition->index); });
    return all;
  }

  std::vector<placement::Partition> partitions_of(const ClusterView& view) const {
    std::vector<placement::Partition> partitions;
    uint32_t number = 0;
    for (size_t i = 0; i < entries.size(); ++i) {
      const auto [topic, partition] = entries[i];
      if (i > 0 && topic != entries[i - 1].topic) ++number;
      partitions.push_back({number, partition->replicas, size_in(view, topic->name, partition->index),
                            slowest_first(*partition), partition->removing});
    }
    return partitions;
  }
};

tl::unexpected<Error> lacks_brokers(const ViewPlan::Entry& entry, int32_t broker, const Error& cause) {
  const std::string_view advice = cause.code == Errc::kTooLarge
                                      ? "Add a broker or a disk, or lower the retention"
                                      : "Brokers that are drained or not running get no replicas: start or "
                                        "undrain one; see: tributary broker list";
  return fail(Errc::kUnsupported,
              fmt::format("{}-{} cannot be moved off broker {}: {}. {}", entry.topic->name,
                          entry.partition->index, broker, cause.message, advice));
}

}  // namespace

void ClusterView::set_drained(int32_t broker, bool is_drained) {
  const auto found = std::ranges::find(brokers, broker, &placement::Broker::id);
  if (found != brokers.end()) found->is_drained = is_drained;
}

ReplicaMove move_of(const TopicInfo& topic, const PartitionInfo& partition, std::vector<int32_t> to) {
  return {topic.name, partition.index, partition.replicas, std::move(to), partition.is_moving()};
}

Result<BalancePlan> plan_balance(const ClusterView& view, const Metadata& chosen, size_t factor,
                                 Planner::Goal goal) {
  std::set<std::pair<std::string_view, int32_t>> names;
  for (const TopicInfo& topic : chosen.topics)
    for (const PartitionInfo& partition : topic.partitions) names.emplace(topic.name, partition.index);
  ViewPlan plan(view);
  std::vector<size_t> indexes;
  for (size_t i = 0; i < plan.entries.size(); ++i) {
    if (!names.contains({plan.entries[i].topic->name, plan.entries[i].partition->index})) continue;
    indexes.push_back(i);
    if (const Status resized = factor > 0 ? plan.planner.resize(i, factor) : Status{}; !resized)
      return fail(Errc::kInvalidArgument,
                  fmt::format("{}-{}: {}", plan.entries[i].topic->name, plan.entries[i].partition->index,
                              resized.error().message));
  }
  plan.planner.balance(indexes, view.why_no_sizes.empty() ? goal : Planner::Goal::kCounts);
  std::vector<ReplicaMove> moves;
  moves.reserve(indexes.size());
  for (const size_t index : indexes) moves.push_back(plan.move(index));
  return BalancePlan{std::move(moves), plan.planner.short_of_room()};
}

Result<std::vector<ReplicaMove>> plan_leaving(ClusterView view, int32_t broker, int32_t successor) {
  view.set_drained(broker, true);
  ViewPlan plan(view);
  std::vector<ReplicaMove> moves;
  for (size_t i = 0; i < plan.entries.size(); ++i) {
    const PartitionInfo& partition = *plan.entries[i].partition;
    if (!partition.involves(broker)) continue;
    if (successor >= 0 && !has_broker(partition.replicas, successor)) {
      plan.planner.hand_over(i, broker, successor);
    } else {
      if (const Status left = plan.planner.vacate(i, broker, Planner::Reach::kAnyRack); !left)
        return lacks_brokers(plan.entries[i], broker, left.error());
      plan.planner.redirect(i);
      if (has_broker(partition.replicas, broker) && partition.replicas.front() == broker)
        plan.planner.choose_leader(i);
    }
    moves.push_back(plan.move(i));
  }
  return moves;
}

std::vector<ReplicaMove> plan_leaders(const ClusterView& view, int32_t broker) {
  ViewPlan plan(view);
  std::vector<ReplicaMove> moves;
  for (size_t i = 0; i < plan.entries.size(); ++i) {
    if (!plan.entries[i].partition->involves(broker)) continue;
    plan.planner.choose_leader(i);
    moves.push_back(plan.move(i));
  }
  return moves;
}

std::vector<std::string> describe_loads(const ClusterView& view, const std::vector<ReplicaMove>& moves) {
  std::map<int32_t, placement::Load> changes;
  int64_t copied = 0;
  for (const ReplicaMove& move : moves) {
    const int64_t bytes = size_in(view, move.topic, move.partition);
    for (const auto& [own, others, sign] :
         {std::tuple(&move.from, &move.to, -1), std::tuple(&move.to, &move.from, 1)}) {
      for (const int32_t id : *own) {
        if (has_broker(*others, id)) continue;
        changes[id].replicas += sign;
        changes[id].bytes += sign * bytes;
        copied += sign > 0 ? bytes : 0;
      }
    }
  }
  if (changes.empty()) return {};
  const auto size = [&](int64_t bytes) {
    return view.why_no_sizes.empty() ? config::with_unit(bytes, config::Unit::kBytes) : "unknown bytes";
  };
  const ViewPlan plan(view);
  std::vector<std::string> lines;
  for (const placement::Broker& broker : view.brokers) {
    const placement::Load now = plan.planner.load_of(broker.id), change = changes[broker.id];
    lines.push_back(fmt::format("broker {}{}: {} in {} replicas now, {} in {} afterward", broker.id,
                                broker.rack.empty() ? "" : fmt::format(" (rack {})", broker.rack),
                                size(now.bytes), now.replicas, size(now.bytes + change.bytes),
                                now.replicas + change.replicas));
  }
  lines.push_back(fmt::format("the moves would copy {}", size(copied)));
  return lines;
}

}  // namespace tributary::ops
