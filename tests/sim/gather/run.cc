#include "sim/gather/run.h"

#include "tributary/base/assert.h"

namespace tributary::sim {

using replica::FetchAction;
using Kind = FetchAction::Kind;

namespace {

constexpr std::string_view kFilters[] = {R"(json("/keep"))", R"(json("/keep") == true)"};

// It takes some of the times and some of the keys, and its end lies beyond all that is written.
std::optional<link::ReplayDefinition> replay_of(uint64_t seed, TimestampMs now) {
  if (seed % 4 != 0) return std::nullopt;
  link::ReplayDefinition replay{{}, {}, {now - 90, now - 10}, {2, false, link::PartitionBy::kMurmur2}};
  for (const int32_t partition : {0, 1, 2}) replay.offsets[partition] = {0, INT32_MAX};
  return replay;
}

std::shared_ptr<const link::GatherFlow> flow_with(std::string_view filter,
                                                  const std::optional<link::ReplayDefinition>& replay,
                                                  std::optional<TimestampMs> end = std::nullopt) {
  link::FlowDefinition definition;
  definition.filter = filter;
  definition.lost = link::Lost::kGap;
  definition.replay = replay;
  if (!replay) definition.end = end;
  auto flow = link::GatherFlow::make(definition);
  TRIBUTARY_ASSERT(flow);
  return std::make_shared<const link::GatherFlow>(std::move(*flow));
}

}  // namespace

GatherRun::GatherRun(uint64_t seed)
    : random_(seed), seed_(seed), replay_(replay_of(seed, now_)), flow_(flow_with(kFilters[0], replay_)) {
  TRIBUTARY_ASSERT(disk_.create_directories("/logs") && disk_.sync_directory("/"));
  config_.segment_bytes = random_.one_in(3) ? 4'000 : 1 << 20;
  config_.retention_bytes = random_.one_in(3) ? 20'000 : -1;
  config_.max_message_bytes = random_.one_in(3) ? 2'000 : 1 << 20;
  if (random_.one_in(3)) config_.codec = wire::Codec::kLz4;
  for (size_t i = 0; i < 1 + random_.below(2); ++i) {
    Cluster& cluster = clusters_.emplace_back();
    for (size_t k = 0; k < 1 + random_.below(3); ++k) {
      cluster.feeds.push_back(
          {std::make_unique<GatherSourceLog>(random_, records_, replay_ ? &*replay_ : nullptr),
           {"cluster" + std::to_string(i), "bids", Uuid::generate(random_), static_cast<int32_t>(k)}});
    }
  }
}

bool GatherRun::run(int steps) {
  open_log();
  lead();
  for (int i = 0; i < steps && !failed_; ++i) {
    step();
    if (disk_.is_broken()) restart(true);
  }
  if (!failed_) heal();
  return !failed_;
}

void GatherRun::step() {
  now_ += static_cast<TimestampMs>(random_.below(400));
  Cluster& cluster = clusters_[random_.below(clusters_.size())];
  switch (random_.below(10)) {
    case 0:
    case 1:
    case 2:
      return cluster.feeds[random_.below(cluster.feeds.size())].log->write();
    case 3:
    case 4:
    case 5:
      return cluster.answer ? deliver(cluster) : ask(cluster);
    case 6:
      return end_turn();
    case 7:
      return read_own(random_.below(20'000));
    case 8:
      return random_.one_in(2) ? write_by_client() : sync();
    default:
      return disturb();
  }
}

void GatherRun::disturb() {
  Cluster& cluster = clusters_[random_.below(clusters_.size())];
  Feed& feed = cluster.feeds[random_.below(cluster.feeds.size())];
  switch (random_.below(8)) {
    case 0:
      return restart(random_.one_in(2));
    case 1:
      return cut_log();
    case 2:
      return fail_writes();
    case 3:
      return retain();
    case 4:
      counts_.hit(GatherSeen::kSourceLosses, feed.log->loses());
      return feed.log->loses() ? feed.log->lose_some() : void();
    case 5:
      if (cluster.answer) {
        counts_.hit(GatherSeen::kLostAnswers);
        cluster.answer.reset();
        cluster.fetcher->on_failure(now_);
      }
      return;
    case 6:
      return change_flow();
    default:
      return translate();
  }
}

// ---- what a shard does

void GatherRun::lead() {
  for (Cluster& cluster : clusters_) {
    cluster.answer.reset();
    cluster.fetcher.reset();
  }
  gather_ =
      std::make_unique<link::GatherPartition>(*partition_, "here", tools_, [this] { flush_asked_ = true; });
  for (Cluster& cluster : clusters_) {
    cluster.fetcher = std::make_unique<replica::Fetcher>(replica::FetcherOptions{.isolation_level = 1});
    for (Feed& feed : cluster.feeds) {
      feed.source = *gather_->add(feed.key, flow_, counters_);
      act(cluster, feed, cluster.fetcher->add({feed.key.topic_id, feed.key.partition}, *feed.source));
    }
  }
}

void GatherRun::read_own(size_t buffer) {
  const auto at = gather_->next_read();
  if (!at) return;
  const storage::Log& log = partition_->log();
  auto plan = log.plan_read({*at, buffer, storage::Isolation::kLogEnd, true}, log.end_offset());
  TRIBUTARY_ASSERT(plan);
  std::vector<uint8_t> bytes(*plan->size(storage::ReadMode::kBlocking));
  const auto read = plan->execute(bytes, storage::ReadMode::kBlocking);
  TRIBUTARY_ASSERT(read);
  bytes.resize(read->bytes);
  if (const Status taken = gather_->on_read(bytes); !taken) return fail(taken.error().message);
  if (!gather_->is_ready()) return;
  for (Cluster& cluster : clusters_) {
    for (Feed& feed : cluster.feeds) cluster.fetcher->resume({feed.key.topic_id, feed.key.partition});
  }
}

void GatherRun::ask(Cluster& cluster) {
  for (const auto& task : cluster.fetcher->due(now_)) {
    for (Feed& feed : cluster.feeds) {
      if (feed.key.topic_id == task.key.topic_id) act(cluster, feed, task.action);
    }
  }
  const auto request = cluster.fetcher->next(now_);
  if (!request) return;
  counts_.hit(GatherSeen::kAnswers);
  cluster.buffers.clear();
  cluster.answer.emplace();
  for (const auto& topic : request->topics) {
    for (Feed& feed : cluster.feeds) {
      if (feed.key.topic_id != topic.topic_id) continue;
      auto& answered = cluster.answer->responses.emplace_back();
      answered.topic_id = topic.topic_id;
      const bool filtered = random_.one_in(3);
      counts_.hit(GatherSeen::kFilteredAtSource, filtered);
      answered.partitions.push_back(feed.log->answer(topic.partitions.front(), random_.below(20'000),
                                                     filtered ? &*flow_->filter : nullptr,
                                                     cluster.buffers.emplace_back()));
    }
  }
}

void GatherRun::deliver(Cluster& cluster) {
  for (const auto& task : cluster.fetcher->on_answer(*cluster.answer, now_)) {
    for (Feed& feed : cluster.feeds) {
      if (feed.key.topic_id == task.key.topic_id) act(cluster, feed, task.action);
    }
  }
  cluster.answer.reset();
}

void GatherRun::act(Cluster& cluster, Feed& feed, FetchAction action) {
  const replica::Fetcher::Key key{feed.key.topic_id, feed.key.partition};
  if (action.kind == Kind::kAskOffsets)
    action = feed.source->on_source_offsets(feed.log->log().start_offset(), feed.log->log().end_offset(), -1);
  counts_.hit(GatherSeen::kEnds, action.kind == Kind::kDone);
  if (feed.source->state() == link::GatherState::kFailed) return fail(feed.source->reason());
  if (action.kind == Kind::kBackOff) cluster.fetcher->back_off(key, now_);
  if (action.kind == Kind::kFetch) cluster.fetcher->resume(key);
}

void GatherRun::end_turn() {
  if (gather_->flush(now_)) return;
  counts_.hit(GatherSeen::kFailedWrites);
  for (Cluster& cluster : clusters_) {
    for (Feed& feed : cluster.feeds) cluster.fetcher->back_off({feed.key.topic_id, feed.key.partition}, now_);
  }
}

void GatherRun::write_by_client() {
  wire::BatchBuilder builder({});
  for (uint64_t i = 0; i <= random_.below(3); ++i)
    builder.append(now_, as_bytes("0"), as_bytes("of a client"));
  auto batch = builder.build();
  (void)partition_->append(batch, replica::Acks::kLeader, now_, nullptr, 0);
  // Its write may be that of the link.
  if (random_.one_in(2)) {
    end_turn();
  }
  (void)partition_->flush();
}

// Another text with the same verdicts, as of a changed definition. It may end where the source does now.
void GatherRun::change_flow() {
  flow_ =
      flow_with(kFilters[random_.below(2)], replay_, random_.one_in(3) ? std::optional(now_) : std::nullopt);
  Cluster& cluster = clusters_[random_.below(clusters_.size())];
  take_flow(cluster, cluster.feeds[random_.below(cluster.feeds.size())]);
}

void GatherRun::let_none_end() {
  flow_ = flow_with(kFilters[0], replay_);
  for (Cluster& cluster : clusters_) {
    for (Feed& feed : cluster.feeds) take_flow(cluster, feed);
  }
}

void GatherRun::take_flow(Cluster& cluster, Feed& feed) {
  const replica::Fetcher::Key key{feed.key.topic_id, feed.key.partition};
  cluster.fetcher->remove(key);
  gather_->remove(feed.key);
  feed.source = *gather_->add(feed.key, flow_, counters_);
  act(cluster, feed, cluster.fetcher->add(key, *feed.source));
}

}  // namespace tributary::sim
