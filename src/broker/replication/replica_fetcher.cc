#include "replication/replica_fetcher.h"

#include <array>

#include "controller/quorum_node.h"
#include "partitions/partition_manager.h"
#include "replication/shard_replicas.h"
#include "shard/shard.h"
#include "tributary/base/assert.h"
#include "tributary/control/metadata_version.h"

namespace tributary::broker {

using replica::FetchAction;
using replica::Partition;
using Kind = FetchAction::Kind;

namespace {

constexpr int64_t kFirstBackoffMs = 10;

// The version of a request for each metadata.version, as in Apache Kafka's brokers. Every broker that may be
// in the cluster supports it.
using Since = std::pair<int16_t, int16_t>;
constexpr std::array kFetch{Since{27, 18}, Since{21, 17}, Since{19, 16},
                            Since{10, 15}, Since{9, 14},  Since{0, 13}};
constexpr std::array kListOffsets{Since{29, 11}, Since{25, 10}, Since{21, 9}, Since{9, 8}, Since{0, 7}};

int16_t version_at(int16_t level, std::span<const Since> versions) {
  return std::ranges::find_if(versions, [&](const Since& one) { return level >= one.first; })->second;
}

PeerFetchOptions options_of(Shard& shard, const control::Image& image, NodeId leader, int32_t old_session) {
  const config::Values& values = shard.values();
  PeerFetchOptions options;
  options.role = fmt::format("fetching from broker {}", raw(leader));
  options.client_id = fmt::format("broker-{}-fetcher-{}", raw(shard.node().node_id), shard.index());
  options.timeout_ms = values.get_int("replica.socket.timeout.ms");
  options.fetcher.self = shard.node().node_id;
  options.fetcher.max_wait_ms = values.get_int("replica.fetch.wait.max.ms");
  options.fetcher.min_bytes = values.get_int("replica.fetch.min.bytes");
  options.fetcher.max_bytes = values.get_int("replica.fetch.response.max.bytes");
  options.fetcher.partition_max_bytes = values.get_int("replica.fetch.max.bytes");
  options.fetcher.backoff_ms = values.get_int("replica.fetch.backoff.ms");
  options.fetcher.first_backoff_ms = kFirstBackoffMs;
  options.fetcher.old_session = old_session;
  options.gives_up = true;
  const int16_t level = control::metadata_version(image);
  options.newest_fetch = version_at(level, kFetch);
  options.newest_list_offsets = version_at(level, kListOffsets);
  return options;
}

replica::Fetcher::Key key_of(const Partition& partition) {
  return {partition.topic_id(), partition.name().partition};
}

}  // namespace

ReplicaFetcher::ReplicaFetcher(Shard& shard, const control::Image& image, NodeId leader, int32_t old_session)
    : PeerFetch(shard, options_of(shard, image, leader, old_session), shard.replicas().fetches()),
      leader_(leader) {}

Shard& ReplicaFetcher::owner_of(const Key& key) const {
  return *shard_.node().shards[shard_.node().shard_of(key.topic_id, key.partition)];
}

void ReplicaFetcher::add(Partition& partition) {
  TRIBUTARY_ASSERT(partition.follower() != nullptr && partition.leader() == leader_);
  const storage::Log& log = partition.log();
  if (log.start_offset() < log.end_offset())
    beginnings_[key_of(partition)] = {log.start_offset(), log.latest_epoch()};
  PeerFetch::add(key_of(partition), partition.name().topic, partition, *partition.follower());
}

void ReplicaFetcher::remove(Partition& partition) {
  // Nobody would carry the truncation out, and until then no sync counts.
  if (announced_.erase(key_of(partition)) > 0) partition.log().call_off_cut();
  beginnings_.erase(key_of(partition));
  behind_.erase(key_of(partition));
  throttled_.erase(key_of(partition));
  PeerFetch::remove(key_of(partition));
}

Result<Endpoint> ReplicaFetcher::where() const {
  if (shard_.replicas().cluster().broker_epoch < 0)
    return fail(Errc::kBusy, "this broker has not registered with the controller yet");
  return address_of_broker(leader_);
}

// Tells the controller in this process, because it may not have a connection to the lost broker itself.
void ReplicaFetcher::on_lost_peer() {
  auto& controller = shard_.replicas().controller();
  if (controller.quorum_node == nullptr) return;
  net::post(controller.node.control,
            [&controller, leader = leader_] { controller.quorum_node->suspect(leader); });
}

void ReplicaFetcher::fetched(const Key& key, Partition& partition,
                             const wire::FetchResponse::PartitionData& part) {
  const size_t bytes = part.records ? part.records->size() : 0;
  partition.on_followed(bytes);
  throttled_.erase(key);
  if (part.error_code == wire::ErrorCode::kFencedLeaderEpoch)
    last_fenced_ = {key, partition.leader_epoch(), shard_.replicas().now_ms()};
  if (part.error_code != wire::ErrorCode::kNone) return;
  Shard& owner = owner_of(key);
  if (const auto before = beginnings_.find(key);
      before != beginnings_.end() && part.diverging_epoch.end_offset < 0) {
    owner.replicas().truncations().keep_beginning(partition, before->second);
    beginnings_.erase(before);
  }
  const Offset lag = part.high_watermark - partition.log().end_offset();
  size_t gained_bytes = bytes;
  if (lag > 0) {
    gained_bytes = behind_[key].advance(partition.log().end_offset(), lag, bytes);
  } else {
    behind_.erase(key);
  }
  if (bytes > 0) {
    owner.appended(partition);
    owner.replicas().note_fetched(partition, bytes, gained_bytes);
  }
  // Also without records, or each partition that did not fit into the response would get a fetch beyond the
  // rate.
  const int64_t pause_ms =
      lag > 0 ? owner.replicas().pause_before_fetch(partition, behind_[key], behind_.size()) : 0;
  if (pause_ms == 0) return;
  throttled_.insert(key);
  hold_back(key, pause_ms);
}

int64_t ReplicaFetcher::max_lag() const {
  int64_t most = 0;
  for (const auto& [key, progress] : behind_) most = std::max(most, progress.lag());
  return most;
}

std::optional<int64_t> ReplicaFetcher::behind_since_ms(const control::Image& image) const {
  const control::TopicPtr topic = last_fenced_ ? image.find_topic(last_fenced_->key.topic_id) : nullptr;
  if (!topic) return std::nullopt;
  const auto index = static_cast<size_t>(last_fenced_->key.partition);
  const bool is_behind =
      index < topic->partitions.size() && topic->partitions[index].leader_epoch == last_fenced_->epoch;
  return is_behind ? std::optional(last_fenced_->time_ms) : std::nullopt;
}

int64_t ReplicaFetcher::held_back_ms(const Key& key, const Partition& partition) {
  if (!throttled_.contains(key)) return 0;
  return owner_of(key).replicas().pause_before_fetch(partition, behind_.at(key), behind_.size());
}

void ReplicaFetcher::act(const Key& key, Partition& partition, const FetchAction& action) {
  switch (action.kind) {
    case Kind::kSync:
      // The partition may be on another thread when its sync ends.
      return owner_of(key).sync_up_to(
          partition, action.offset,
          on_own_shard(key, [this, key](const Status& synced) { finish(key, synced); }));
    case Kind::kAskOffsets:
      return ask_offsets(key);
    case Kind::kTruncate:
      return announce_truncation(key, partition, action);
    case Kind::kStartAt:
      return start_at(key, partition, action);
    default:
      return say(key, action.why);
  }
}

// Like if_still_here(), for a function that any thread may call.
std::function<void(const Status&)> ReplicaFetcher::on_own_shard(const Key& key,
                                                                std::function<void(const Status&)> then) {
  return [&shard = shard_, then = if_still_here(key, std::move(then))](const Status& outcome) {
    shard.post([then, outcome] { then(outcome); });
  };
}

// Writes the checkpoint of the partition, and calls `then` on this shard.
void ReplicaFetcher::checkpoint(const Key& key, const Partition& partition,
                                std::function<void(const Status&)> then) {
  shard_.replicas().partitions().manager->checkpoint(on_own_shard(key, std::move(then)), partition.name());
}

// A log that starts again at its own end keeps its producers.
void ReplicaFetcher::start_at(const Key& key, Partition& partition, const FetchAction& action) {
  if (action.offset == partition.log().end_offset()) return announce_truncation(key, partition, action);
  shard_.replicas().find_producers(
      partition, action.offset, if_still_here(key, [this, key, &partition, action](const Producers& found) {
        announce_truncation(key, partition, action, found);
      }));
}

// A recovery point above the new end would hide crash damage to records that are appended there later,
// whichever broker leads then.
void ReplicaFetcher::announce_truncation(const Key& key, Partition& partition, const FetchAction& action,
                                         const Producers& producers) {
  TRIBUTARY_ASSERT(action.kind == Kind::kTruncate || action.kind == Kind::kStartAt);
  partition.log().announce_truncation(action.offset);
  announced_.insert(key);
  checkpoint(key, partition, [this, key, &partition, action, producers](const Status& written) {
    if (!written) return call_off_truncation(key, partition, written);
    shard_.replicas().truncations().add(if_still_here(
        key, [this, key, &partition, action, producers] { truncate(key, partition, action, producers); }));
  });
}

void ReplicaFetcher::call_off_truncation(const Key& key, Partition& partition, const Status& why) {
  announced_.erase(key);
  partition.log().call_off_cut();
  finish(key, why);
}

void ReplicaFetcher::truncate(const Key& key, Partition& partition, const FetchAction& action,
                              const Producers& producers) {
  announced_.erase(key);
  TRIBUTARY_ASSERT(!partition.is_leader(), "the leader of {} would truncate", partition.log().directory());
  const Offset before = partition.log().end_offset();
  if (action.kind == Kind::kStartAt) beginnings_.erase(key);
  FetchProbe& probe = shard_.replicas().fetches();
  (action.kind == Kind::kTruncate ? probe.truncations : probe.started_anew).add_unshared();
  if (shard_.replicas().truncations().needs_disk_pool(partition, action)) {
    const auto refused = [this, key, &partition](const Status& why) {
      call_off_truncation(key, partition, why);
    };
    return shard_.replicas().truncations().continue_on_disk_pool(partition, action,
                                                                 if_still_here(key, refused));
  }
  if (const Status done = partition.truncate(action); !done) return finish(key, done);
  if (const Status taken = producers.empty() ? Status{} : partition.log().take_producers(producers); !taken)
    say(key, "cannot load the producer state from the archive: " + taken.error().message);
  if (before != partition.log().end_offset())
    spdlog::info("truncated {}-{} from {} to {}: {}", partition.name().topic, partition.name().partition,
                 before, partition.log().end_offset(), action.why);
  // The log start may have changed too.
  checkpoint(key, partition, [this, key](const Status& written) { finish(key, written); });
}

void ReplicaFetcher::take_offsets(const Key& key, Partition& partition, const Offsets& offsets) {
  const auto action = owner_of(key).replicas().repairs().approve(
      partition, partition.follower()->on_leader_offsets(offsets.start, offsets.end),
      {offsets.start, offsets.end});
  action && action->kind != Kind::kFetch ? act(key, partition, *action) : back_off(key);
}

}  // namespace tributary::broker
