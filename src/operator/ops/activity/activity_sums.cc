#include "activity/activity_sums.h"

#include <algorithm>

namespace tributary::ops {
namespace {

std::optional<double> thousandths(int64_t number) {
  return number < 0 ? std::nullopt : std::optional(static_cast<double>(number) / 1e3);
}

ActivitySample to_activity_sample(const ActivityRow& row) {
  const auto rate = [&](size_t cell) { return thousandths(row.cells[cell]).value_or(0); };
  return {row.cells[0],
          {rate(1), rate(2), rate(3), rate(4)},
          thousandths(row.cells[5]),
          thousandths(row.cells[6]),
          {}};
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
size_t ragged_sums(auto begin, auto end, size_t brokers, size_t most) {
  const auto whole =
      std::find_if(begin, end, [&](const auto& sum) { return sum.second.brokers.size() == brokers; });
  const auto count = static_cast<size_t>(std::distance(begin, whole));
  return whole != end && count <= most ? count : 0;
}

BrokerActivity to_broker_activity(int32_t id, const ActivityReport& report) {
  const ActivitySample last = report.rows.empty() ? ActivitySample{} : to_activity_sample(report.rows.back());
  return {id, last.rates, last.produce_p99_ms, report.connections,
          report.size_bytes < 0 ? std::nullopt : std::optional(report.size_bytes)};
}

GroupActivity to_group_activity(const std::vector<int64_t>& cells) {
  GroupActivity activity;
  for (size_t i = 1; i + 2 < cells.size(); i += 3)
    activity.history.push_back(
        {cells[i], cells[i + 1] < 0 ? std::nullopt : std::optional(cells[i + 1]), thousandths(cells[i + 2])});
  activity.last = activity.history.back();
  if (cells.size() % 3 == 2 && cells.back() >= 0) activity.deleted_unread = cells.back();
  return activity;
}

}  // namespace

ClusterActivity sum_samples(const ActivityInquiry::Reports& reports, const std::vector<int32_t>& silent) {
  constexpr size_t kRaggedAtBegin = 5, kRaggedAtEnd = 2;
  ClusterActivity activity{kSampleIntervalMs, {}, {}};
  std::map<TimestampMs, SampleSum> sums;
  std::set<int32_t> all(silent.begin(), silent.end());
  size_t with_samples = 0;
  for (const auto& [broker, told] : reports) {
    all.insert(broker);
    with_samples += told.front().rows.empty() ? 0 : 1;
    activity.brokers.push_back(to_broker_activity(broker, told.front()));
    for (const ActivityRow& row : told.front().rows) sums[row.cells[0]].add(broker, to_activity_sample(row));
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

std::map<std::string, TopicActivity> sum_topics(const ActivityInquiry::Reports& reports, TimestampMs now) {
  struct Sum {
    TopicActivity activity;
    int64_t partitions = 0, led = 0;
  };
  std::map<std::string_view, Sum> sums;
  const auto add = [&](const ActivityRow& row) {
    Sum& sum = sums[row.name];
    TopicActivity& topic = sum.activity;
    sum.partitions = std::max(sum.partitions, row.cells[0]);
    size_t cell = 1;
    for (int64_t* total : {&sum.led, &topic.size_bytes, &topic.records, &topic.records_in_total,
                           &topic.bytes_in_total, &topic.bytes_out_total})
      *total = capped_sum(*total, row.cells[cell++]);
    topic.time = now;
  };
  for (const auto& [broker, told] : reports) {
    for (const ActivityReport& report : told) std::ranges::for_each(report.rows, add);
  }
  std::map<std::string, TopicActivity> topics;
  for (const auto& [name, sum] : sums) {
    if (sum.led == sum.partitions) topics.emplace_hint(topics.end(), name, sum.activity);
  }
  return topics;
}

std::map<std::string, GroupActivity> choose_lags(const ActivityInquiry::Reports& reports,
                                                 const std::vector<Json>& asked) {
  std::map<std::string, GroupActivity> groups;
  for (const auto& [broker, told] : reports) {
    for (size_t question = 0; question < told.size(); ++question) {
      for (const ActivityRow& row : told[question].rows) {
        const auto place = static_cast<size_t>(row.cells[0]);
        if (place >= asked[question].size()) continue;
        GroupActivity activity = to_group_activity(row.cells);
        GroupActivity& known = groups[asked[question][place].get<std::string>()];
        if (known.history.empty() || known.last.time < activity.last.time) known = std::move(activity);
      }
    }
  }
  return groups;
}

}  // namespace tributary::ops
