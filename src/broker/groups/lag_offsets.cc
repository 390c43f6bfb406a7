#include "groups/lag_offsets.h"

#include <set>

#include "groups/assigned_partitions.h"
#include "groups/shard_groups.h"
#include "partitions/partition_manager.h"
#include "tributary/base/json.h"
#include "tributary/base/mutex.h"
#include "tributary/link/partition_lag.h"

namespace tributary::broker {
namespace {

// Prometheus refuses the whole page if a label is not UTF-8.
bool is_fit_for_label(const std::string& id) {
  constexpr size_t kLongest = 255;
  return id.size() <= kLongest && json_text(nlohmann::json(id)).find("\xEF\xBF\xBD") == std::string::npos;
}

std::map<group::TopicPartition, LagOffsets::Committed> committed_or_assigned(const group::StoredGroup& group,
                                                                             const control::Image& image) {
  auto assigned = assigned_partitions(group, image);
  std::map<group::TopicPartition, LagOffsets::Committed> offsets;
  for (const auto& [name, committed] : group.offsets) {
    if (committed.offset >= 0)
      offsets.insert(offsets.end(), {name, {name.partition, committed.offset, !assigned.empty()}});
  }
  for (group::TopicPartition& name : assigned) {
    const LagOffsets::Committed none{name.partition, link::PartitionLag::kNoCommit};
    offsets.try_emplace(std::move(name), none).first->second.is_unread = false;
  }
  return offsets;
}

// Groups with members come first.
Status read_offsets_of(group::View& view, const control::Image& image, int32_t partition, size_t limit,
                       LagOffsets& found) {
  constexpr size_t kLeastOfGroup = 10;  // to find a group costs as much as reading so many offsets
  TRIBUTARY_ASSIGN(std::vector<std::string> ids, view.active_ids(partition));
  const size_t most_groups = limit / kLeastOfGroup + 2;
  ids.resize(std::min(ids.size(), most_groups));
  const std::set<std::string> active(ids.begin(), ids.end());
  TRIBUTARY_TRY(view.for_each_group(partition, std::nullopt, [&](const group::GroupSummary& group) {
    if (!active.contains(group.id)) ids.push_back(group.id);
    return ids.size() < most_groups;
  }));
  size_t taken = 0;
  for (const std::string& id : ids) {
    if (taken >= limit || !is_fit_for_label(id)) {
      found.incomplete = 1;
      continue;
    }
    TRIBUTARY_ASSIGN(const group::StoredGroup group, view.load(partition, id));
    const auto offsets = committed_or_assigned(group, image);
    taken += std::max({group.offsets.size(), offsets.size(), kLeastOfGroup});
    for (const auto& [name, offset] : offsets) found.by_group_and_topic[{id, name.topic}].push_back(offset);
  }
  return {};
}

// Reports when nobody holds it any more: a coordinator that ends drops its questions.
class LagOffsetsCollector {
 public:
  LagOffsetsCollector(GroupService& service, std::function<void(LagOffsets)> done)
      : image(service.partitions.manager->image()), service_(service), done_(std::move(done)) {}
  ~LagOffsetsCollector() {
    net::post(node_.control,
              [done = std::move(done_), all = std::move(all_)]() mutable { done(std::move(all)); });
  }

  void add(LagOffsets part) {
    const Lock lock(mutex_);
    all_.by_group_and_topic.merge(part.by_group_and_topic);
    all_.incomplete += part.incomplete;
  }

  const control::ImagePtr image;

 private:
  GroupService& service_;
  Node& node_ = service_.node;
  std::function<void(LagOffsets)> done_;
  Mutex mutex_;
  LagOffsets all_ GUARDED_BY(mutex_);
};

void ask_for_offsets(GroupHost& host, size_t limit, const std::shared_ptr<LagOffsetsCollector>& collector) {
  if (host.coordinator() == nullptr) return collector->add({{}, 1});
  host.feed().ask([collector, limit,
                   index = host.partition()](const Result<coordinator::View*>& view) -> ViewAnswer {
    LagOffsets part;
    if (!view || !read_offsets_of(static_cast<group::View&>(**view), *collector->image, index, limit, part))
      part.incomplete = 1;
    collector->add(std::move(part));
    return [] {};
  });
}

}  // namespace

void read_lag_offsets(GroupService& service, size_t limit, std::function<void(LagOffsets)> done) {
  const auto collector = std::make_shared<LagOffsetsCollector>(service, std::move(done));
  for (auto& shard : service.node.shards) {
    shard->post([&shard = *shard, limit, collector] {
      shard.groups().for_each([&](GroupHost& host) { ask_for_offsets(host, limit, collector); });
    });
  }
}

}  // namespace tributary::broker
