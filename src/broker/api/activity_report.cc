#include "api/activity_report.h"

#include <fmt/ranges.h>

#include "activity/partition_walk.h"
#include "activity/traffic_sampler.h"
#include "api/services.h"
#include "archive/archive_service.h"
#include "archive/hourly_writer.h"
#include "archive/shard_archive.h"
#include "groups/group_lag.h"

namespace tributary::broker {
namespace {

using ActivityQuestion = nlohmann::json;

// Like in_parts(), but for thousands of rows, which it takes as text. No row has more than a few KiB.
class RowWriter {
 public:
  explicit RowWriter(std::string_view fields = {}) : head_(fmt::format(R"({{{}"items":[)", fields)) {}

  void add(std::string_view cells) {
    constexpr size_t kFullPart = 16'000;
    if (rows_.size() >= kFullPart) end_part();
    rows_.append(rows_.empty() ? "[" : ",[").append(cells).append("]");
  }
  ReportParts finish() {
    end_part();
    return std::move(parts_);
  }

 private:
  void end_part() { parts_.push_back(head_ + std::exchange(rows_, {}) + "]}"); }

  const std::string head_;
  std::string rows_;
  ReportParts parts_;
};

int64_t asked_number(const ActivityQuestion& question, const char* name, int64_t most) {
  const auto found = question.find(name);
  if (found == question.end() || !found->is_number_integer()) return most;
  return std::clamp<int64_t>(found->get<int64_t>(), 1, most);
}

// Leaves out the elements of other types.
template <typename Value>
std::vector<Value> asked_list(const ActivityQuestion& question, const char* name) {
  std::vector<Value> values;
  const auto found = question.find(name);
  if (found == question.end() || !found->is_array()) return values;
  for (const auto& one : *found) {
    if (std::is_integral_v<Value> ? one.is_number_integer() : one.is_string())
      values.push_back(one.template get<Value>());
  }
  return values;
}

// ---- samples

void tell_samples(Shard& shard, const ActivityQuestion& question, TakeReport done) {
  auto& services = shard.services();
  const TimestampMs since = services.node.clock.wall_ms() - asked_number(question, "minutes", 30) * 60'000;
  services.activity.ask_size(
      *shard.image(), [&services, since, done = std::move(done)](uint64_t size) mutable {
        net::post(services.node.disk_pool, [&services, since, size, done = std::move(done)] {
          RowWriter rows(
              fmt::format(R"("connections":{},"size_bytes":{},)", services.activity.connections(), size));
          for (const TrafficSample& one : services.activity.samples_after(since))
            rows.add(fmt::format("{},{:.0f},{:.0f},{:.0f},{:.0f},{},{}", one.time, one.records_in * 1e3,
                                 one.bytes_in * 1e3, one.bytes_out * 1e3, one.requests * 1e3,
                                 one.produce_p50_us, one.produce_p99_us));
          done(rows.finish());
        });
      });
}

// ---- topics

struct TopicTally {
  control::TopicPtr topic;
  uint64_t replicas = 0, led = 0, bytes = 0, records_in = 0, bytes_in = 0, bytes_out = 0;
  int64_t offsets = 0;

