// Clients whose metadata is old, so that they ask any broker, and a producer that counts from 0 again.
#include "features/features.h"
#include "tributary/wire/messages/init_producer_id.h"
#include "tributary/wire/messages/offset_commit.h"
#include "tributary/wire/messages/offset_delete.h"
#include "tributary/wire/messages/offset_fetch.h"
#include "world/requests.h"

namespace tributary::sim::daemon {
namespace {

constexpr int16_t kLastVersionWithOneGroup = 7;
constexpr Offset kNoOffset = -1;

// The offsets are for this topic, because it has many partitions.
constexpr std::string_view kRing = "__consumer_offsets";
constexpr int32_t kRingSize = 50, kKept = 3;

// A group without members. It commits an offset for one partition after the other, and soon deletes it again.
// Whichever broker answers without an error must know all that was acknowledged.
class OffsetKeeper {
 public:
  explicit OffsetKeeper(std::string group) : group_(std::move(group)) { last_.fill(kNoOffset); }

  void change(client::Cluster& cluster) {
    const auto coordinator = cluster.coordinator(group_);
    if (coordinator && set(cluster, *coordinator, (round_ + kKept) % kRingSize, round_))
      set(cluster, *coordinator, round_ % kRingSize, kNoOffset);
    ++round_;
  }

  void ask(client::Cluster& cluster, int32_t broker) const {
    wire::OffsetFetchRequest request;
    request.group_id = group_;
    request.topics->emplace_back().name = kRing;
    for (int32_t index = 0; index < kRingSize; ++index)
      request.topics->back().partition_indexes.push_back(index);
    const auto answer = cluster.ask<wire::OffsetFetchResponse>(broker, request, kLastVersionWithOneGroup);
    if (!answer || (*answer)->error_code != ErrorCode::kNone) return;
    for (const auto& one : (*answer)->topics.at(0).partitions) {
      const auto index = static_cast<size_t>(one.partition_index);
      if (one.error_code == ErrorCode::kNone && one.committed_offset != last_.at(index) &&
          !in_doubt_.at(index).contains(one.committed_offset))
        found("lost", "broker {} says that {} has the offset {} for partition {}, and it has {}", broker,
              group_, one.committed_offset, index, last_[index]);
    }
  }

 private:
  bool set(client::Cluster& cluster, int32_t broker, int32_t partition, Offset offset) {
    auto& in_doubt = in_doubt_[static_cast<size_t>(partition)];
    const auto doubt = in_doubt.insert(offset);
    if (!(offset == kNoOffset ? remove(cluster, broker, partition)
                              : commit(cluster, broker, partition, offset)))
      return false;
    in_doubt.erase(doubt);
    last_[static_cast<size_t>(partition)] = offset;
    return true;
  }

  bool commit(client::Cluster& cluster, int32_t broker, int32_t partition, Offset offset) const {
    wire::OffsetCommitRequest request;
    request.group_id = group_;
    request.topics.emplace_back().name = kRing;
    request.topics[0].partitions.emplace_back().partition_index = partition;
    request.topics[0].partitions[0].committed_offset = offset;
    const auto answer = cluster.ask<wire::OffsetCommitResponse>(broker, request, kLastVersionWithOneGroup);
    return answer && (*answer)->topics.at(0).partitions.at(0).error_code == ErrorCode::kNone;
  }

  bool remove(client::Cluster& cluster, int32_t broker, int32_t partition) const {
    wire::OffsetDeleteRequest request;
    request.group_id = group_;
    request.topics.emplace_back().name = kRing;
    request.topics[0].partitions.emplace_back().partition_index = partition;
    const auto answer = cluster.ask<wire::OffsetDeleteResponse>(broker, request);
    return answer && (*answer)->error_code == ErrorCode::kNone &&
           (*answer)->topics.at(0).partitions.at(0).error_code == ErrorCode::kNone;
  }

