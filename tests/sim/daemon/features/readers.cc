// Reads a span of time of each topic with `tributary consume`, and with the search of the console.
#include "features/features.h"

namespace tributary::sim::daemon {
namespace {

using Places = std::set<std::pair<int32_t, Offset>>;

class Readers final : public Workload {
 public:
  explicit Readers(Day& day) : day_(day) {}

  void audit() override {
    for (const Topic& topic : day_.ledger.topics()) read_span(topic, false);
    read_span(day_.dice.pick(day_.ledger.topics()), true);
  }

 private:
  void read_span(const Topic& topic, bool searches) {
    const Nanos back = day_.dice.pick({4 * kHour, os::now(), os::now()});
    from_ = wall_ms() - static_cast<TimestampMs>(day_.dice.below(static_cast<uint64_t>(back))) / kMillisecond;
    // Then only records from fast clocks are earlier in the log, and in the span.
    if (const auto& known = day_.ledger.placed({topic.name, 0}); !known.empty() && day_.dice.one_in(2))
      from_ = std::min(wall_ms(), known.rbegin()->second->timestamp);
    until_ =
        from_ + 1 + static_cast<TimestampMs>(day_.dice.below(static_cast<uint64_t>(wall_ms() - from_) + 1));
    if (day_.dice.one_in(2)) until_ += kHour / kMillisecond;
    Places places;
    day_.eventually(
        "failed command", [&] { return searches ? search(topic, places = {}) : consume(topic, places = {}); },
        kStall);
    check(searches ? "a search" : "tributary consume", topic, places);
  }

  Complaint consume(const Topic& topic, Places& places) const {
    const Outcome read =
        day_.region.tool("consume {} -o @{}:{} --read-committed -f '%p %o\\n'", topic.name, from_, until_);
    std::istringstream lines(read.output);
    for (std::pair<int32_t, Offset> place; lines >> place.first >> place.second;) places.insert(place);
    return read.complaint();
  }

  Complaint search(const Topic& topic, Places& places) const {
    const std::string path = fmt::format("/v1/topics/{}/records?order={}&from={}&to={}&limit=1000",
                                         topic.name, day_.dice.pick({"newest", "oldest"}), from_, until_);
    for (std::string cursor;;) {
      const Outcome page = day_.region.http(*day_.dice.pick(day_.region.brokers()), path + cursor);
      if (!page) return page.complaint();
      const Json result = page.json();
      if (!result["unscanned"].empty()) return "a search leaves offsets out: " + result["unscanned"].dump();
      for (const Json& record : result["records"]) places.emplace(record["partition"], record["offset"]);
      if (result["cursor"].is_null()) return {};
      cursor = "&cursor=" + result["cursor"].get<std::string>();
    }
  }

  void check(const std::string& reader, const Topic& topic, const Places& places) const {
    const auto is_wanted = [&](const Record& record) {
      return record.partition.first == topic.name && record.timestamp >= from_ && record.timestamp < until_;
    };
    for (const auto& [index, offset] : places) {
      const auto& known = day_.ledger.placed({topic.name, index});
      if (!known.contains(offset) || !known.at(offset)->is_committed() || !is_wanted(*known.at(offset)))
        found("changed", "{} from {} to {} gets offset {} of {}-{}", reader, from_, until_, offset,
              topic.name, index);
    }
    const Complaint complaint =
        day_.ledger.check_skips(reader, day_.ledger.ends(), [&](Offset offset, const Record& record) {
          return !is_wanted(record) || places.contains({record.partition.second, offset});
        });
    if (!complaint.empty()) found("skipped", "from {} to {}, {}", from_, until_, complaint);
  }

  Day& day_;
  TimestampMs from_ = 0, until_ = 0;
};

}  // namespace

Work run_readers(Day& day) { return std::make_unique<Readers>(day); }

}  // namespace tributary::sim::daemon
