#include "api/activity_report.h"

#include "activity/partition_walk.h"
#include "api/services.h"
#include "archive/archive_service.h"
#include "archive/hourly_writer.h"
#include "groups/group_lag.h"
#include "shard/ask_shard.h"
#include "shares/shard_shares.h"
#include "tributary/reports/activity.h"
#include "tributary/reports/shares.h"

namespace tributary::broker {
namespace {

using reports::TakeParts;

// ---- samples

void tell_samples(Shard& shard, const reports::LastMinutes& asked, TakeParts done) {
  auto& services = shard.services();
  const TimestampMs since =
      services.node.clock.wall_ms() - std::clamp<int64_t>(asked.minutes, 1, 30) * 60'000;
  services.activity.ask_size(
      *shard.image(), [&services, since, done = std::move(done)](uint64_t size) mutable {
        net::post(services.node.disk_pool, [&services, since, size, done = std::move(done)] {
          reports::Activity<reports::Sample> told{static_cast<int64_t>(services.activity.connections()),
                                                  static_cast<int64_t>(size)};
          const auto rate = [](double per_second) { return std::llrint(per_second * 1e3); };
          for (const TrafficSample& one : services.activity.samples_after(since))
            told.items.push_back({one.time, rate(one.records_in), rate(one.bytes_in), rate(one.bytes_out),
                                  rate(one.requests), one.produce_p50_us, one.produce_p99_us});
          done(in_parts(std::move(told)));
        });
      });
}

// ---- topics

// The counters of a replica stay when it no longer leads, and consumers may read from a follower.
void add_to_tally(reports::TopicTally& tally, replica::Partition& partition) {
  if (tally.topic.empty()) tally.topic = partition.name().topic;
  tally.records_in += static_cast<int64_t>(partition.counters().messages_in.value());
  tally.bytes_in += static_cast<int64_t>(partition.counters().bytes_in.value());
  tally.bytes_out += static_cast<int64_t>(partition.counters().bytes_out.value());
  if (!partition.is_leader()) return;
  ++tally.led;
  tally.bytes += static_cast<int64_t>(partition.log().size_bytes());
  tally.offsets += std::max<int64_t>(partition.high_watermark() - partition.log().start_offset(), 0);
}

// A tally gets its name with the first replica, so those without one are left out.
void tell_topics(Shard& shard, const reports::SomeTopics& asked, TakeParts done) {
  const auto told = std::make_shared<reports::Activity<reports::TopicTally>>();
  std::vector<PartitionRange> ranges;
  const auto add = [&](const control::TopicPtr& topic) {
    if (!topic) return;
    told->items.push_back({"", std::ssize(topic->partitions)});
    ranges.push_back(PartitionRange::all_of(*topic));
  };
  const auto names = asked.topics.value_or(std::vector<std::string>());
  if (!asked.topics) shard.image()->for_each_topic(add);
  for (const std::string& name : std::set(names.begin(), names.end())) add(shard.image()->find_topic(name));
  walk_partitions(
      shard.node(), std::move(ranges),
      [told](Shard&, size_t topic, replica::Partition& partition) {
        add_to_tally(told->items[topic], partition);
      },
      [&pool = shard.node().disk_pool, told, done = std::move(done)]() mutable {
        net::post(pool, [told, done = std::move(done)] {
          std::erase_if(told->items, [](const reports::TopicTally& tally) { return tally.topic.empty(); });
          done(in_parts(std::move(*told)));
        });
      });
}

// ---- partitions

// The shards fill it, and then the disk pool looks up the times.
class LeaderRows : public std::enable_shared_from_this<LeaderRows> {
 public:
  static constexpr size_t kMostTimes = 200, kMostLookups = 4096;

  LeaderRows(ArchiveService& archive, std::vector<TimestampMs> times, TakeParts done)
      : archive_(archive),
        times_(std::move(times)),
        done_(std::move(done)),
        told_{.has_archive = archive.archiver != nullptr} {}

  void add(Shard& shard, const replica::Partition& partition) {
    if (!partition.is_leader()) return;
    const storage::Log& log = partition.log();
    const std::optional<ArchiveLag> archived = shard.archive().lag_of(partition);
    const ArchiveLag lag = archived.value_or(ArchiveLag{});
    const TimestampMs hourly = lag.is_hourly ? archive_.hourly_writer->complete_until(lag) : -1;
    told_.items.push_back({partition.name().partition, static_cast<int64_t>(log.size_bytes()),
                           log.start_offset(), partition.high_watermark(), log.max_timestamp_so_far(),
                           archived ? 1 : 0, lag.archived, lag.expected.from, lag.expected.until, hourly});
    auto& lookups = lookups_.emplace_back();
    for (const TimestampMs time : times_)
      lookups.push_back(
          log.plan_timestamp_lookup(std::max<TimestampMs>(time, 0), partition.high_watermark()));
  }

