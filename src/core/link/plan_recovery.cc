// Works out the next step of each order of a recovery (tributary/link/recovery_order.h).
#include <fmt/format.h>

#include <algorithm>

#include "tributary/link/recovery_order.h"

namespace tributary::link {
namespace {

using ReportsByTopic = std::multimap<std::string_view, const LeaderReport*>;
using LogEnds = std::vector<Offset>;

bool has_records(const LogEnds& ends) {
  return std::ranges::any_of(ends, [](Offset end) { return end > 0; });
}

// Positions are stored with the copies, so no record is copied twice, however often the link is defined.
FlowDefinition whole_copy(const control::TopicImage& from, const LogEnds& ends, const std::string& into) {
  FlowDefinition flow;
  flow.name = "0";
  flow.topics.emplace_back();
  for (const char c : from.name) flow.topics.back() += c == '.' ? std::string("\\.") : std::string(1, c);
  flow.mode = FlowMode::kGather;
  flow.into = into;
  flow.lost = Lost::kGap;
  ReplayDefinition& replay = flow.replay.emplace();
  replay.topic_id = from.id;
  replay.placement.partitions = static_cast<int32_t>(ends.size());
  for (size_t i = 0; i < ends.size(); ++i)
    if (ends[i] > 0) replay.offsets[static_cast<int32_t>(i)] = {0, ends[i]};
  return flow;
}

class OrderPlanner {
 public:
  OrderPlanner(const PromotionView& here, std::string_view cluster_id, const ReportsByTopic& reports,
               const std::string& name, Plan& plan)
      : here_(here), cluster_id_(cluster_id), reports_(reports), name_(name), plan_(plan) {}

  void run() {
    const auto order = parse_recovery_order(setting(order_key(name_)));
    const auto record = parse_mirror_topic(setting(order_record_key(name_)));
    if (!order || !record)
      return need_operator(fmt::format("its recovery request cannot be read: {}; run the command again",
                                       (order ? record.error() : order.error()).message));
    order_ = *order;
    const MirrorTopic* present = here_.mirrors.find(name_);
    const bool has_begun =
        present != nullptr && !present->own_id.is_zero() && present->restores(present->own_id);
    if (has_begun && (!topic_ || topic_->id != present->own_id)) return end_order();  // it was deleted
    if (has_begun) return present->is_restoring() ? void() : put_back(*present);
    if (topic_) return make_room(*record);
    plan_.topics.push_back({name_, order_.partitions, order_.configs, replicas()});
    wait_for("the topic is being recreated");
  }

 private:
  std::string setting(const std::string& key) const {
    const control::ConfigMap* all = here_.image.find_config(control::ResourceType::kBroker, "");
    return all->contains(key) ? all->at(key) : "";
  }
  int16_t replicas() const { return static_cast<int16_t>(order_.replicas > 0 ? order_.replicas : -1); }
  void wait_for(std::string what) { plan_.refused.emplace(name_, std::move(what)); }
  void need_operator(std::string why) { plan_.remarks.emplace(name_, std::move(why)); }

  // Returns null until all leaders have told them.
  std::optional<LogEnds> final_ends(const control::TopicImage& topic) {
    LogEnds ends(topic.partitions.size(), -1);
    std::string why =
        fmt::format("waiting for the partition leaders of {} to stop accepting writes", topic.name);
    for (auto [at, end] = reports_.equal_range(topic.name); at != end; ++at) {
      const LeaderReport& one = *at->second;
      const auto index = static_cast<size_t>(one.partition);
      if (one.link != kArchiveLink || one.source_topic != topic.id.to_string() || index >= ends.size())
        continue;
      if (one.state == kClosed) {
        ends[index] = std::max(ends[index], one.position);
        continue;
      }
      why = fmt::format(
          "partition {} is waiting for its replicas, or for an open transaction to end or time out. "
          "'tributary txn list -t {}' shows open transactions, and 'tributary txn abort ID' aborts one",
          index, topic.name);
    }
    if (std::ranges::count(ends, -1) == 0) return ends;
    wait_for(std::move(why));
    return std::nullopt;
  }

  // The records keep their partitions.
  bool is_wide_enough(const control::TopicImage& topic, size_t partitions) {
    if (topic.partitions.size() >= partitions) return true;
    plan_.partitions.emplace(topic.name, static_cast<int32_t>(partitions));
    wait_for(fmt::format("increasing the partitions of {} to {}", topic.name, partitions));
    return false;
  }

  // Brokers reach their own cluster by its listener for brokers, whatever address the link has.
  void define_link(const FlowDefinition& flow) {
    LinkDefinition link;
    link.cluster_id = cluster_id_;
    link.bootstrap = {"localhost:9092"};
    link.flows = {flow};
    plan_.notes.emplace(link_key_, to_json(link));
  }

