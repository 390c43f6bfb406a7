#include "tributary/link/failback_plan.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/base/crc32c.h"
#include "tributary/control/supported_features.h"

namespace tributary::link {
namespace {

constexpr std::string_view kGroupsTopic = "__consumer_offsets";

// The rows of all reports.
struct LeaderRows {
  template <typename Row>
  using Of = std::map<std::pair<std::string_view, int32_t>, const Row*>;

  explicit LeaderRows(const reports::Failbacks& said) : lowering(said.lowering) {
    for (const auto& row : said.closed) closed[{row.topic, row.partition}] = &row;
    for (const auto& row : said.saving) saving[{row.topic, row.partition}] = &row;
    for (const auto& row : said.returning) returning[{row.topic, row.partition}] = &row;
  }
  template <typename Row>
  static const Row* find(const Of<Row>& rows, std::string_view topic, int32_t partition) {
    const auto found = rows.find({topic, partition});
    return found == rows.end() ? nullptr : found->second;
  }

  Of<reports::ClosedPartition> closed;
  Of<reports::SavingPartition> saving;
  Of<reports::ReturningPartition> returning;
  const std::vector<reports::LoweringPartition>& lowering;
};

Offset offset_of(const std::vector<Offset>& offsets, int32_t partition) {
  return std::cmp_less(partition, offsets.size()) ? offsets[static_cast<size_t>(partition)] : 0;
}

// Returns an empty text if all group coordinators are done.
std::string why_not_lowered(const FailbackView& here, const LeaderRows& rows) {
  const control::TopicPtr offsets = here.image.find_topic(kGroupsTopic);
  const std::string mark = here.failbacks.lowering_mark();
  std::set<int32_t> done;
  for (const reports::LoweringPartition& row : rows.lowering) {
    if (!row.reason.empty()) return row.reason;
    if (row.mark == mark) done.insert(row.partition);
  }
  for (int32_t i = 0; offsets && i < std::ssize(offsets->partitions); ++i) {
    if (!done.contains(i))
      return fmt::format("waiting for the leader of {}-{} to lower the offsets of its groups", kGroupsTopic,
                         i);
  }
  return {};
}

bool is_returning(const FailbackView& here, std::string_view topic) {
  const MirrorTopic* record = here.mirrors.find(topic);
  return record != nullptr && record->state == MirrorTopicState::kReturning;
}

bool is_stale(const Failback& failback, const control::TopicPtr& topic) {
  return !topic || (!failback.link.empty() && topic->id != failback.topic_id);
}

// Returns the topics that `here.self` has to look after.
std::set<std::string> topics_failing_back(const FailbackView& here) {
  std::set<std::string> topics;
  std::map<std::string, bool> is_own;  // by link
  const auto add = [&](const std::string& topic, const std::string& link) {
    const auto [known, is_new] = is_own.try_emplace(link);
    if (is_new) known->second = coordinator_of(link, here.image) == here.self;
    if (known->second) topics.insert(topic);
  };
  for (const auto& [name, order] : here.failbacks.orders) {
    if ((order->is_closed() && !order->link.empty()) || is_stale(*order, here.image.find_topic(name)))
      add(name, order->link);
  }
  for (const auto& [name, cut] : here.failbacks.cuts)
    if (cut->is_open() || is_stale(*cut, here.image.find_topic(name))) add(name, cut->link);
  here.mirrors.for_each_unsettled([&](const std::string& name, const MirrorTopic& record) {
    if (record.state == MirrorTopicState::kReturning) add(name, record.link);
  });
  return topics;
}

class TopicFailback {
 public:
  TopicFailback(const FailbackView& here, const LeaderRows& rows, const Surveys& surveys,
                const std::string& name, FailbackPlan& into)
      : here_(here), rows_(rows), surveys_(surveys), name_(name), into_(into) {}

  void run(const std::string& unlowered) {
    if (order_ != nullptr && is_stale(*order_, topic_)) {
      set(failback_key(name_), std::nullopt);
    } else if (cut_ != nullptr && is_stale(*cut_, topic_)) {
      set(cut_key(name_), std::nullopt);
    } else if (cut_ != nullptr && cut_->is_open()) {
      continue_cut(unlowered);
    } else if (order_ != nullptr && order_->is_closed() && !order_->link.empty()) {
      continue_order();
    } else if (is_returning(here_, name_)) {
      finish();
    }
    if (!step_.empty()) into_.plan.steps.push_back(std::move(step_));
  }