  // The counters of a replica stay when it no longer leads, and consumers may read from a follower.
  void add(replica::Partition& partition) {
    ++replicas;
    records_in += partition.counters().messages_in.value();
    bytes_in += partition.counters().bytes_in.value();
    bytes_out += partition.counters().bytes_out.value();
    if (!partition.is_leader()) return;
    ++led;
    bytes += partition.log().size_bytes();
    offsets += std::max<int64_t>(partition.high_watermark() - partition.log().start_offset(), 0);
  }
};

ReportParts topic_rows(const std::vector<TopicTally>& tallies) {
  RowWriter rows;
  for (const TopicTally& one : tallies) {
    // No name of a topic needs an escape.
    if (one.replicas > 0)
      rows.add(fmt::format(R"("{}",{},{},{},{},{},{},{})", one.topic->name, one.topic->partitions.size(),
                           one.led, one.bytes, one.offsets, one.records_in, one.bytes_in, one.bytes_out));
  }
  return rows.finish();
}

void tell_topics(Shard& shard, const ActivityQuestion& question, TakeReport done) {
  const auto tallies = std::make_shared<std::vector<TopicTally>>();
  std::vector<PartitionRange> ranges;
  const auto add = [&](const control::TopicPtr& topic) {
    if (!topic) return;
    tallies->push_back({topic});
    ranges.push_back(PartitionRange::all_of(*topic));
  };
  const auto names = asked_list<std::string>(question, "topics");
  if (!question.contains("topics")) shard.image()->for_each_topic(add);
  for (const std::string& name : std::set(names.begin(), names.end())) add(shard.image()->find_topic(name));
  walk_partitions(
      shard.node(), std::move(ranges),
      [tallies](Shard&, size_t topic, replica::Partition& partition) { (*tallies)[topic].add(partition); },
      [&pool = shard.node().disk_pool, tallies, done = std::move(done)]() mutable {
        net::post(pool, [tallies, done = std::move(done)] { done(topic_rows(*tallies)); });
      });
}

// ---- partitions

// The shards fill it, and then the disk pool looks up the times.
class LeaderRows : public std::enable_shared_from_this<LeaderRows> {
 public:
  static constexpr size_t kMostTimes = 200, kMostLookups = 4096;

  LeaderRows(ArchiveService& archive, std::vector<TimestampMs> times, TakeReport done)
      : archive_(archive),
        times_(std::move(times)),
        done_(std::move(done)),
        writer_(archive.archiver ? R"("has_archive":true,)" : "") {}

  void add(Shard& shard, const replica::Partition& partition) {
    if (!partition.is_leader()) return;
    const storage::Log& log = partition.log();
    const std::optional<ArchiveLag> archived = shard.archive().lag_of(partition);
    const ArchiveLag lag = archived.value_or(ArchiveLag{});
    const TimestampMs hourly = lag.is_hourly ? archive_.hourly_writer->complete_until(lag) : -1;
    Row& row = rows_.emplace_back();
    row.cells = {partition.name().partition,
                 static_cast<int64_t>(log.size_bytes()),
                 log.start_offset(),
                 partition.high_watermark(),
                 log.max_timestamp_so_far(),
                 archived ? 1 : 0,
                 lag.archived,
                 lag.expected.from,
                 lag.expected.until,
                 hourly};
    for (const TimestampMs time : times_)
      row.lookups.push_back(
          log.plan_timestamp_lookup(std::max<TimestampMs>(time, 0), partition.high_watermark()));
  }

  void finish() {
    constexpr int64_t kLongestLookupsNs = 1'000'000'000;
    end_ns_ = node_.clock.monotonic_ns() + kLongestLookupsNs;
    go_on_later();
  }

 private:
  struct Row {
    std::vector<int64_t> cells;
    std::vector<Result<storage::TimestampLookup>> lookups;
  };

  void go_on_later() {
    net::post(node_.disk_pool, [self = shared_from_this()] { self->go_on(); });
  }

  // Syncs and cold reads get their turn after each partition that needed the disk.
  void go_on() {
    while (next_ < rows_.size()) {
      Row& row = rows_[next_++];
      for (auto& lookup : row.lookups) {
        const storage::OffsetAndTimestamp found = look_up(lookup);
        row.cells.insert(row.cells.end(), {found.offset, found.timestamp});
      }
      writer_.add(fmt::to_string(fmt::join(row.cells, ",")));
      if (!row.lookups.empty()) return go_on_later();
    }
    done_(writer_.finish());
  }

