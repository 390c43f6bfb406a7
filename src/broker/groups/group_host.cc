#include "groups/group_host.h"

#include "groups/shard_groups.h"
#include "tributary/base/countdown.h"

namespace tributary::broker {

GroupHost::GroupHost(Shard& shard, ShardGroups& groups, replica::Partition& partition)
    : HostOf(shard, partition, groups.view(), groups.loads()), groups_(groups) {}

void GroupHost::start_coordinator(const std::vector<std::string>& active_ids) {
  coordinator_ = std::make_unique<group::Coordinator>(groups_.config(), environment_, groups_.coordinators());
  coordinator_->start(active_ids);
  for (const Topics& topics : std::exchange(forgotten_while_loading_, {})) forget_topics(topics);
  lowering_.reset();
  lowered_.clear();
}

void GroupHost::expire_offsets() {
  if (!coordinator_ || std::exchange(expiring_, true)) return;
  const group::Expiry expiry{environment_.wall_ms(), groups_.config().offsets_retention_ms};
  scan({.find = [index = partition(), expiry](
                    group::View& view, const auto& after,
                    const auto& visit) { return view.for_each_expired(index, after, expiry, visit); },
        .each = [this](const group::GroupSummary& group) { coordinator_->expire_offsets(group.id); },
        .done =
            [this](const Status& status) {
              expiring_ = false;
              if (!status)
                spdlog::warn("cannot look for expired offsets in __consumer_offsets-{}: {}", partition(),
                             status.error().message);
            }});
}

void GroupHost::forget_topics(const Topics& topics) {
  if (!coordinator_) return forgotten_while_loading_.push_back(topics);
  std::vector<std::string> loaded;
  coordinator_->for_each_loaded([&](std::string_view group) { loaded.emplace_back(group); });
  for (const std::string& group : loaded) coordinator_->forget_topics(*topics, group);
  scan({.find = [index = partition(), topics](
                    group::View& view, const auto& after,
                    const auto& visit) { return view.for_each_with_topic(index, after, *topics, visit); },
        .each = [this, topics](
                    const group::GroupSummary& group) { coordinator_->forget_topics(*topics, group.id); },
        .done =
            [this](const Status& status) {
              if (!status)
                spdlog::warn("cannot remove all offsets of deleted topics from __consumer_offsets-{}: {}",
                             partition(), status.error().message);
            }});
}

// ---- after a failback

struct GroupHost::Lowering {
  Cuts cuts;
  std::vector<std::string> topics = {};
  std::set<std::string> visited = {};  // the groups that were loaded
  Countdown left{1};
  std::string obstacle = {};
};

GroupHost::Cuts GroupHost::cuts_to_lower() const {
  Cuts cuts = groups_.cuts().failbacks().cuts;
  std::erase_if(cuts, [this](const auto& one) {
    const auto done = lowered_.find(one.first);
    return one.second->step != link::FailbackStep::kLowering || (done != lowered_.end() && *done == one);
  });
  return cuts;
}

// The view may lack the last commits of a loaded group, and it does not show offsets in open transactions.
void GroupHost::lower_offsets() {
  const auto is_over = [this](const auto& one) {
    return groups_.cuts().failbacks().cut_of(one.first) != one.second.get();
  };
  std::erase_if(fenced_, is_over);
  std::erase_if(lowered_, is_over);
  if (!coordinator_ || lowering_) return;
  const auto pass = std::make_shared<Lowering>(Lowering{cuts_to_lower()});
  if (pass->cuts.empty()) return obstacle_.clear();
  lowering_ = pass;
  bool fences = false;
  for (const auto& cut : pass->cuts) {
    pass->topics.push_back(cut.first);
    fences |= fenced_.insert(cut).second;
  }
  std::vector<std::string> loaded;
  coordinator_->for_each_loaded([&](std::string_view group) { loaded.emplace_back(group); });
  for (const std::string& group : loaded) lower_group(pass, group, fences);
  pass->visited.insert(loaded.begin(), loaded.end());
  scan({.find = [index = partition()](group::View& view, const auto& after,
                                      const auto& visit) { return view.for_each_group(index, after, visit); },
        .each =
            [this, pass, fences](const group::GroupSummary& group) {
              if (!pass->visited.contains(group.id)) lower_group(pass, group.id, fences);
            },
        .done = [this,
                 pass](const Status& status) { end_lowering(pass, status ? "" : status.error().message); }});
}

void GroupHost::lower_group(const std::shared_ptr<Lowering>& pass, const std::string& group, bool fences) {
  pass->left.add();
  coordinator_->lower_offsets(pass->topics, group, fences,
                              [weak = weak_from_this(), this, pass](const std::string& obstacle) {
                                if (!weak.expired()) end_lowering(pass, obstacle);
                              });
}

void GroupHost::end_lowering(const std::shared_ptr<Lowering>& pass, const std::string& obstacle) {
  if (pass->obstacle.empty()) pass->obstacle = obstacle;
  if (!pass->left.finish_one() || pass != lowering_) return;
  lowering_.reset();
  obstacle_ = pass->obstacle;
  if (obstacle_.empty()) lowered_.merge(pass->cuts);
}

reports::LoweringPartition GroupHost::report_lowering() {
  lower_offsets();
  const bool is_done = coordinator_ && cuts_to_lower().empty();
  return {partition(), is_done ? groups_.cuts().failbacks().lowering_mark() : "", obstacle_.substr(0, 1000)};
}

}  // namespace tributary::broker
