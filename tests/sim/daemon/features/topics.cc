// Chores that change topics. A command that ends with 0 must have done what it says.
#include "features/features.h"
#include "world/kafka.h"

namespace tributary::sim::daemon {
namespace {

// The metadata of a broker may be a little behind.
void expect_topic(const Day& day, const Cluster& cluster, const std::string& name, std::string_view what,
                  const std::function<bool(const client::TopicInfo*)>& test) {
  day.eventually(
      "broken promise",
      [&] { return test(day.metadata(cluster).find(name)) ? "" : fmt::format("{} should {}", name, what); },
      kNotice);
}

class Moves final : public Workload {
 public:
  explicit Moves(Day& day) : day_(day) {}

  void do_chore(Dice& dice) override {
    const Topic topic = dice.pick(day_.ledger.topics());
    const auto index = static_cast<int32_t>(dice.below(static_cast<uint64_t>(topic.partitions)));
    const Nodes targets = dice.some(day_.region.brokers(), 3);
    if (day_.has(Feature::kTwoDisks) && dice.one_in(2))
      day_.region.tool("broker move-log {} {} {} {}", targets[0]->id(), topic.name, index,
                       dice.pick(targets[0]->log_dirs));
    const Nanos began = os::now();
    std::vector<int32_t> ids;
    const auto ids_now = [&] { return std::vector{targets[0]->id(), targets[1]->id(), targets[2]->id()}; };
    day_.eventually("failed command", [&] {
      ids = ids_now();
      return run_tool(day_.region.command(fmt::format("topic reassign {} -p {} --to {} --wait", topic.name,
                                                      index, fmt::join(ids, ","))),
                      {}, kMinute)
          .complaint();
    });
    // A machine that has lost its disk may have got a new id, and the replicas of the old one.
    expect_topic(day_, day_.region, topic.name, fmt::format("have partition {} on {}", index, ids),
                 [&](const client::TopicInfo* found) {
                   if (ids != ids_now()) return true;
                   const client::PartitionInfo* one = found != nullptr ? found->find(index) : nullptr;
                   return one != nullptr &&
                          (began < day_.drains_until ? std::ranges::is_permutation(one->replicas, ids)
                                                     : one->replicas == ids);
                 });
    day_.region.tool("topic elect {}", topic.name);
  }

 private:
  Day& day_;
};

class MorePartitions final : public Workload {
 public:
  explicit MorePartitions(Day& day) : day_(day) {}

  void do_chore(Dice& dice) override {
    if (day_.has(Feature::kGatherings) && dice.one_in(16))
      return grow(*day_.centre, "gathered", ++gathered_partitions_);
    auto& topics = day_.ledger.topics();
    Topic& topic = topics[dice.below(topics.size())];
    grow(day_.region, topic.name, topic.partitions + 1);
    ++topic.partitions;
  }

 private:
  // An attempt that has failed may have taken effect.
  void grow(const Cluster& cluster, const std::string& name, int32_t count) {
    const auto has_grown = [count](const client::TopicInfo* topic) {
      return topic != nullptr && std::ssize(topic->partitions) == count;
    };
    day_.eventually("failed command", [&] {
      return has_grown(day_.metadata(cluster).find(name))
                 ? ""
                 : cluster.tool("topic add-partitions {} -p {}", name, count).complaint();
    });
    expect_topic(day_, cluster, name, fmt::format("have {} partitions", count), has_grown);
  }

  Day& day_;
  int32_t gathered_partitions_ = 2;
};

class TopicChanges final : public Workload {
 public:
  explicit TopicChanges(Day& day) : day_(day) {}

  void do_chore(Dice& dice) override { dice.one_in(3) ? trim(dice) : create_again(); }

 private:
  // The new topic has none of the old one's records.
  void create_again() {
    const Cluster& region = day_.region;
    day_.insist(region, "topic delete again --if-exists");
    expect_topic(day_, region, "again", "be gone",
                 [](const client::TopicInfo* topic) { return topic == nullptr; });
    day_.insist(region, "topic create again -p 2 --if-not-exists");
    const std::string line = fmt::format("life {}\n", ++lives_);
    day_.eventually("failed command",
                    [&] { return run_tool(region.command("produce again"), line).complaint(); });
    day_.eventually(
        "broken promise",
        [&] {
          const Outcome read = region.tool("consume again -o :end");
          std::string rest = read.output;
          while (rest.starts_with(line)) rest.erase(0, line.size());
          return read && rest.empty() && !read.output.empty()
                     ? ""
                     : fmt::format("the topic should have {:?}, and has {:?}: {}", line, read.output,
                                   read.errors);
        },
        kStall);
  }

  void trim(Dice& dice) {
    if (day_.settled.empty()) return;
    const auto [partition, end] = dice.pick(day_.settled);
    if (day_.ledger.topic(partition.first).is_compacted) return;
    const Offset offset =
        std::max(trimmed_[partition], static_cast<Offset>(dice.below(static_cast<uint64_t>(end) + 1)));
    day_.ledger.trim(partition, trimmed_[partition] = offset);
    day_.insist(day_.region, "topic trim-prefix {} -p {} -o {} --no-confirm", partition.first,
                partition.second, offset);
    const Json topics = day_.insist(day_.region, "topic describe {} --output json", partition.first).json();
    if (const Json& start =
            topics.at(0)["partitions"].at(static_cast<size_t>(partition.second))["start_offset"];
        start.is_number() && start < offset)
      found("broken promise", "{} was trimmed to {}, and begins at {}", partition, offset, start.dump());
  }

  Day& day_;
  int lives_ = 0;
  Ends trimmed_;
};

}  // namespace

Work run_moves(Day& day) { return std::make_unique<Moves>(day); }
Work run_more_partitions(Day& day) { return std::make_unique<MorePartitions>(day); }
Work run_topic_changes(Day& day) { return std::make_unique<TopicChanges>(day); }

}  // namespace tributary::sim::daemon