 private:
  using Ends = std::vector<const reports::ClosedPartition*>;

  void set(const std::string& key, const std::optional<std::string>& value) {
    set_long_value(step_, here_.image.find_config(control::ResourceType::kBroker, ""), key, value);
  }
  void store(const FailbackOrder& order) { set(failback_key(name_), to_json(order)); }
  void store(const MirrorTopic& record) { set(std::string(kMirrorConfigPrefix) + name_, to_json(record)); }
  void wait_for(std::string what) { into_.plan.refused.emplace(name_, std::move(what)); }
  int32_t partitions() const { return topic_ ? static_cast<int32_t>(topic_->partitions.size()) : 0; }

  void continue_order() {
    if (order_->step == FailbackStep::kHandedOver)
      return wait_for("writes have ended; waiting for the other cluster to promote its mirror");
    const auto ends = final_ends();
    if (!ends) return;
    if (order_->step == FailbackStep::kSaving) return save(*ends);
    if (order_->record) return survey(*ends);
    if (!order_->is_handover) return wait_for("waiting for the link to reach its source");
    FailbackOrder next = *order_;
    next.step = FailbackStep::kHandedOver;
    store(next);
  }

  // Returns null until all leaders have told them.
  std::optional<Ends> final_ends() {
    Ends ends;
    for (int32_t i = 0; i < partitions(); ++i) {
      const auto* row = ends.emplace_back(LeaderRows::find(rows_.closed, name_, i));
      const bool is_current = row != nullptr && row->order == order_->id;
      if (is_current && row->end >= 0) continue;
      if (!is_current || !row->has_open_transaction) {
        wait_for(fmt::format("waiting for the leader and the in-sync replicas of partition {}", i));
      } else if (order_->is_lossless && !order_->is_handover) {
        store(order_->refused(fmt::format("{}-{} has an open transaction", name_, i)));
      } else {
        wait_for(
            fmt::format("partition {} is waiting for an open transaction to end or time out. 'tributary "
                        "link failback {} --topic {} --force' aborts it",
                        i, order_->link, name_));
      }
      return std::nullopt;
    }
    return ends;
  }

  std::optional<std::vector<Tail>> surveyed_tails(const Ends& ends) {
    std::vector<Tail> tails;
    size_t missing = 0;
    for (const reports::ClosedPartition* row : ends) {
      const int32_t index = row->partition;
      const Offset common = std::min(common_end(*order_->record, index), row->end);
      const Offset kept = kept_until(common, row->end > common, offset_of(order_->trimmed, index),
                                     offset_of(order_->lacking, index));
      if (row->end == common && kept == 0) continue;
      const auto found =
          surveys_.find(*into_.surveys.insert({topic_->id, order_->id, index, common, row->end}).first);
      missing += found == surveys_.end();
      if (found == surveys_.end()) continue;
      Tail tail = found->second;
      tail.epoch = row->epoch;
      tail.kept_until = kept;
      if (tail.is_cut() || tail.keeps_some()) tails.push_back(std::move(tail));
    }
    if (missing == 0) return tails;
    wait_for(fmt::format("counting the records that only this cluster has; partitions left: {}", missing));
    return std::nullopt;
  }

  // A side topic that has been named keeps its positions, so a second attempt copies no record twice.
  void survey(const Ends& ends) {
    auto tails = surveyed_tails(ends);
    if (!tails) return;
    FailbackOrder next = *order_;
    next.tails = std::move(*tails);
    const auto name = [&](std::string& topic, std::string_view kind, auto has_some) {
      const auto first = std::ranges::find_if(next.tails, has_some);
      if (first == next.tails.end()) return topic.clear();
      if (next.is_lossless)
        next.refusal = fmt::format("{}-{} has records that the other cluster lacks", name_, first->partition);
      const auto exists = [this](const std::string& one) { return here_.image.find_topic(one) != nullptr; };
      if (topic.empty()) topic = side_topic_name(name_, kind, next.record->generation, exists);
    };
    name(next.saved_topic, "saved", [](const Tail& tail) { return tail.saved_records() > 0; });
    name(next.kept_topic, "kept", &Tail::keeps_some);
    if (!next.refusal.empty()) return store(next.refused(next.refusal));
    if (next.saved_topic.empty() && next.kept_topic.empty()) return begin_cut(next);
    next.step = FailbackStep::kSaving;
    store(next);
  }