  const std::string group_;
  int32_t round_ = 0;
  std::array<Offset, kRingSize> last_{};
  std::array<std::multiset<Offset>, kRingSize> in_doubt_;  // such a change may arrive at any time
};

class OddClients final : public Workload {
 public:
  explicit OddClients(Day& day) : day_(day) {
    if (day.has(Feature::kCompaction)) {
      day.insist(day.region, "group seek first --topics probe --to start");
      day.insist(day.region,
                 "config set --topic __consumer_offsets segment.ms=10000 delete.retention.ms=30000 "
                 "min.cleanable.dirty.ratio=0.01");
    }
    for (int number = 0; number < 3; ++number)
      os::start_thread(os::current_process(), [this, number] { keep_asking(number); });
  }

  void stop() override { is_running_ = false; }

  void audit() override {
    wire::InitProducerIdRequest request;
    request.transactional_id.reset();
    const auto id =
        day_.region.connect(10 * kSecond).ask<wire::InitProducerIdResponse>(client::kAnyBroker, request);
    if (!id || (*id)->error_code != ErrorCode::kNone) return;
    producer_ = ProducerId{(*id)->producer_id};
    count_from_zero_again();
    overtake_refused_batch();
  }

 private:
  void keep_asking(int number) {
    OffsetKeeper keeper(fmt::format("keeper{}", number));
    const Partition partition("probe", number);
    client::Cluster cluster = day_.region.connect(2 * kSecond);
    while (is_running_) {
      os::sleep(os::between(0, 3 * day_.pace));
      const auto known = cluster.metadata(Words{"probe"});
      if (!known || known->topics.at(0).find(partition.second) == nullptr) continue;
      keeper.change(cluster);
      const Produced last =
          produce(cluster, known->topics[0].find(partition.second)->leader, partition, filler_batch());
      if (last.error != ErrorCode::kNone) cluster = day_.region.connect(2 * kSecond);
      for (const Node* node : day_.region.brokers()) {
        const int32_t broker = node->id();
        if (broker < 0) continue;
        keeper.ask(cluster, broker);
        if (last.error == ErrorCode::kNone &&
            try_fetch(cluster, broker, partition, last.offset + 1) == ErrorCode::kOffsetOutOfRange)
          found("skipped", "broker {} sends a consumer of {} back from offset {}", broker, partition,
                last.offset + 1);
      }
    }
  }

  std::vector<uint8_t> batch_with(int32_t sequence) const {
    return filler_batch({.producer_id = producer_, .producer_epoch = 0, .base_sequence = sequence});
  }

  void count_from_zero_again() const {
    Offset last = -1;
    for (const int32_t sequence : {0, 1, 2, 3, 4, 5, 6, 0}) {
      const Produced answer = produce_at_leader(day_.region, {"probe", 0}, batch_with(sequence));
      if (answer.error == ErrorCode::kDuplicateSequenceNumber ||
          (answer.error == ErrorCode::kNone && std::exchange(last, answer.offset) >= answer.offset))
        found("lost", "a new record with the sequence number {} is acknowledged and dropped", sequence);
    }
  }

  // The topic comes between two batches that are on their way.
  void overtake_refused_batch() const {
    client::Cluster cluster = day_.region.connect(5 * kSecond);
    for (const Node* node : day_.region.brokers()) produce(cluster, node->id(), {"fresh", 0}, batch_with(0));
    day_.insist(day_.region, "topic create fresh -p 1 --if-not-exists");
    os::sleep(100 * kMillisecond);
    for (const Node* node : day_.region.brokers()) {
      if (produce(cluster, node->id(), {"fresh", 0}, batch_with(1)).error == ErrorCode::kNone)
        found("reordered", "a batch is stored although the one before it was refused");
    }
  }

  Day& day_;
  bool is_running_ = true;
  ProducerId producer_ = kNoProducer;
};

}  // namespace

Work run_odd_clients(Day& day) { return std::make_unique<OddClients>(day); }

}  // namespace tributary::sim::daemon
