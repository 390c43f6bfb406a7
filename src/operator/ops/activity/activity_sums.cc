#include "activity/activity_sums.h"

#include <algorithm>

namespace tributary::ops {
namespace {

std::optional<double> thousandths(int64_t number) {
  return number < 0 ? std::nullopt : std::optional(static_cast<double>(number) / 1e3);
}

std::optional<int64_t> if_known(int64_t number) { return number < 0 ? std::nullopt : std::optional(number); }

ActivitySample to_activity_sample(const reports::Sample& told) {
  const auto rate = [](int64_t number) { return thousandths(number).value_or(0); };
  const Rates rates{rate(told.records_in), rate(told.bytes_in), rate(told.bytes_out), rate(told.requests)};
  return {told.time, rates, thousandths(told.produce_p50_us), thousandths(told.produce_p99_us), {}};
}

struct SampleSum {
  ActivitySample sample;
  std::vector<int32_t> brokers;  // by id

  void add(int32_t broker, const ActivitySample& one) {
    if (!brokers.empty() && brokers.back() == broker) return;
    brokers.push_back(broker);
    sample.time = one.time;
    sample.rates.records_in += one.rates.records_in;
    sample.rates.bytes_in += one.rates.bytes_in;
    sample.rates.bytes_out += one.rates.bytes_out;
    sample.rates.requests += one.rates.requests;
    sample.produce_p50_ms = std::max(sample.produce_p50_ms, one.produce_p50_ms);
    sample.produce_p99_ms = std::max(sample.produce_p99_ms, one.produce_p99_ms);
  }
};

// Returns how many sums at this end lack a broker, or 0 if they are more than `most`.
size_t ragged_sums(const auto& begin, const auto& end, size_t brokers, size_t most) {
  const auto whole =
      std::find_if(begin, end, [&](const auto& sum) { return sum.second.brokers.size() == brokers; });
  const auto count = static_cast<size_t>(std::distance(begin, whole));
  return whole != end && count <= most ? count : 0;
}

BrokerActivity to_broker_activity(int32_t id, const reports::Activity<reports::Sample>& told) {
  const ActivitySample last = told.items.empty() ? ActivitySample{} : to_activity_sample(told.items.back());
  return {id, last.rates, last.produce_p99_ms, std::max<int64_t>(told.connections, 0),
          if_known(told.size_bytes)};
}

GroupActivity to_group_activity(const reports::GroupLags& told) {
  GroupActivity activity;
  for (const auto& point : told.points)
    activity.history.push_back({point.time, if_known(point.records), thousandths(point.ms)});
  activity.last = activity.history.back();
  activity.deleted_unread = if_known(told.deleted_unread.value_or(-1));
  return activity;
}

}  // namespace

ClusterActivity sum_samples(const ActivityReports<reports::Sample>& reports,
                            const std::vector<int32_t>& silent) {
  constexpr size_t kRaggedAtBegin = 5, kRaggedAtEnd = 2;
  ClusterActivity activity{kSampleIntervalMs, {}, {}};
  std::map<TimestampMs, SampleSum> sums;
  std::set<int32_t> all(silent.begin(), silent.end());
  size_t with_samples = 0;
  for (const auto& [broker, told] : reports) {
    all.insert(broker);
    with_samples += told.front().items.empty() ? 0 : 1;
    activity.brokers.push_back(to_broker_activity(broker, told.front()));
    for (const reports::Sample& row : told.front().items) sums[row.time].add(broker, to_activity_sample(row));
  }
  for (size_t left = ragged_sums(sums.begin(), sums.end(), with_samples, kRaggedAtBegin); left > 0; --left)
    sums.erase(sums.begin());
  for (size_t left = ragged_sums(sums.rbegin(), sums.rend(), with_samples, kRaggedAtEnd); left > 0; --left)
    sums.erase(std::prev(sums.end()));
  for (auto& [time, sum] : sums) {
    std::ranges::set_difference(all, sum.brokers, std::back_inserter(sum.sample.missing_brokers));
    activity.samples.push_back(std::move(sum.sample));
  }
  return activity;
}

std::map<std::string, TopicActivity> sum_topics(const ActivityReports<reports::TopicTally>& reports,
                                                TimestampMs now) {
  struct Sum {
    TopicActivity activity;
    int64_t partitions = 0, led = 0;
  };
  std::map<std::string_view, Sum> sums;
  const auto add = [&](const reports::TopicTally& row) {
    Sum& sum = sums[row.topic];
    TopicActivity& topic = sum.activity;
    sum.partitions = std::max(sum.partitions, row.partitions);
    sum.led = capped_sum(sum.led, row.led);
    topic.size_bytes = capped_sum(topic.size_bytes, row.bytes);
    topic.records = capped_sum(topic.records, row.offsets);
    topic.records_in_total = capped_sum(topic.records_in_total, row.records_in);
    topic.bytes_in_total = capped_sum(topic.bytes_in_total, row.bytes_in);
    topic.bytes_out_total = capped_sum(topic.bytes_out_total, row.bytes_out);
    topic.time = now;
  };
  for (const auto& [broker, told] : reports) {
    for (const auto& report : told) std::ranges::for_each(report.items, add);
  }
  std::map<std::string, TopicActivity> topics;
  for (const auto& [name, sum] : sums) {
    if (sum.led == sum.partitions) topics.emplace_hint(topics.end(), name, sum.activity);
  }
  return topics;
}

std::map<std::string, GroupActivity> choose_lags(const ActivityReports<reports::GroupLags>& reports,
                                                 const std::vector<std::vector<std::string>>& asked) {
  std::map<std::string, GroupActivity> groups;
  for (const auto& [broker, told] : reports) {
    for (size_t question = 0; question < told.size(); ++question) {
      for (const reports::GroupLags& row : told[question].items) {
        if (row.place >= asked[question].size() || row.points.empty()) continue;
        GroupActivity activity = to_group_activity(row);
        GroupActivity& known = groups[asked[question][row.place]];
        if (known.history.empty() || known.last.time < activity.last.time) known = std::move(activity);
      }
    }
  }
  return groups;
}

}  // namespace tributary::ops