  // An unclean election can change a log, and so can a new partition.
  bool has_same_ends(const Ends& ends) const {
    return std::ranges::all_of(ends, [this](const reports::ClosedPartition* row) {
      const Tail* tail = order_->tail_of(row->partition);
      return tail != nullptr ? row->end == tail->end
                             : row->end <= common_end(*order_->record, row->partition);
    });
  }

  void save(const Ends& ends) {
    if (!has_same_ends(ends)) {
      FailbackOrder again = *order_;
      again.step = FailbackStep::kClosing;
      return store(again);
    }
    const bool has_tails = has_copied(order_->saved_topic, [](const Tail& tail) {
      return tail.saved_records() > 0 ? std::pair(tail.first(), tail.end) : std::pair<Offset, Offset>();
    });
    const bool has_kept = has_copied(order_->kept_topic, [](const Tail& tail) {
      return tail.keeps_some() ? std::pair(tail.start, tail.kept_until) : std::pair<Offset, Offset>();
    });
    if (has_tails && has_kept) begin_cut(*order_);
  }

  // A client or a declaration may have been faster to create the topic.
  control::TopicPtr side_topic(const std::string& name) {
    static const std::map<std::string, std::string> configs{
        {"cleanup.policy", "delete"}, {"flush.messages", "1"}, {"max.message.bytes", "2147483647"},
        {"retention.bytes", "-1"},    {"retention.ms", "-1"},  {"message.timestamp.type", "CreateTime"}};
    Plan& plan = into_.plan;
    const control::TopicPtr topic = here_.image.find_topic(name);
    if (!topic) {
      const auto replicas = static_cast<int16_t>(topic_->partitions.front().replicas.size());
      plan.topics.push_back({name, partitions(), configs, replicas});
      return nullptr;
    }
    const size_t changes = plan.configs.size() + plan.partitions.size();
    const control::ConfigMap* own = here_.image.find_config(control::ResourceType::kTopic, name);
    for (const auto& [key, value] : configs)
      if (own == nullptr || !own->contains(key) || own->at(key) != value)
        plan.configs.push_back({name, key, value});
    if (std::ssize(topic->partitions) < partitions()) plan.partitions.emplace(name, partitions());
    return plan.configs.size() + plan.partitions.size() == changes ? topic : nullptr;
  }

  bool has_copied(const std::string& into, std::pair<Offset, Offset> (*range_of)(const Tail&)) {
    if (into.empty()) return true;
    const control::TopicPtr side = side_topic(into);
    Offset left = 0;
    std::string reason;
    for (const Tail& tail : order_->tails) {
      const auto [from, until] = range_of(tail);
      const auto* row = LeaderRows::find(rows_.saving, into, tail.partition);
      const bool is_known = side && row != nullptr && row->topic_id == side->id;
      if (from == until || (is_known && row->is_done && row->position >= until)) continue;
      left += std::max<Offset>(until - std::max(is_known ? row->position : 0, from), 1);
      if (is_known && !row->reason.empty()) reason = "; " + row->reason;
    }
    if (left > 0) wait_for(fmt::format("saving records into {}; offsets left: {}{}", into, left, reason));
    return left == 0;
  }

  void begin_cut(const FailbackOrder& order) {
    Cut cut{static_cast<const Failback&>(order), here_.now_ms};
    cut.step = std::ranges::any_of(cut.tails, &Tail::is_cut) ? FailbackStep::kCutting : FailbackStep::kDone;
    set(failback_key(name_), std::nullopt);
    set(cut_key(name_), to_json(cut));
    store(*order.record);
  }

  // A replica that returned with its old records could be elected, and would bring them back.
  std::string why_not_cut(int32_t partition) const {
    for (const NodeId replica : topic_->partitions[static_cast<size_t>(partition)].replicas) {
      if (const auto broker = here_.image.find_broker(replica); !broker || broker->fenced)
        return fmt::format(
            "broker {0} is down, and has a replica of partition {1} to truncate. Start or replace it, or run "
            "'tributary broker decommission {0}'",
            raw(replica), partition);
    }
    return fmt::format("waiting for all replicas of partition {} to truncate their logs", partition);
  }

  // Returns null until every leader has done what it may. False: some have records that are not saved.
  std::optional<bool> are_all_cut() {
    bool all = true;
    for (int32_t i = 0; i < partitions(); ++i) {
      const auto* row = LeaderRows::find(rows_.returning, name_, i);
      if (row == nullptr || !(row->is_cut || row->is_unsaved)) {
        wait_for(why_not_cut(i));
        return std::nullopt;
      }
      all &= row->is_cut;
    }
    return all;
  }

