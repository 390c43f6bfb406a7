#include "links/source_fetch.h"

#include "links/shard_links.h"
#include "partitions/log_reader.h"
#include "shard/shard.h"

namespace tributary::broker {

using replica::FetchAction;
using replica::Partition;
using wire::ErrorCode;
using Kind = FetchAction::Kind;

namespace {

constexpr int64_t kBackOffMs = 250;
constexpr std::chrono::seconds kRetryStopped{30};
constexpr int64_t kSourceFetchTimeoutMs = 30'000;  // in addition to the time that a fetch waits for records
constexpr int16_t kLastFetchByName = 12;
constexpr int64_t kSilenceMs = 1'000;  // a shorter silence does not count as lag
constexpr int64_t kLeastShare = 256 << 10;

// Returns the limit for one fetch. If the link has a rate limit, that is at most the bytes of one second.
int64_t most_bytes(const link::LinkDefinition& link) {
  return link.max_bytes_per_second > 0 ? std::min<int64_t>(link.max_bytes_per_second, link.fetch_max_bytes)
                                       : link.fetch_max_bytes;
}

// Returns the limit for one partition in a fetch of copies that keep up, so that none of them delays another.
int64_t live_share(const link::LinkDefinition& link) {
  const int64_t most = most_bytes(link);
  return std::max(most / 16, std::min(most, kLeastShare));
}

PeerFetchOptions options_of(Shard& shard, const LinkWork& work, const SourceFetch::Way& way) {
  const link::LinkDefinition& link = *work.link;
  PeerFetchOptions options;
  options.role = fmt::format("link {}, source broker {}", link.name, raw(way.broker));
  options.client_id = fmt::format("link-{}-{}", link.name, raw(shard.node().node_id));
  options.timeout_ms = link.fetch_max_wait_ms + kSourceFetchTimeoutMs;
  options.first_max_bytes = 1 << 20;
  options.asks_versions = true;
  options.security = *work.security;
  if (!work.topic_ids) options.newest_fetch = kLastFetchByName;
  options.fetcher.max_wait_ms = link.fetch_max_wait_ms;
  const int64_t most = most_bytes(link), share = way.is_behind ? most : live_share(link);
  options.fetcher.max_bytes = static_cast<int32_t>(way.is_behind ? most : std::max(most / 4, share));
  options.fetcher.partition_max_bytes = static_cast<int32_t>(share);
  options.fetcher.backoff_ms = kBackOffMs;
  if (way.tells_rack) options.fetcher.rack = link.client_rack;
  options.fetcher.isolation_level = static_cast<int8_t>(way.isolation);
  options.filter = way.filter;
  if (way.reads_archive) options.reach = replica::ArchiveReach::kWhole;
  return options;
}

// If the topic has no id, the hash of its name is used instead.
replica::Fetcher::Key key_of(const link::Feed& feed) {
  Uuid id = feed.topic_id;
  if (id.is_zero()) store_be<uint64_t>(id.bytes.data(), std::hash<std::string>{}(feed.topic));
  return {id, feed.partition};
}

}  // namespace

SourceFetch::SourceFetch(Shard& shard, ShardLink& link, const Way& way)
    : PeerFetch(shard, options_of(shard, link.work(), way), link.fetches()),
      link_(link),
      way_(way),
      dead_letters_(shard, fmt::format("link-{}-dead-letters", link.work().link->name)) {}

void SourceFetch::add(const link::Feed& feed, Partition& partition, link::MirrorPartition& mirror) {
  add(Copy{.feed = feed, .target = &mirror, .mirror = &mirror}, partition);
}

void SourceFetch::add(const link::Feed& feed, Partition& partition, link::GatherSource& source,
                      Gathering& gathering) {
  add(Copy{.feed = feed,
           .target = &source,
           .source = &source,
           .gathering = &gathering,
           .dead_letters = dead_letter_topic(link_.work().link->flows[feed.flow], partition.name().topic)},
      partition);
}

void SourceFetch::add(Copy copy, Partition& partition) {
  const Key key = key_of(copy.feed);
  const link::LinkDefinition& link = *link_.work().link;
  copy.backlog = link::Backlog(live_share(link));
  copy.router = link::ReadRouter(copy.feed.leader, way_.tells_rack, now_ms());
  copy.intake.emplace(partition);
  if (has_schemas_flow(link) && link.flows[copy.feed.flow].name != link::kSchemasFlow)
    copy.gate = std::make_unique<SchemaGate>(*copy.target, link_.work().source_schemas,
                                             partition.log().config().inflated_limit);
  const Copy& added = copies_.insert_or_assign(key, std::move(copy)).first->second;
  PeerFetch::add(key, added.feed.topic, partition, added.first_target(), lasting_copy(added.feed));
}

// The source need not keep tombstones for a replay or a failback, which end by themselves.
int64_t SourceFetch::lasting_copy(const link::Feed& feed) const {
  const link::LinkDefinition& link = *link_.work().link;
  const bool ends = link.name.starts_with('@') || link.flows[feed.flow].replay;
  return ends ? 0 : storage::copy_id(feed.into, feed.into_partition);
}

void SourceFetch::remove(const link::Feed& feed) {
  const Key key = key_of(feed);
  copies_.erase(key);
  PeerFetch::remove(key);
}

void SourceFetch::hand_over(const link::Feed& feed, Partition& partition, SourceFetch& to) {
  const Key key = key_of(feed);
  const auto copy = to.copies_.insert(copies_.extract(key)).position;
  copy->second.plain.reset();
  copy->second.caught_up.note_fault();  // the other lane's responses do not cover it yet
  PeerFetch::remove(key);
  to.PeerFetch::add(key, feed.topic, partition, copy->second.first_target(), lasting_copy(feed));
}

bool SourceFetch::has_source_of(const link::Feed& feed) const { return copies_.contains(key_of(feed)); }

int64_t SourceFetch::lag_ms(const link::Feed& feed) const {
  const int64_t unheard = now_ms() - answered_ms() - link_.work().link->fetch_max_wait_ms - kSilenceMs;
  return std::max({copies_.at(key_of(feed)).lag.milliseconds(now_ms()), unheard, int64_t{0}});
}

std::optional<int64_t> SourceFetch::complete_until(const link::Feed& feed, Offset written_end,
                                                   Offset committed_end) {
  Copy& copy = copies_.at(key_of(feed));
  return copy.caught_up.complete_until({copy.target->next(), told_ms(), written_end, committed_end});
}

void SourceFetch::set_back(const link::Feed& feed, const std::string& why) {
  const Key key = key_of(feed);
  Copy& copy = copies_.at(key);
  copy.note_fault(why, now_ms());
  copy.lag.note_position(copy.target->next());
  back_off(key);
}

std::string SourceFetch::stalled(const link::Feed& feed) const {
  const std::string own = copies_.at(key_of(feed)).stall.reason(now_ms());
  return own.empty() ? stall_.reason(now_ms()) : own;
}

Result<Endpoint> SourceFetch::where() const {
  const auto& brokers = link_.work().brokers;
  const auto at = brokers.find(way_.broker);
  if (at == brokers.end())
    return fail(Errc::kNotFound,
                way_.broker == kNoNode
                    ? std::string("the source has no leader for the partition")
                    : fmt::format("the source does not list its broker {}", raw(way_.broker)));
  return Endpoint{"", at->second.host, at->second.port};
}

std::function<void()> SourceFetch::preparation_for(const wire::FetchResponse& answer) {
  std::vector<std::shared_ptr<SchemaUses>> unread;
  for (const auto& topic : answer.responses) {
    for (const auto& part : topic.partitions) {
      const auto copy = copies_.find({topic.topic_id, part.partition_index});
      if (copy == copies_.end() || !copy->second.gate || !part.records || part.records->empty()) continue;
      auto uses = copy->second.gate->expect(*part.records);
      if (!uses->read(&shard_.inflation())) unread.push_back(std::move(uses));
    }
  }
  if (unread.empty()) return nullptr;
  return [unread = std::move(unread)] {
    for (const auto& uses : unread) uses->read(nullptr);
  };
}

void SourceFetch::fetched(const Key& key, Partition& partition,
                          const wire::FetchResponse::PartitionData& part) {
  Copy& copy = copies_.at(key);
  const size_t bytes = part.records ? part.records->size() : 0;
  hold_back(bytes);
  if (part.error_code == ErrorCode::kNone) {
    copy.lag.note(copy.target->source_end(), copy.target->next(), told_ms());
    copy.caught_up.note_answer(part.high_watermark, copy.target->next(), told_ms());
    copy.stall.note_answer(now_ms());
    stall_.note_answer(now_ms());
    find_lane(key, copy, bytes);
  } else {
    copy.lag.note_refusal(now_ms());
    copy.caught_up.note_fault();
  }
  find_route(key, copy, part);
  if (copy.gathering != nullptr) return copy.gathering->flush_soon();
  copy.intake->add_to(shard_.traffic());
  if (part.records && !part.records->empty()) shard_.appended(partition);
}

// Delays the next fetch if the link has a rate limit.
void SourceFetch::hold_back(size_t bytes) {
  if (LinkThrottle* throttle = link_.work().throttle.get(); throttle != nullptr && bytes > 0)
    hold(std::chrono::nanoseconds(throttle->delay_ns(bytes, way_.is_behind, shard_.now_ns())));
}

// Gives the copy another lane if it has fallen far behind or caught up. That happens after this response.
void SourceFetch::find_lane(const Key& key, Copy& copy, size_t bytes) {
  copy.backlog.note(static_cast<int64_t>(bytes), copy.target->next(), copy.target->source_end());
  if (copy.backlog.is_long() != way_.is_behind) change_lane(key, !way_.is_behind);
}

// Only moves a copy that is fetching: other work reports to this lane. The next response tries it again.
void SourceFetch::change_lane(const Key& key, bool is_behind) {
  shard_.schedule(if_still_here(key, [this, key, is_behind] {
    const Copy& copy = copies_.at(key);
    const Kind next = copy.target->begin().kind;
    if (next == Kind::kFetch || next == Kind::kAskOffsets)
      link_.change_lane(copy.feed, copy.router.route(), is_behind);
  }));
}

void SourceFetch::find_route(const Key& key, Copy& copy, const wire::FetchResponse::PartitionData& part) {
  if (part.error_code != ErrorCode::kNone) return go_back_to_leader(key, copy);
  copy.router.on_answer(NodeId{part.preferred_read_replica}, now_ms());
  if (!is_on_route(copy)) change_lane(key, way_.is_behind);
}

void SourceFetch::go_back_to_leader(const Key& key, Copy& copy) {
  copy.router.back_to_leader(now_ms());
  if (!is_on_route(copy)) change_lane(key, way_.is_behind);
}

void SourceFetch::act(const Key& key, Partition& partition, const FetchAction& action) {
  shard_.assert_owner();
  const link::StartAt sought = copies_.at(key).target->sought();
  const auto time = sought.kind == link::StartAt::Kind::kTime ? std::optional(sought.time_ms) : std::nullopt;
  ++copies_.at(key).task;
  copies_.at(key).plain.reset();
  switch (action.kind) {
    case Kind::kAskOffsets:  // only the leader answers this
      if (way_.broker != copies_.at(key).feed.leader) return go_back_to_leader(key, copies_.at(key));
      return ask_offsets(key, time);
    case Kind::kReadOwn:
      return read_own(key, partition, action.offset);
    case Kind::kStartAt:
      return start_at(key, partition, action);
    case Kind::kTruncate:
      spdlog::warn("link {}: the mirror {}-{} deletes its records and copies them again: at the source, {}",
                   link_.work().link->name, partition.name().topic, partition.name().partition, action.why);
      return shard_.links().begin_anew(partition);
    case Kind::kDeadLetter:
      return write_dead_letters(key, partition);
    case Kind::kYield:
      return in_own_turn(continuation(key, partition));
    case Kind::kInflate:
      return inflate(key, partition);
    case Kind::kDone:
      return;
    default:
      if (auto* mirror = copies_.at(key).mirror; mirror != nullptr && mirror->begin_search())
        return finish(key, {});
      copies_.at(key).note_fault(action.why, now_ms());
      link_.retry_after(kRetryStopped);
      spdlog::error("link {}: stopped copying {}-{}: {}", link_.work().link->name, partition.name().topic,
                    partition.name().partition, action.why);
  }
}

void SourceFetch::resume(const Key& key, Partition& partition, const FetchAction& action) {
  Copy& copy = copies_.at(key);
  copy.lag.note_position(copy.target->next());
  if (copy.gathering != nullptr) copy.gathering->flush_soon();
  if (action.kind == Kind::kFetch || action.kind == Kind::kDone) return finish(key, {});
  if (action.kind == Kind::kBackOff) return finish(key, fail(Errc::kBusy, action.why));
  act(key, partition, action);
}

void SourceFetch::take_offsets(const Key& key, Partition& partition, const Offsets& offsets) {
  resume(key, partition,
         copies_.at(key).target->on_source_offsets(offsets.start, offsets.end, offsets.at_time));
}

void SourceFetch::start_at(const Key& key, Partition& partition, const FetchAction& action) {
  in_own_turn(if_still_here(key, [this, key, &partition, action] {
    spdlog::info("{}-{} starts at offset {}: {}", partition.name().topic, partition.name().partition,
                 action.offset, action.why);
    const Status begun = partition.begin_copies_at(action.offset);
    if (begun) copies_.at(key).mirror->started();
    finish(key, begun);
  }));
}

// For work that holds the shard for some milliseconds. Clients' requests run in between.
void SourceFetch::in_own_turn(std::function<void()> work) {
  turns_.push_back(std::move(work));
  take_turns();
}

void SourceFetch::take_turns() {
  if (turns_.empty() || turn_timer_.armed()) return;
  turn_timer_ = shard_.timers().after(std::chrono::nanoseconds(0), [this] {
    turn_timer_ = {};
    const auto work = std::move(turns_.front());
    turns_.pop_front();
    work();
    take_turns();
  });
}

// The copy could not change its lane while it had records to go on with.
std::function<void()> SourceFetch::continuation(const Key& key, Partition& partition) {
  return if_still_here(key, [this, key, &partition, task = copies_.at(key).task] {
    Copy& copy = copies_.at(key);
    if (copy.task != task) return;
    const auto plain = std::exchange(copy.plain, nullptr);
    const FetchAction next = copy.source->go_on(plain ? std::move(*plain) : std::nullopt);
    if (copy.backlog.is_long() != way_.is_behind || !is_on_route(copy))
      change_lane(key, copy.backlog.is_long());
    resume(key, partition, next);
  });
}

void SourceFetch::inflate(const Key& key, Partition& partition) {
  Copy& copy = copies_.at(key);
  copy.plain = std::make_shared<std::optional<Result<wire::Inflated>>>();
  const ByteView batch = copy.source->large_batch();
  const wire::InflateTerms terms{.limit = partition.log().config().inflated_limit,
                                 .copies = wire::kCopiesToRewrite};
  net::post_at_low_priority(shard_.node().inflation_pool,
                            [&shard = shard_, batch = std::vector(batch.begin(), batch.end()), terms,
                             wanted = std::weak_ptr(copy.plain), then = continuation(key, partition)] {
                              if (const auto plain = wanted.lock())
                                *plain = wire::Inflated::of(*wire::BatchView::parse(batch), terms);
                              shard.post(then);
                            });
}

void SourceFetch::read_own(const Key& key, Partition& partition, Offset offset) {
  const auto take = [this, key](Result<std::vector<uint8_t>> batch) {
    if (!batch) return finish(key, tl::unexpected(std::move(batch.error())));
    copies_.at(key).mirror->on_own_batch(batch->empty() ? std::nullopt : std::optional(std::move(*batch)));
    finish(key, {});
  };
  if (offset < partition.log().start_offset()) return take(std::vector<uint8_t>{});
  read_log(shard_, partition, offset, 1, if_still_here(key, take));
}

void SourceFetch::write_dead_letters(const Key& key, Partition& partition) {
  const Copy& copy = copies_.at(key);
  const bool is_planned = !link_.work().link->flows[copy.feed.flow].dead_letter.empty();
  if (!is_planned && !shard_.image()->find_topic(copy.dead_letters))
    link_.create_dead_letter_topic(copy.dead_letters);
  dead_letters_.write(copy.dead_letters, copy.source->dead_letters(),
                      if_still_here(key, [this, key, &partition](const Status& written) {
                        if (!written) return finish(key, written);
                        copies_.at(key).stall.note_answer(now_ms());
                        resume(key, partition, copies_.at(key).source->on_dead_letters_written());
                      }));
}

// The source may have new leaders. So this requests its metadata, and no longer reads from other replicas.
void SourceFetch::say(const std::string& what) {
  link_.request_metadata_refresh();
  stall_.note_fault(what, now_ms());
  for (auto& [key, copy] : copies_) {
    copy.caught_up.note_fault();
    // A promotion must be able to end without the source, once all records are here.
    if (!copy.feed.promoting && copy.target->begin().kind == Kind::kFetch) {
      copy.target->doubt_source();
      if (copy.target->begin().kind != Kind::kFetch) back_off(key);
    }
    go_back_to_leader(key, copy);
  }
  PeerFetch::say(what);
}

void SourceFetch::say(const Key& key, const std::string& what) {
  link_.request_metadata_refresh();
  copies_.at(key).note_fault(what, now_ms());
  PeerFetch::say(key, what);
}

}  // namespace tributary::broker
