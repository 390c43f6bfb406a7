// The centre mirrors and gathers the topics of the region; and the region replays them.
#include "features/features.h"
#include "world/kafka.h"
#include "world/requests.h"

namespace tributary::sim::daemon {
namespace {

constexpr const char* kOddFilter = R"(json("/odd") == 1)";

void create_link(Day& day, const std::string& name, Json flow) {
  flow["name"] = name;
  flow["topics"] = topic_names(day);
  day.create_link(name, flow);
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
      if (one["position"] < end->second)
        return fmt::format("the link {} does not reach offset {}: {}", link, end->second, one.dump());
      left.erase(end);
    }
    return left.empty() ? "" : fmt::format("the link {} does not copy {}", link, left.begin()->first);
  });
}

// What consumers can count on: the last value of each key in a compacted topic, and else each record.
std::map<std::string, uint64_t> essence_of(const Topic& topic, const std::vector<Seen>& records) {
  std::map<std::string, uint64_t> ids;
  for (const Seen& seen : records) {
    const std::string name = topic.is_compacted ? seen.key : std::to_string(seen.offset);
    seen.value ? static_cast<void>(ids[name] = seen.id) : static_cast<void>(ids.erase(name));
  }
  return ids;
}

// The day ends with a promotion, or with a failover from a region that goes on, and its failback.
class Mirrors final : public Workload {
 public:
  explicit Mirrors(Day& day) : day_(day), centre_(*day.centre), fails_back_(day.dice.one_in(3)) {
    create_link(day, "mirrors", {});
  }

  void await(const Ends& ends) override { await_positions(day_, "mirrors", ends); }

