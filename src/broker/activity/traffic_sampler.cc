#include "activity/traffic_sampler.h"

#include "activity/partition_walk.h"

namespace tributary::broker {

struct TrafficSampler::Reading {
  TrafficCounts counts;  // its requests are all since the start
  Histogram produce_us;
};

void TrafficSampler::start() {
  sampled_ns_ = node_.clock.monotonic_ns();
  wait();
}

void TrafficSampler::wait() {
  timer_.after(std::chrono::milliseconds(SampleRing::wait_ms(node_.clock.wall_ms())),
               [this] { read_shard(0, std::make_shared<Reading>()); });
}

void TrafficSampler::read_shard(size_t index, std::shared_ptr<Reading> reading) {
  if (index == node_.shards.size())
    return net::post(node_.control, [this, reading = std::move(reading)] { finish(*reading); });
  Shard& shard = *node_.shards[index];
  shard.post([this, &shard, reading = std::move(reading)] {
    const ShardTraffic traffic = std::exchange(shard.traffic(), ShardTraffic{});
    reading->counts.records_in += traffic.records_in;
    reading->counts.bytes_in += traffic.bytes_in;
    reading->counts.bytes_out += traffic.bytes_out;
    for (const ApiProbe& api : shard.probe().apis) reading->counts.requests += api.requests.value();
    traffic.produce_us->merge_into(reading->produce_us);
    read_shard(shard.index() + 1, reading);
  });
}

void TrafficSampler::finish(Reading& reading) {
  TrafficCounts& counts = reading.counts;
  const uint64_t before = std::exchange(requests_, counts.requests);
  counts.requests -= before;
  if (reading.produce_us.count() > 0) {
    counts.produce_p50_us = static_cast<int64_t>(reading.produce_us.quantile(0.5));
    counts.produce_p99_us = static_cast<int64_t>(reading.produce_us.quantile(0.99));
  }
  const int64_t now_ns = node_.clock.monotonic_ns();
  const int64_t elapsed_ms = (now_ns - std::exchange(sampled_ns_, now_ns) + 500'000) / 1'000'000;
  {
    const Lock lock(mutex_);
    ring_.add(counts, node_.clock.wall_ms(), elapsed_ms);
  }
  wait();
}

std::vector<TrafficSample> TrafficSampler::samples_after(TimestampMs time) const {
  const Lock lock(mutex_);
  return ring_.after(time);
}

int64_t TrafficSampler::connections() const {
  int64_t open = 0;
  for (const auto& shard : node_.shards) open += shard->net_probe().connections.value();
  return open;
}

void TrafficSampler::ask_size(const control::Image& image, std::function<void(uint64_t)> done) {
  constexpr int64_t kFreshNs = 5'000'000'000;
  Lock lock(mutex_);
  const std::optional<Size> known = size_;
  lock.unlock();
  if (known && node_.clock.monotonic_ns() - known->measured_ns < kFreshNs) return done(known->bytes);
  std::vector<PartitionRange> all;
  image.for_each_topic(
      [&](const control::TopicPtr& topic) { all.push_back(PartitionRange::all_of(*topic)); });
  const auto bytes = std::make_shared<uint64_t>(0);
  walk_partitions(
      node_, std::move(all),
      [bytes](Shard&, size_t, replica::Partition& partition) { *bytes += partition.log().size_bytes(); },
      [this, bytes, done = std::move(done)] {
        {
          const Lock guard(mutex_);
          size_ = Size{*bytes, node_.clock.monotonic_ns()};
        }
        done(*bytes);
      });
}

}  // namespace tributary::broker
