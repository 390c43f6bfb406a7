// The centre mirrors and gathers the topics of the region; and the region replays them.
#include <fstream>

#include "features/features.h"
#include "world/kafka.h"

namespace tributary::sim::daemon {
namespace {

constexpr const char* kOddFilter = R"(json("/odd") == 1)";

void create_link(Day& day, const std::string& name, Json flow) {
  flow["name"] = name;
  flow["topics"] = topic_names(day);
  Json link = {{"bootstrap", Json::array()}, {"flows", {flow}}, {"groups", {"classic", "consumer", "streams"}}};
  for (const Node* node : day.region.brokers()) link["bootstrap"].push_back(node->address(kClientPort));
  if (day.has(Feature::kTls)) link["credentials"] = "admin";
  std::ofstream(name + ".json") << link;
  day.insist(*day.centre, "link create {0} --file {0}.json", name);
}

// Producers go on, so a link is never without lag.
void await_positions(Day& day, const std::string& link, const Ends& ends) {
  day.eventually("stalled", [&] {
    const Outcome described = day.centre->tool("link describe {} --output json", link);
    if (described.output.empty()) return described.complaint();
    Ends left = ends;
    for (const Json all = described.json(); const Json& one : all["partitions"]) {
      const auto end = left.find({one["source_topic"], one["source_partition"]});
      if (end == left.end()) continue;
      if (one["position"] < end->second) return fmt::format("the link {} does not reach offset {}: {}", link, end->second, one.dump());
      left.erase(end);
    }
    return left.empty() ? "" : fmt::format("the link {} does not copy {}", link, left.begin()->first);
  });
}

class Mirrors final : public Workload {
 public:
  explicit Mirrors(Day& day) : day_(day) { create_link(day, "mirrors", {{"into", "mirror.{topic}"}}); }

  void await(const Ends& ends) override { await_positions(day_, "mirrors", ends); }

  void audit() override {
    const Cluster& centre = *day_.centre;
    day_.eventually("lost", [&] { return check_topics(day_, centre, "mirror."); });
    day_.insist(centre, "link {} mirrors", day_.dice.pick({"promote", "failover"}));
    day_.eventually("broken promise", [&] { return check_promoted(); });
    day_.eventually("lost", [&] { return check_topics(day_, centre, "mirror."); }, kStall);
  }

 private:
  Complaint check_promoted() const {
    for (const Json link = day_.insist(*day_.centre, "link describe mirrors --output json").json(); const Json& one : link["partitions"]) {
      if (one["state"] != "promoted") return "a mirror is not promoted: " + one.dump();
    }
    return {};
  }

  Day& day_;
};

class Gathering final : public Workload {
 public:
  explicit Gathering(Day& day) : day_(day), has_filter_(day.dice.one_in(2)) {
    day.insist(*day.centre, "topic create gathered -p 2 -c segment.ms=15000 --if-not-exists");
    Json flow = {{"mode", "gather"}, {"into", "gathered"}};
    if (has_filter_) flow["filter"] = kOddFilter;
    create_link(day, "gathering", flow);
  }

  void await(const Ends& ends) override { await_positions(day_, "gathering", ends); }

  void audit() override {
    day_.eventually("lost", [&] {
      const auto contents = read_topics(*day_.centre, {"gathered"});
      if (!contents) return contents.error().message;
      return day_.ledger.check_gathered("the gathered topic", contents->at("gathered"), day_.ledger.ends(),
                                        [this](const Record& record) { return !has_filter_ || record.is_odd(); });
    });
  }

 private:
  Day& day_;
  const bool has_filter_;
};

class Replays final : public Workload {
 public:
  explicit Replays(Day& day) : day_(day) {}

  void do_chore(Dice& dice) override {
    const Topic topic = dice.pick(day_.ledger.topics());
    const bool has_filter = dice.one_in(3);
    const TimestampMs from = dice.one_in(2) ? wall_ms() - static_cast<TimestampMs>(dice.below(120'000)) - kLargestClockShift / kMillisecond : 0;
    std::string options = has_filter ? fmt::format("--filter '{}'", kOddFilter) : "";
    if (from > 0) options += fmt::format(" --from {}", from);
    const bool has_own_partitions = dice.one_in(3);
    std::string target;
    Ends ends;
    // A replay that is repeated copies the records again, so each attempt has its own target.
    day_.eventually("failed command", [&] {
      target = fmt::format("replayed{}", ++attempts_);
      if (has_own_partitions) day_.insist(day_.region, "topic create {} -p 1 --if-not-exists", target);
      ends = day_.ledger.ends();
      return run_tool(day_.region.command(fmt::format("replay {} --into {} {} --wait", topic.name, target, options)), {}, 20 * kMinute).complaint();
    });
    const auto is_wanted = [&](const Record& record) {
      return record.partition.first == topic.name && record.timestamp >= from && (!has_filter || record.is_odd());
    };
    day_.eventually("broken promise", [&] {
      const auto contents = read_topics(day_.region, {target});
      return contents ? day_.ledger.check_gathered("the replay into " + target, contents->at(target), ends, is_wanted) : contents.error().message;
    }, kStall);
    day_.insist(day_.region, "topic delete {} --if-exists", target);
  }

  void audit() override { do_chore(day_.dice); }

 private:
  Day& day_;
  int attempts_ = 0;
};

}  // namespace

Work run_mirrors(Day& day) { return std::make_unique<Mirrors>(day); }
Work run_gathering(Day& day) { return std::make_unique<Gathering>(day); }
Work run_replays(Day& day) { return std::make_unique<Replays>(day); }

}  // namespace tributary::sim::daemon
