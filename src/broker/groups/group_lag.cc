#include "groups/group_lag.h"

#include "partitions/partition_manager.h"
#include "shard/endpoint.h"
#include "tributary/base/assert.h"

namespace tributary::broker {
namespace {

bool has_remote_storage(const control::Image& image, const std::string& topic) {
  const control::ConfigMap* configs = image.find_config(control::ResourceType::kTopic, topic);
  if (configs == nullptr) return false;
  const auto found = configs->find("remote.storage.enable");
  return found != configs->end() && found->second == "true";
}

int64_t known_ms(const link::LagSum& sum) {
  return sum.total() && (sum.records == 0 || sum.ms > 0) ? sum.ms : -1;
}

}  // namespace

GroupLag::GroupLag(GroupService& service)
    : service_(service), interval_ms_(service.node.values->get_long("group.lag.interval.ms")) {}

void GroupLag::measure() {
  if (awaited_ > 0 || !service_.partitions.manager->image()->find_topic(kOffsetsTopic)) return;
  awaited_ = 1;
  began_ns_ = node_.clock.monotonic_ns();
  read_lag_offsets(service_,
                   static_cast<size_t>(node_.values->get_long("group.lag.max.offsets.per.partition")),
                   [this](LagOffsets offsets) { take(std::move(offsets)); });
}

void GroupLag::refresh() {
  if (interval_ms_ > 0 && node_.clock.monotonic_ns() >= fresh_until_ns_) measure();
}

void GroupLag::take(LagOffsets offsets) {
  TRIBUTARY_ASSERT(awaited_ == 1, "two rounds run at a time");
  offsets_ = std::move(offsets);
  image_ = service_.partitions.manager->image();
  now_ = node_.clock.wall_ms();
  for (auto& [id, partition] : partitions_) partition.begin_round();
  for (auto& [names, all] : offsets_.by_group_and_topic) {
    const control::TopicPtr topic = image_->find_topic(names.second);
    std::erase_if(all, [&](const auto& one) {
      return !topic || static_cast<size_t>(one.partition) >= topic->partitions.size();
    });
    for (const auto& one : all) partitions_[{topic->id, one.partition}].add_committed(one.offset);
  }
  for (auto at = partitions_.begin(); at != partitions_.end();)
    at = at->second.drop_unused() ? partitions_.erase(at) : std::next(at);
  ask_leaders();
  one_answered();
}

void GroupLag::ask_leaders() {
  std::map<NodeId, LagProbe::Partitions> by_leader;
  for (auto& [id, partition] : partitions_) {
    const control::TopicPtr topic = image_->find_topic(id.first);
    by_leader[topic->partitions[static_cast<size_t>(id.second)].leader].insert(
        {{topic->name, id.second}, {&partition, has_remote_storage(*image_, topic->name)}});
  }
  std::erase_if(probes_, [&](const auto& probe) { return !by_leader.contains(probe.first); });
  for (auto& [leader, partitions] : by_leader) {
    const auto broker = image_->find_broker(leader);
    const auto* address = broker ? endpoint_on(*broker, node_.inter_broker_listener) : nullptr;
    if (address == nullptr) continue;
    ++awaited_;
    LagProbe& probe = probes_.try_emplace(leader, node_.brokers()).first->second;
    probe.run(address_of(leader, *address), std::move(partitions), now_, [this] { one_answered(); });
  }
}

// The advertised address of a single node may work only for its clients, as outside a container. With TLS,
// the certificate names that address.
Endpoint GroupLag::address_of(NodeId broker, const control::EndpointImage& advertised) const {
  const auto own = std::ranges::find(node_.listeners, advertised.listener, &net::BoundListener::name);
  if (broker != node_.node_id || !node_.is_single_node || own == node_.listeners.end() || own->tls)
    return {"", advertised.host, advertised.port};
  return {"", is_every_interface(own->host) ? "127.0.0.1" : own->host, own->port};
}

void GroupLag::one_answered() {
  constexpr int64_t kFreshNs = 5'000'000'000, kPausePerRound = 20;
  TRIBUTARY_ASSERT(awaited_ > 0);
  if (--awaited_ > 0) return;
  publish();
  const int64_t now_ns = node_.clock.monotonic_ns();
  fresh_until_ns_ = now_ns + std::max(kFreshNs, kPausePerRound * (now_ns - began_ns_));
  offsets_ = {};
  image_.reset();
}

void GroupLag::publish() {
  Report report{{}, offsets_.incomplete, node_.clock.monotonic_ns()};
  const auto before = last_report();
  for (const auto& [names, all] : offsets_.by_group_and_topic) {
    if (all.empty()) continue;
    const Uuid topic = image_->find_topic(names.second)->id;
    Row row{names.first, names.second};
    const bool is_known = before && before->watches.contains(row.group);
    ProgressWatch& watch =
        report.watches.try_emplace(row.group, is_known ? &before->watches.at(row.group) : nullptr, now_)
            .first->second;
    for (const auto& one : all) {
      const auto lag = partitions_.at({topic, one.partition}).lag_of(one.offset, now_, one.finished);
      row.sum.add(lag);
      watch.add(row.topic, one, lag);
    }
    report.rows.push_back(std::move(row));
  }
  for (auto& [group, watch] : report.watches) watch.end_round();
  const auto lags = by_group(report.rows);
  const Lock lock(mutex_);
  history_.add(lags, now_, report.incomplete == 0);
  report_ = std::make_shared<const Report>(std::move(report));
}

std::vector<LagHistory::Lag> GroupLag::by_group(const std::vector<Row>& rows) {
  std::map<std::string_view, link::LagSum> sums;
  for (const Row& row : rows) sums[row.group].add(row.sum);
  std::vector<LagHistory::Lag> lags;
  lags.reserve(sums.size());
  for (const auto& [group, sum] : sums)
    lags.push_back({group, sum.total().value_or(-1), known_ms(sum), sum.deleted});
  return lags;
}

int64_t GroupLag::deleted_of(std::string_view group) const {
  const Lock lock(mutex_);
  return history_.deleted_of(group);
}

std::vector<LagHistory::Point> GroupLag::history_of(std::string_view group, size_t most_points) const {
  const Lock lock(mutex_);
  return history_.of(group, most_points);
}

std::shared_ptr<const GroupLag::Report> GroupLag::last_report() const {
  const Lock lock(mutex_);
  return report_;
}

std::optional<reports::GroupProgress> GroupLag::progress_of(std::string_view group) const {
  constexpr uint32_t kShortestTrendSeconds = 60, kTrendSeconds = 120;
  const Lock lock(mutex_);
  if (!report_) return std::nullopt;
  const auto watch = report_->watches.find(group);
  const auto points = history_.of(group, SIZE_MAX);
  if (watch == report_->watches.end() || points.empty()) return std::nullopt;
  reports::GroupProgress progress{.age_ms = (node_.clock.monotonic_ns() - report_->made_ns) / 1'000'000,
                                  .last = points.back().told(),
                                  .deleted_unread = history_.deleted_of(group),
                                  .moved = watch->second.moved(),
                                  .standstill = watch->second.standstill()};
  for (const LagHistory::Point& point : points) {
    const uint32_t age = points.back().time - point.time;
    if (age >= (progress.earlier.time < 0 ? kShortestTrendSeconds : kTrendSeconds))
      progress.earlier = point.told();
  }
  return progress;
}

reports::Activity<reports::TopicReader> GroupLag::readers_of(std::string_view topic) const {
  const auto report = last_report();
  reports::Activity<reports::TopicReader> told{.is_off = interval_ms_ == 0};
  if (!report) return told;
  told.is_partial = report->incomplete > 0;
  for (const Row& row : report->rows) {
    if (row.topic == topic)
      told.items.push_back({row.group, row.sum.total().value_or(-1), known_ms(row.sum)});
  }
  return told;
}

void GroupLag::show(MetricSink& sink) const {
  constexpr int64_t kLongestRoundMs = 60'000;
  const auto report = last_report();
  if (!report || (node_.clock.monotonic_ns() - report->made_ns) / 1'000'000 > interval_ms_ + kLongestRoundMs)
    return;
  sink.gauge("tributary_consumergroup_lag_incomplete",
             "Partitions of __consumer_offsets with groups whose lag is not measured.", {},
             static_cast<double>(report->incomplete));
  for (const auto& [group, topic, row] : report->rows) {
    const Labels labels = {{"consumergroup", group}, {"topic", topic}};
    sink.gauge("tributary_consumergroup_lag_unknown_partitions",
               "Partitions excluded from the lag because their leader has not responded or the committed "
               "offset is after the log end.",
               labels, static_cast<double>(row.unknown));
    const int64_t deleted = row.deleted - row.doubtful;
    if (deleted > 0 || row.unknown == 0)
      sink.gauge("tributary_consumergroup_deleted_unread_offsets",
                 "Offsets that were deleted before the group read them. They are counted until the group "
                 "commits again.",
                 labels, static_cast<double>(deleted));
    if (row.records == 0 && row.unknown > 0) continue;
    sink.gauge("kafka_consumergroup_lag_sum",
               "Consumer lag in offsets, from the group's first unread record to the end of the log, summed "
               "over all partitions.",
               labels, static_cast<double>(row.records));
    if (row.ms == 0 && row.records > 0) continue;
    sink.gauge("tributary_consumergroup_lag_seconds",
               "Consumer lag in seconds: time since the group's oldest unread record arrived.", labels,
               static_cast<double>(row.ms) / 1e3);
  }
}

}  // namespace tributary::broker