  // If a failover has cancelled the failback, some partitions may have been cut before.
  void continue_cut(const std::string& unlowered) {
    Cut next = *cut_;
    if (cut_->step == FailbackStep::kCutting) {
      if (is_returning(here_, name_) && !are_all_cut()) return;
      next.step = FailbackStep::kLowering;
    } else {
      if (!unlowered.empty()) return wait_for(unlowered);
      next.step = FailbackStep::kDone;
    }
    set(cut_key(name_), to_json(next));
  }

  // A record alone allows no truncation. So if records are left, a new order saves them.
  void finish() {
    const auto are_cut = are_all_cut();
    if (!are_cut) return;
    MirrorTopic record = *here_.mirrors.find(name_);
    if (*are_cut) {
      record.state = MirrorTopicState::kMirror;
      record.ends.clear();
      return store(record);
    }
    if (std::string why = why_no_failbacks(here_.image); !why.empty()) return wait_for(std::move(why));
    FailbackOrder order{{record.link, here_.now_ms, topic_->id, FailbackStep::kClosing}};
    order.record = std::move(record);
    store(order);
  }

  const FailbackView& here_;
  const LeaderRows& rows_;
  const Surveys& surveys_;
  const std::string& name_;
  FailbackPlan& into_;
  const control::TopicPtr topic_ = here_.image.find_topic(name_);
  const FailbackOrder* const order_ = here_.failbacks.order_of(name_);
  const Cut* const cut_ = here_.failbacks.cut_of(name_);
  SettingsStep step_;
};

bool sweeps_leftovers(const FailbackView& here) {
  return !here.failbacks.leftovers.empty() && coordinator_of(kSavingLink, here.image) == here.self;
}

}  // namespace

std::set<NodeId> leaders_in_failbacks(const FailbackView& here) {
  std::set<NodeId> leaders;
  std::set<std::string> topics = topics_failing_back(here);
  if (!topics.empty() || sweeps_leftovers(here)) leaders.insert(here.self);
  for (const std::string& name : std::set(topics)) {
    if (const FailbackOrder* order = here.failbacks.order_of(name))
      topics.insert({order->saved_topic, order->kept_topic});
    if (const Cut* cut = here.failbacks.cut_of(name); cut != nullptr && cut->step == FailbackStep::kLowering)
      topics.emplace(kGroupsTopic);
  }
  for (const std::string& name : topics) {
    if (const control::TopicPtr topic = here.image.find_topic(name))
      for (const auto& partition : topic->partitions) leaders.insert(partition.leader);
  }
  leaders.erase(kNoNode);
  return leaders;
}

FailbackPlan plan_failbacks(const FailbackView& here, const reports::Failbacks& said,
                            const Surveys& surveys) {
  FailbackPlan next;
  const LeaderRows rows(said);
  const std::string unlowered = why_not_lowered(here, rows);
  for (const std::string& name : topics_failing_back(here))
    TopicFailback(here, rows, surveys, name, next).run(unlowered);
  if (sweeps_leftovers(here)) {
    for (const std::string& key : here.failbacks.leftovers) next.plan.steps.push_back({{key, std::nullopt}});
  }
  return next;
}

std::string side_topic_name(std::string_view topic, std::string_view kind, int64_t least,
                            const std::function<bool(const std::string&)>& exists) {
  constexpr size_t kLongestPart = 210;  // leaves room for a checksum and the suffix
  std::string stem(topic.substr(0, kLongestPart));
  if (topic.size() > kLongestPart) stem += fmt::format("{:08x}", crc32c(as_bytes(topic)));
  for (int64_t number = std::max<int64_t>(least, 1);; ++number)
    if (std::string name = fmt::format("{}.{}-{}", stem, kind, number); !exists(name)) return name;
}

// Only a compacted partition that is cut loses its earlier records too, and only these have `lacking`.
Offset kept_until(Offset common, bool is_cut, Offset trimmed, Offset lacking) {
  return std::min(common, std::max(trimmed, is_cut ? lacking : 0));
}

std::string why_no_failbacks(const control::Image& image) {
  const auto broker = control::broker_below(image, control::kFailbackLevel);
  if (!broker) return {};
  return fmt::format(
      "broker {} runs an earlier version or Apache Kafka, which cannot save records; upgrade it",
      raw(*broker));
}

}  // namespace tributary::link