  bool has_copied(const control::TopicImage& from, const LogEnds& ends, const control::TopicImage& into) {
    if (!is_wide_enough(into, ends.size())) return false;
    const FlowDefinition wanted = whole_copy(from, ends, into.name);
    const auto defined = parse_link(link_, setting(link_key_));
    const bool is_defined = defined && defined->flows == std::vector{wanted};
    if (!is_defined) define_link(wanted);
    LogEnds left = ends;
    for (auto [at, end] = reports_.equal_range(into.name); at != end && is_defined; ++at) {
      const LeaderReport& one = *at->second;
      const auto index = static_cast<size_t>(one.partition);
      if (one.link != link_ || index >= left.size()) continue;
      if (one.state == "failed")
        need_operator(
            fmt::format("cannot copy {} partition {} into {}: {}", from.name, index, into.name, one.reason));
      // The last offset counts only when the copy is committed.
      left[index] =
          std::max<Offset>(ends[index] - std::max<Offset>(one.position, 0), one.state == "done" ? 0 : 1);
    }
    Offset offsets = 0;
    for (const Offset some : left) offsets += some;
    if (offsets > 0)
      wait_for(fmt::format("copying {} into {}; offsets left: {}", from.name, into.name, offsets));
    return offsets == 0;
  }

  void make_room(MirrorTopic record) {
    const auto ends = final_ends(*topic_);
    if (!ends) return;
    const bool fits = std::ssize(*ends) <= order_.partitions && topic_->id != order_.replaces;
    if (fits && !has_records(*ends)) return begin_restore(std::move(record));
    if (has_records(*ends) && !aside_) {
      plan_.topics.push_back({aside_of(name_),
                              static_cast<int32_t>(ends->size()),
                              {{"cleanup.policy", "delete"},
                               {"retention.ms", "-1"},
                               {"retention.bytes", "-1"},
                               {"message.timestamp.type", "CreateTime"},
                               {"max.message.bytes", "2147483647"}},
                              static_cast<int16_t>(topic_->partitions.front().replicas.size())});
      return wait_for("its existing records are being saved to another topic");
    }
    if (has_records(*ends) && !has_copied(*topic_, *ends, *aside_)) return;
    plan_.deleted_topics.push_back(topic_->id);
    wait_for("the topic is being recreated");
  }

  // A client or a declaration may have been faster to create the topic.
  void begin_restore(MirrorTopic record) {
    if (!is_wide_enough(*topic_, static_cast<size_t>(order_.partitions))) return;
    const control::ConfigMap* own = here_.image.find_config(control::ResourceType::kTopic, name_);
    for (const auto& [key, value] : own == nullptr ? control::ConfigMap{} : *own)
      if (!order_.configs.contains(key)) plan_.configs.push_back({name_, key, std::nullopt});
    for (const auto& [key, value] : order_.configs)
      if (own == nullptr || !own->contains(key) || own->at(key) != value)
        plan_.configs.push_back({name_, key, value});
    record.own_id = topic_->id;
    plan_.records.emplace(name_, std::move(record));
  }

  // No record can go into a mirror. Those of links stay until somebody has seen that their sources have them.
  void put_back(const MirrorTopic& restored) {
    if (!aside_) return end_order();
    const auto ends = final_ends(*aside_);
    if (!ends) return;
    const bool goes_back = !restored.is_restored && !order_.replaces_mirror;
    if (goes_back && has_records(*ends) && !has_copied(*aside_, *ends, *topic_)) return;
    if (!has_records(*ends) || (goes_back && !order_.replaces_gathered))
      return plan_.deleted_topics.push_back(aside_->id);
    plan_.notes.emplace(kept_key(name_), goes_back || order_.replaces_mirror ? kKeptOfLinks : kKeptOfClients);
    end_order();
  }

  void end_order() {
    for (std::string key : {link_key_, order_key(name_), order_record_key(name_)})
      if (!setting(key).empty()) plan_.spent.push_back(std::move(key));
  }

  const PromotionView& here_;
  const std::string_view cluster_id_;
  const ReportsByTopic& reports_;
  const std::string& name_;
  Plan& plan_;
  const control::TopicPtr topic_ = here_.image.find_topic(name_),
                          aside_ = here_.image.find_topic(aside_of(name_));
  const std::string link_ = aside_link(name_), link_key_ = std::string(kLinkConfigPrefix) + link_;
  RecoveryOrder order_;
};

}  // namespace

std::set<NodeId> leaders_in_recovery(const PromotionView& here) {
  std::set<NodeId> leaders;
  if (coordinator_of(kArchiveLink, here.image) != here.self) return leaders;
  for (const std::string& name : read_recovery_state(here.image).ordered) {
    leaders.insert(here.self);  // some steps need no leader
    for (const control::TopicPtr& topic :
         {here.image.find_topic(name), here.image.find_topic(aside_of(name))}) {
      for (size_t i = 0; topic && i < topic->partitions.size(); ++i)
        leaders.insert(topic->partitions[i].leader);
    }
  }
  leaders.erase(kNoNode);
  return leaders;
}

Plan plan_recovery(const PromotionView& here, std::string_view cluster_id,
                   const std::vector<LeaderReport>& reports) {
  Plan plan;
  if (coordinator_of(kArchiveLink, here.image) != here.self) return plan;
  ReportsByTopic by_topic;
  for (const LeaderReport& one : reports) by_topic.emplace(one.topic, &one);
  const RecoveryState state = read_recovery_state(here.image);
  for (const std::string& name : state.ordered) OrderPlanner(here, cluster_id, by_topic, name, plan).run();
  for (const std::string& name : state.kept)
    if (!here.image.find_topic(aside_of(name))) plan.spent.push_back(kept_key(name));
  return plan;
}

}  // namespace tributary::link
