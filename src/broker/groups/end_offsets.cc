#include "groups/end_offsets.h"

#include "tributary/net/peer_frame.h"
#include "tributary/wire/messages/list_offsets.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;

std::pair<ErrorCode, Offset> end_offset_in(const PartitionLocation& place) {
  if (place.error != ErrorCode::kNone) return {place.error, -1};
  if (place.partition == nullptr || !place.partition->is_leader())
    return {ErrorCode::kNotLeaderOrFollower, -1};
  if (place.partition->high_watermark_below_epoch_start()) return {ErrorCode::kOffsetNotAvailable, -1};
  return {ErrorCode::kNone, place.partition->high_watermark()};
}

class EndOffsetsBatch final : public Batch {
 public:
  static constexpr BatchSender::Protocol kProtocol{wire::ApiKey::kListOffsets, 5, 7, 5'000};
  using Name = std::pair<std::string, int32_t>;

  bool add(const Name& name, EndOffsets::Done& done) {
    waiting_.emplace(name, std::move(done));
    return true;
  }

  void run_here(Shard& home) override {
    for (auto& one : std::exchange(waiting_, {})) {
      const size_t owner = home.locate(one.first.first, one.first.second).shard;
      home.submit(owner, [&home, name = one.first, done = std::move(one.second)](Shard& there) mutable {
        there.submit(home.index(), [found = end_offset_in(there.locate(name.first, name.second)),
                                    tell = std::move(done)](Shard&) { tell(found.first, found.second); });
      });
    }
  }

  // A request must not name a partition twice.
  void encode(wire::Writer& out, int16_t version) const override {
    constexpr int64_t kLatest = -1;
    wire::ListOffsetsRequest request{.replica_id = -1};
    auto& topics = request.topics;
    for (auto at = waiting_.begin(); at != waiting_.end(); at = waiting_.upper_bound(at->first)) {
      const auto& [topic, partition] = at->first;
      if (topics.empty() || topics.back().name != topic) topics.emplace_back().name = topic;
      topics.back().partitions.push_back({.partition_index = partition, .timestamp = kLatest});
    }
    request.encode(out, version);
  }

  Status take(Result<ByteView>& response, int16_t version, int32_t correlation) override {
    wire::ListOffsetsResponse decoded;
    TRIBUTARY_TRY(net::decode_answer(response, decoded, version, correlation));
    for (const auto& topic : decoded.topics) {
      for (const auto& one : topic.partitions) {
        while (const auto asked = waiting_.extract(Name(topic.name, one.partition_index)))
          asked.mapped()(one.error_code, one.offset);
      }
    }
    return {};
  }

  void fail(ErrorCode error) override {
    for (const auto& [name, done] : std::exchange(waiting_, {})) done(error, -1);
  }

 private:
  std::multimap<Name, EndOffsets::Done> waiting_;
};

}  // namespace

EndOffsets::EndOffsets(Shard& shard) : shard_(shard), sender_(shard, EndOffsetsBatch::kProtocol) {}

void EndOffsets::ask(const Uuid& topic, int32_t partition, Done done) {
  const control::TopicPtr found = shard_.image()->find_topic(topic);
  const auto index = static_cast<size_t>(partition);
  if (!found || index >= found->partitions.size()) return done(ErrorCode::kUnknownTopicOrPartition, -1);
  const NodeId leader = found->partitions[index].leader;
  if (leader == kNoNode) return done(ErrorCode::kLeaderNotAvailable, -1);
  const EndOffsetsBatch::Name name(found->name, partition);
  sender_.add<EndOffsetsBatch>(leader, name, done);
}

}  // namespace tributary::broker