  void stop() override {
    if (day_.has(Feature::kTransactions) && day_.dice.one_in(2)) {
      const Handle stray = write_in_transaction(centre_, "orders");
      const KafkaError aborted(rd_kafka_abort_transaction(stray.get(), 10'000));
      os::sleep(3 * kSecond);
    }
    if (!fails_back_) return;
    day_.insist(centre_, "link failover mirrors");
    day_.has_failed_over = true;
    os::sleep(kMinute);
  }

  void audit() override { fails_back_ ? fail_back() : promote(); }

 private:
  void promote() {
    day_.eventually("lost", [&] { return check_topics(day_, centre_); });
    for (const Node* node : centre_.nodes) disks_of(node->machine)[0].sync_time = 500 * kMillisecond;
    day_.insist(centre_, "link promote mirrors");
    std::set<int32_t> writable;
    for (const Nanos end = os::after(kRecovery); !try_promoted(writable); os::sleep(50 * kMillisecond)) {
      if (os::now() > end) found("stalled", "the mirrors are not promoted");
    }
    expect_no_false_repeat(centre_, {"orders", 0});
  }

  // Writes to each partition of `orders` as soon as it is called promoted. Returns true if all partitions
  // are.
  bool try_promoted(std::set<int32_t>& writable) const {
    bool are_promoted = true;
    for (const Json link = day_.insist(centre_, "link describe mirrors --output json").json();
         const Json& one : link["partitions"]) {
      are_promoted &= one["state"] == "promoted" || one["flow"] == "@schemas";
      if (one["state"] != "promoted" || one["topic"] != "orders" ||
          !writable.insert(one["partition"].get<int32_t>()).second)
        continue;
      if (const ErrorCode error =
              produce_at_leader(centre_, {"orders", one["partition"]}, filler_batch()).error;
          error != ErrorCode::kNone)
        found("broken promise", "a promoted partition refuses a record with error {}",
              static_cast<int>(error));
    }
    return are_promoted;
  }

  Complaint find_unsaved(const Contents& before, const Contents& after) const {
    std::set<uint64_t> readable;
    for (const auto& [name, partitions] : after)
      for (const Seen& seen : partitions | std::views::join) readable.insert(seen.id);
    for (const auto& [name, partitions] : before) {
      for (const std::vector<Seen>& records : partitions) {
        for (const auto& [key, id] : essence_of(day_.ledger.topic(name), records))
          if (!readable.contains(id))
            return fmt::format("the failback has not saved the record {} of {}", id, name);
      }
    }
    return {};
  }

  void fail_back() {
    Words topics = topic_names(day_);
    std::erase(topics, "clicks");  // its records expire meanwhile
    const Cluster& region = day_.region;
    day_.insist(region, "link create back --source {} --topic {} {}", centre_.bootstrap(),
                fmt::join(topics, " --topic "), day_.has(Feature::kTls) ? "--credentials admin" : "");
    Result<Contents> before = fail(Errc::kIo, "");
    day_.eventually("stalled",
                    [&] { return (before = read_topics(region, topics)) ? "" : before.error().message; });
    // The failover may have come before the mirror got the partitions that were added last.
    const client::Metadata promoted = day_.metadata(centre_);
    for (const auto& [name, partitions] : *before) {
      if (const auto* there = promoted.find(name); there && there->partitions.size() < partitions.size())
        day_.insist(centre_, "topic add-partitions {} -p {}", name, partitions.size());
    }
    const Json cuts = day_.insist(region, "link failback back --output json").json();
    Words readable = topics;
    for (const Json& cut : cuts) {
      for (const char* side : {"saved_topic", "kept_topic"})
        if (cut[side].is_string() && std::ranges::count(readable, cut[side].get<std::string>()) == 0)
          readable.push_back(cut[side]);
    }
    day_.eventually("lost", [&] {
      const auto theirs = read_topics(centre_, topics), own = read_topics(region, readable);
      if (!theirs || !own) return (theirs ? own : theirs).error().message;
      if (const Complaint lost = find_unsaved(*before, *own); !lost.empty()) return lost;
      for (const auto& [name, partitions] : *theirs) {
        for (size_t i = 0; i < partitions.size(); ++i) {
          if (essence_of(day_.ledger.topic(name), partitions[i]) !=
              essence_of(day_.ledger.topic(name), own->at(name).at(i)))
            return fmt::format("after the failback {}-{} is not the same in both clusters", name, i);
        }
      }
      return Complaint();
    });
  }

  Day& day_;
  const Cluster& centre_;
  const bool fails_back_;
};

class Gathering final : public Workload {
 public:
  explicit Gathering(Day& day) : day_(day), has_filter_(day.dice.one_in(2)) {
    day.insist(*day.centre,
               "topic create gathered -p 2 -c segment.ms=15000 -c retention.ms=-1 --if-not-exists");
    Json flow = {{"mode", "gather"}, {"into", "gathered"}};
    if (has_filter_) flow["filter"] = kOddFilter;
    create_link(day, "gathering", flow);
  }

  void await(const Ends& ends) override { await_positions(day_, "gathering", ends); }

  void audit() override {
    day_.eventually("lost", [&] {
      auto contents = read_topics(*day_.centre, {"gathered"});
      if (!contents) return contents.error().message;
      // A filter turns a table's unwanted values into tombstones without headers.
      for (std::vector<Seen>& records : contents->at("gathered"))
        std::erase_if(records, [this](const Seen& seen) {
          return has_filter_ && day_.has(Feature::kCompaction) && !seen.value && seen.id == UINT64_MAX;
        });
      return day_.ledger.check_gathered(
          "the gathered topic", contents->at("gathered"), day_.ledger.ends(), [this](const Record& record) {
            return !has_filter_ || record.is_odd() ||
                   (!record.value && day_.ledger.topic(record.partition.first).is_compacted);
          });
    });
  }

 private:
  Day& day_;
  const bool has_filter_;
};

void expect_keys_together(const std::string& topic, const std::vector<std::vector<Seen>>& partitions) {
  std::map<std::string, const void*> homes;
  for (const std::vector<Seen>& partition : partitions) {
    for (const Seen& seen : partition) {
      if (homes.try_emplace(seen.key, &partition).first->second != &partition)
        found("changed", "the key {} is in two partitions of {}", seen.key, topic);
    }
  }
}

class Replays final : public Workload {
 public:
  explicit Replays(Day& day) : day_(day) {}

  void do_chore(Dice& dice) override {
    const Topic topic = dice.pick(day_.ledger.topics());
    const bool has_filter = dice.one_in(3);
    const TimestampMs from = dice.one_in(2) ? wall_ms() - static_cast<TimestampMs>(dice.below(120'000)) -
                                                  kLargestClockShift / kMillisecond
                                            : 0;
    std::string options = has_filter ? fmt::format("--filter '{}'", kOddFilter) : "";
    if (from > 0) options += fmt::format(" --from {}", from);
    const bool has_own_partitions = dice.one_in(3);
    std::string target;
    Ends ends;
    // A replay that is repeated copies the records again, so each attempt has its own target.
    day_.eventually("failed command", [&] {
      target = fmt::format("replayed{}", ++attempts_);
      if (has_own_partitions)
        day_.insist(day_.region, "topic create {} -p {} --if-not-exists", target, topic.partitions + 5);
      ends = day_.ledger.ends();
      return run_tool(day_.region.command(
                          fmt::format("replay {} --into {} {} --wait", topic.name, target, options)),
                      {}, 20 * kMinute)
          .complaint();
    });
    const auto is_wanted = [&](const Record& record) {
      return record.partition.first == topic.name && record.timestamp >= from &&
             (!has_filter || record.is_odd());
    };
    day_.eventually(
        "broken promise",
        [&] {
          const auto contents = read_topics(day_.region, {target});
          if (!contents) return contents.error().message;
          if (has_own_partitions) expect_keys_together(target, contents->at(target));
          return day_.ledger.check_gathered("the replay into " + target, contents->at(target), ends,
                                            is_wanted);
        },
        kStall);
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