  storage::OffsetAndTimestamp look_up(Result<storage::TimestampLookup>& lookup) const {
    if (!lookup || node_.clock.monotonic_ns() > end_ns_) return {};
    return lookup->execute(storage::ReadMode::kBlocking).value_or(storage::OffsetAndTimestamp{});
  }

  ArchiveService& archive_;
  Node& node_ = archive_.node;
  const std::vector<TimestampMs> times_;
  const TakeReport done_;
  std::vector<Row> rows_;
  size_t next_ = 0;
  int64_t end_ns_ = 0;
  RowWriter writer_;
};

void tell_partitions(Shard& shard, const ActivityQuestion& question, TakeReport done) {
  const auto name = question.find("topic");
  const control::TopicPtr topic = name != question.end() && name->is_string()
                                      ? shard.image()->find_topic(name->get<std::string>())
                                      : nullptr;
  std::vector<PartitionRange> ranges;
  for (const int64_t index : asked_list<int64_t>(question, "partitions")) {
    if (topic && index >= 0 && index < std::ssize(topic->partitions))
      ranges.push_back({topic->id, static_cast<int32_t>(index), static_cast<int32_t>(index + 1)});
  }
  auto times = asked_list<TimestampMs>(question, "times");
  if (times.size() > LeaderRows::kMostTimes || times.size() * ranges.size() > LeaderRows::kMostLookups)
    return done(as_fault(fmt::format("the request may name {} times, and {} for all partitions together",
                                     LeaderRows::kMostTimes, LeaderRows::kMostLookups)));
  const auto rows = std::make_shared<LeaderRows>(shard.services().archive, std::move(times), std::move(done));
  walk_partitions(
      shard.node(), std::move(ranges),
      [rows](Shard& owner, size_t, replica::Partition& partition) { rows->add(owner, partition); },
      [rows] { rows->finish(); });
}

// ---- lag

ReportParts lag_rows(const GroupLag& lag, const std::vector<std::string>& groups, size_t most_points) {
  RowWriter rows(lag.interval_ms() == 0 ? R"("is_off":true,)" : "");
  std::set<std::string_view> told;
  for (size_t i = 0; i < groups.size(); ++i) {
    if (!told.insert(groups[i]).second) continue;
    const auto points = lag.history_of(groups[i], most_points);
    std::string cells = std::to_string(i);
    for (const LagHistory::Point& point : points) {
      const int64_t ms = point.seconds < 0 ? -1 : std::llround(point.seconds * 1e3);
      cells += fmt::format(",{},{},{}", int64_t{point.time} * 1000, point.records, ms);
    }
    // Earlier versions of the tool ignore a cell behind the points.
    if (!points.empty()) rows.add(fmt::format("{},{}", cells, lag.deleted_of(groups[i])));
  }
  return rows.finish();
}

void tell_lag(Shard& shard, const ActivityQuestion& question, TakeReport done) {
  auto& services = shard.services();
  GroupLag& lag = *services.groups.lag;
  net::post(services.node.control, [&lag] { lag.refresh(); });
  const auto points = static_cast<size_t>(asked_number(question, "points", LagHistory::kMostOfGroup));
  net::post(services.node.disk_pool, [&lag, groups = asked_list<std::string>(question, "groups"), points,
                                      done = std::move(done)] { done(lag_rows(lag, groups, points)); });
}

}  // namespace

void ask_activity(Shard& shard, std::string_view key, TakeReport done) {
  const ActivityQuestion question = read_json(key.substr(kActivityKey.size()));
  const auto ask = question.find("ask");
  const auto asks = [&](const char* name) { return ask != question.end() && *ask == name; };
  if (asks("samples")) return tell_samples(shard, question, std::move(done));
  if (asks("topics")) return tell_topics(shard, question, std::move(done));
  if (asks("partitions")) return tell_partitions(shard, question, std::move(done));
  if (asks("lag")) return tell_lag(shard, question, std::move(done));
  done(as_fault("this broker does not know the request; upgrade it"));
}

}  // namespace tributary::broker