  void finish() {
    constexpr int64_t kLongestLookupsNs = 1'000'000'000;
    end_ns_ = node_.clock.monotonic_ns() + kLongestLookupsNs;
    resume_later();
  }

 private:
  void resume_later() {
    net::post(node_.disk_pool, [self = shared_from_this()] { self->resume(); });
  }

  // Syncs and cold reads get their turn after each partition that needed the disk.
  void resume() {
    if (next_ == lookups_.size() || times_.empty()) return done_(in_parts(std::move(told_)));
    for (auto& lookup : lookups_[next_]) {
      const storage::OffsetAndTimestamp found = look_up(lookup);
      told_.items[next_].found.push_back({found.offset, found.timestamp});
    }
    ++next_;
    resume_later();
  }

  storage::OffsetAndTimestamp look_up(Result<storage::TimestampLookup>& lookup) const {
    if (!lookup || node_.clock.monotonic_ns() > end_ns_) return {};
    return lookup->execute(storage::ReadMode::kBlocking).value_or(storage::OffsetAndTimestamp{});
  }

  ArchiveService& archive_;
  Node& node_ = archive_.node;
  const std::vector<TimestampMs> times_;
  const TakeParts done_;
  reports::Activity<reports::LeaderFacts> told_;
  std::vector<std::vector<Result<storage::TimestampLookup>>> lookups_;  // for each item
  size_t next_ = 0;
  int64_t end_ns_ = 0;
};

void tell_partitions(Shard& shard, const reports::SomePartitions& asked, TakeParts done) {
  const control::TopicPtr topic = shard.image()->find_topic(asked.topic);
  std::vector<PartitionRange> ranges;
  for (const int32_t index : asked.partitions) {
    if (topic && index >= 0 && index < std::ssize(topic->partitions))
      ranges.push_back({topic->id, index, index + 1});
  }
  const auto& times = asked.times;
  if (times.size() > LeaderRows::kMostTimes || times.size() * ranges.size() > LeaderRows::kMostLookups)
    return done(
        reports::as_fault(fmt::format("the request may name {} times, and {} for all partitions together",
                                      LeaderRows::kMostTimes, LeaderRows::kMostLookups)));
  const auto rows = std::make_shared<LeaderRows>(shard.services().archive, times, std::move(done));
  walk_partitions(
      shard.node(), std::move(ranges),
      [rows](Shard& owner, size_t, replica::Partition& partition) { rows->add(owner, partition); },
      [rows] { rows->finish(); });
}

// ---- lag

reports::Parts lag_rows(const GroupLag& lag, const reports::SomeGroups& asked) {
  const auto most_points =
      static_cast<size_t>(std::clamp<int64_t>(asked.points, 1, LagHistory::kMostOfGroup));
  reports::Activity<reports::GroupLags> told{.is_off = lag.interval_ms() == 0};
  std::set<std::string_view> seen;
  for (size_t i = 0; i < asked.groups.size(); ++i) {
    if (!seen.insert(asked.groups[i]).second) continue;
    reports::GroupLags row{i, {}, lag.deleted_of(asked.groups[i])};
    for (const LagHistory::Point& point : lag.history_of(asked.groups[i], most_points))
      row.points.push_back(point.told());
    if (!row.points.empty()) told.items.push_back(std::move(row));
  }
  return in_parts(std::move(told));
}

reports::Parts progress_rows(const GroupLag& lag, const reports::SomeGroups& asked) {
  reports::Activity<reports::GroupProgress> told{.is_off = lag.interval_ms() == 0};
  std::set<std::string_view> seen;
  for (size_t i = 0; i < asked.groups.size(); ++i) {
    if (!seen.insert(asked.groups[i]).second) continue;
    if (auto progress = lag.progress_of(asked.groups[i]))
      told.items.emplace_back(std::move(*progress)).place = i;
  }
  return in_parts(std::move(told));
}

reports::Parts reader_rows(const GroupLag& lag, const reports::OneTopic& asked) {
  return in_parts(lag.readers_of(asked.topic));
}

template <typename Asked>
void tell_of_groups(Shard& shard, reports::Parts (*rows)(const GroupLag&, const Asked&), const Asked& asked,
                    TakeParts done) {
  auto& services = shard.services();
  GroupLag& lag = *services.groups.lag;
  net::post(services.node.control, [&lag] { lag.refresh(); });
  net::post(services.node.disk_pool, [&lag, rows, asked, done = std::move(done)] { done(rows(lag, asked)); });
}

// ---- producers

using Writers = reports::Activity<reports::TopicWriter>;

Writers writers_at(Shard& shard, const Uuid& topic) {
  const ProducerTable& table = shard.services().activity.producers_of(shard.index());
  const int64_t now_ms = shard.now_ns() / 1'000'000;
  Writers told{.is_partial = table.is_partial(now_ms)};
  for (auto& [key, records, bytes, idle_ms] : table.of(topic, now_ms))
    told.items.push_back({std::move(key.client_id), std::move(key.principal), std::move(key.host),
                          std::llrint(records * 1e3), std::llrint(bytes * 1e3), idle_ms});
  return told;
}

void tell_writers(Shard& shard, const reports::OneTopic& asked, TakeParts done) {
  const control::TopicPtr topic = shard.image()->find_topic(asked.topic);
  if (!topic) return done(in_parts(Writers{}));
  ask_shards(
      shard.node(), [id = topic->id](Shard& each) { return writers_at(each, id); },
      [&services = shard.services(), done = std::move(done)](std::vector<Writers>& by_shard) mutable {
        net::post(services.node.disk_pool,
                  [&services, by_shard = std::move(by_shard), done = std::move(done)]() mutable {
                    Writers all{.has_client_metrics = services.client_metrics.has_reports()};
                    for (Writers& some : by_shard) {
                      all.is_partial = all.is_partial || some.is_partial;
                      std::ranges::move(some.items, std::back_inserter(all.items));
                    }
                    done(in_parts(std::move(all)));
                  });
      });
}

void tell_client_metrics(Shard& shard, reports::SomeClients asked, TakeParts done) {
  net::post(shard.node().disk_pool, [&metrics = shard.services().client_metrics, asked = std::move(asked),
                                     done = std::move(done)] { done(in_parts(metrics.tell(asked))); });
}

// ---- share groups

using InFlightRows = std::vector<reports::RecordsInFlight>;

InFlightRows in_flight_at(Shard& shard, const std::string& group) {
  InFlightRows rows;
  for (const SharePartition* partition : shard.shares().all_of(group)) {
    const control::TopicPtr topic = shard.image()->find_topic(partition->key().topic);
    if (!topic || !partition->window()) continue;
    const share::InFlight sum = partition->window()->in_flight();
    rows.push_back({topic->name, partition->key().partition, sum.locked, sum.awaiting_redelivery,
                    sum.awaiting_dead_letter, sum.most_deliveries, sum.most_delivered});
  }
  return rows;
}

void tell_in_flight(Shard& shard, const reports::OneGroup& asked, TakeParts done) {
  ask_shards(
      shard.node(), [group = asked.group](Shard& each) { return in_flight_at(each, group); },
      [&pool = shard.node().disk_pool, done = std::move(done)](std::vector<InFlightRows>& by_shard) mutable {
        net::post(pool, [by_shard = std::move(by_shard), done = std::move(done)]() mutable {
          reports::Activity<reports::RecordsInFlight> all;
          for (InFlightRows& some : by_shard) std::ranges::move(some, std::back_inserter(all.items));
          done(in_parts(std::move(all)));
        });
      });
}

}  // namespace

void ask_activity(Shard& shard, std::string_view question, TakeParts done) {
  using namespace reports;
  const std::string ask = understood<Asking<>>(question).ask;
  if (ask == kSamples.ask) return tell_samples(shard, kSamples.read(question), std::move(done));
  if (ask == kTopicTallies.ask) return tell_topics(shard, kTopicTallies.read(question), std::move(done));
  if (ask == kLeaderFacts.ask) return tell_partitions(shard, kLeaderFacts.read(question), std::move(done));
  if (ask == kGroupLags.ask)
    return tell_of_groups(shard, lag_rows, kGroupLags.read(question), std::move(done));
  if (ask == kGroupProgress.ask)
    return tell_of_groups(shard, progress_rows, kGroupProgress.read(question), std::move(done));
  if (ask == kTopicReaders.ask)
    return tell_of_groups(shard, reader_rows, kTopicReaders.read(question), std::move(done));
  if (ask == kTopicWriters.ask) return tell_writers(shard, kTopicWriters.read(question), std::move(done));
  if (ask == kClientMetrics.ask)
    return tell_client_metrics(shard, kClientMetrics.read(question), std::move(done));
  if (ask == kRecordsInFlight.ask)
    return tell_in_flight(shard, kRecordsInFlight.read(question), std::move(done));
  done(as_fault(kUnknownQuestion));
}

bool asks_for_clients(std::string_view question) {
  const std::string ask = reports::understood<reports::Asking<>>(question).ask;
  return ask == reports::kTopicReaders.ask || ask == reports::kTopicWriters.ask ||
         ask == reports::kClientMetrics.ask || ask == reports::kRecordsInFlight.ask;
}

}  // namespace tributary::broker
