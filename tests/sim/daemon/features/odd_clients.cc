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

// A group without members. It commits for partition 0 of `probe` all the time, and for partition 1 now and
// then; that offset it also deletes. Whichever broker answers without an error must know all that was
// acknowledged.
class OffsetKeeper {
 public:
  explicit OffsetKeeper(std::string group) : group_(std::move(group)) {}

  void change(client::Cluster& cluster, Dice& dice) {
    const int32_t partition = dice.one_in(20) || next_ == 0 ? 1 : 0;
    const Offset offset = partition == 1 && last_[1] != kNoOffset ? kNoOffset : ++next_;
    const auto coordinator = cluster.coordinator(group_);
    if (!coordinator) return;
    auto& in_doubt = in_doubt_[static_cast<size_t>(partition)];
    const auto doubt = in_doubt.insert(offset);
    if (!(offset == kNoOffset ? remove(cluster, *coordinator, partition)
                              : commit(cluster, *coordinator, partition, offset)))
      return;
    in_doubt.erase(doubt);
    last_[static_cast<size_t>(partition)] = offset;
  }

  void ask(client::Cluster& cluster, int32_t broker) const {
    wire::OffsetFetchRequest request;
    request.group_id = group_;
    request.topics->emplace_back().name = "probe";
    request.topics->back().partition_indexes = {0, 1};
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
  bool commit(client::Cluster& cluster, int32_t broker, int32_t partition, Offset offset) const {
    wire::OffsetCommitRequest request;
    request.group_id = group_;
    request.topics.emplace_back().name = "probe";
    request.topics[0].partitions.emplace_back().partition_index = partition;
    request.topics[0].partitions[0].committed_offset = offset;
    const auto answer = cluster.ask<wire::OffsetCommitResponse>(broker, request, kLastVersionWithOneGroup);
    return answer && (*answer)->topics.at(0).partitions.at(0).error_code == ErrorCode::kNone;
  }

  bool remove(client::Cluster& cluster, int32_t broker, int32_t partition) const {
    wire::OffsetDeleteRequest request;
    request.group_id = group_;
    request.topics.emplace_back().name = "probe";
    request.topics[0].partitions.emplace_back().partition_index = partition;
    const auto answer = cluster.ask<wire::OffsetDeleteResponse>(broker, request);
    return answer && (*answer)->error_code == ErrorCode::kNone &&
           (*answer)->topics.at(0).partitions.at(0).error_code == ErrorCode::kNone;
  }

  const std::string group_;
  Offset next_ = 0;
  std::array<Offset, 2> last_ = {kNoOffset, kNoOffset};
  std::array<std::multiset<Offset>, 2> in_doubt_;  // such a change may arrive at any time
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
    for (int number = 0; number < 4; ++number)
      os::start_thread(os::current_process(), [this, number] { keep_asking(number); });
  }

  void stop() override { is_running_ = false; }

  // Old sequence numbers with new records.
  void audit() override {
    wire::InitProducerIdRequest request;
    request.transactional_id.reset();
    const auto id =
        day_.region.connect(10 * kSecond).ask<wire::InitProducerIdResponse>(client::kAnyBroker, request);
    if (!id || (*id)->error_code != ErrorCode::kNone) return;
    Offset last = -1;
    for (const int32_t sequence : {0, 1, 2, 3, 4, 5, 6, 0}) {
      const auto batch = filler_batch({.producer_id = ProducerId{(*id)->producer_id},
                                       .producer_epoch = (*id)->producer_epoch,
                                       .base_sequence = sequence});
      const Produced answer = produce_at_leader(day_.region, {"probe", 0}, batch);
      if (answer.error == ErrorCode::kDuplicateSequenceNumber ||
          (answer.error == ErrorCode::kNone && std::exchange(last, answer.offset) >= answer.offset))
        found("lost", "a new record with the sequence number {} is acknowledged and dropped", sequence);
    }
  }

 private:
  void keep_asking(int number) {
    Dice dice(os::chance().next());
    OffsetKeeper keeper(fmt::format("keeper{}", number));
    const Partition partition("probe", number % 3);
    client::Cluster cluster = day_.region.connect(2 * kSecond);
    while (is_running_) {
      os::sleep(os::between(0, 3 * day_.pace));
      const auto known = cluster.metadata(Words{"probe"});
      if (!known || known->topics.at(0).find(partition.second) == nullptr) continue;
      keeper.change(cluster, dice);
      const Produced last =
          produce(cluster, known->topics[0].find(partition.second)->leader, partition, filler_batch());
      if (last.error != ErrorCode::kNone) cluster = day_.region.connect(2 * kSecond);
      const int32_t broker = dice.pick(day_.region.brokers())->id();
      if (broker < 0) continue;
      keeper.ask(cluster, broker);
      if (last.error == ErrorCode::kNone &&
          try_fetch(cluster, broker, partition, last.offset + 1) == ErrorCode::kOffsetOutOfRange)
        found("skipped", "broker {} sends a consumer of {} back from offset {}", broker, partition,
              last.offset + 1);
    }
  }

  Day& day_;
  bool is_running_ = true;
};

}  // namespace

Work run_odd_clients(Day& day) { return std::make_unique<OddClients>(day); }

}  // namespace tributary::sim::daemon
