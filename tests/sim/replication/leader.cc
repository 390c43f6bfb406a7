// A node's part as a leader: appends, syncs, and what it answers to fetches, as api/produce.cc,
// shard/shard.cc and api/fetch.cc do it.
#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <string_view>

#include "sim/replication/node.h"

namespace tributary::sim {

using replica::Acks;
using replica::Partition;
using wire::ErrorCode;

namespace {

class Acknowledged final : public replica::AppendObserver {
 public:
  using Done = std::function<void(ErrorCode, const storage::AppendInfo&)>;
  explicit Acknowledged(Done done) : done_(std::move(done)) {}
  void on_append_done(uint32_t, ErrorCode error, const storage::AppendInfo& info) override {
    done_(error, info);
  }

 private:
  Done done_;
};

}  // namespace

// ---- appends

void ReplicationRun::Node::append(size_t at, Acks acks) {
  Partition& partition = *partitions_[at];
  Random& random = run_.random_;
  wire::BatchBuilder builder({});
  const uint64_t records = random.one_in(5) ? 1 + random.below(3) : 1;
  for (uint64_t i = 0; i < records; ++i)
    builder.append(run_.now_, std::nullopt, as_bytes(fmt::format("{:07}", ++run_.written_)));
  auto& batch = staged_[at].emplace_back(builder.build());
  auto stamped = std::make_shared<std::vector<uint8_t>>();
  const auto done = [this, at, acks, stamped](ErrorCode error, const storage::AppendInfo& info) {
    error == ErrorCode::kNone ? acknowledged(at, acks, info, *stamped) : refused(error);
  };
  run_.seen(Seen::kAppends);
  const auto& leader = run_.newest().partitions[at];
  if (leader.leader != id_ || leader.state.leader_epoch != partition.leader_epoch())
    run_.seen(Seen::kZombieAppends);
  const auto accepted = partition.append(batch, acks, wall_ms(), std::make_shared<Acknowledged>(done), 0);
  *stamped = batch;
  if (!accepted) refused(accepted.error().code);
  later(static_cast<int64_t>(random.below(3)), [this, at] { flush(at); });
}

void ReplicationRun::Node::acknowledged(size_t at, Acks acks, const storage::AppendInfo& info,
                                        const std::vector<uint8_t>& batch) {
  const auto there = content(at, info.first_offset, info.last_offset + 1);
  const auto found = there.find(info.first_offset);
  const BatchPrint print = print_of(*wire::BatchView::parse(batch));
  if (!disk_.is_broken() && (found == there.end() || found->second != print))
    return run_.fail(fmt::format("node {}: partition {} acknowledges what is not there at {}", raw(id_), at,
                                 info.first_offset));
  if (acks != Acks::kAll) return;
  run_.seen(Seen::kAcknowledged);
  run_.history_[at].acknowledge(partitions_[at]->leader_epoch(), info.first_offset, print);
}

void ReplicationRun::Node::refused(ErrorCode error) {
  run_.seen(error == ErrorCode::kNotEnoughReplicas ? Seen::kUnderMinIsr : Seen::kRefused);
}

void ReplicationRun::Node::flush(size_t at) {
  if (!partitions_[at]) return;
  const size_t segments = partitions_[at]->log().segment_count();
  if (!partitions_[at]->flush()) run_.seen(Seen::kRefusedWrites);
  staged_[at].clear();
  if (partitions_[at]->log().segment_count() > segments) run_.seen(Seen::kSegmentsRolled);
  sync_if_due(at);
}

void ReplicationRun::Node::sync_if_due(size_t at) {
  if (!partitions_[at]) return;
  auto ticket = partitions_[at]->begin_sync(wall_ms());
  if (!ticket) return;
  run_.seen(Seen::kSyncs);
  auto shared = std::make_shared<storage::SyncTicket>(std::move(*ticket));
  later(disk_latency(), [this, at, shared, cuts = cuts_[at], of = partitions_[at].get()] {
    const uint64_t failed = disk_.failed_syncs();
    const Status status = shared->run();
    run_.seen(Seen::kFailedSyncs, disk_.failed_syncs() - failed);
    later(disk_latency(), [=, this] { sync_ran(at, shared, status, cuts, of); });
  });
}

// What could not be synced before.
void ReplicationRun::Node::sync_dirty() {
  for (size_t at = 0; at < partitions_.size(); ++at) sync_if_due(at);
}

// Whoever is there under that name is told, as the shard does it.
void ReplicationRun::Node::sync_ran(size_t at, const std::shared_ptr<storage::SyncTicket>& ticket,
                                    const Status& status, uint64_t cuts, const Partition* of) {
  if (partitions_[at].get() != of) run_.seen(Seen::kSyncsOfGoneLogs);
  if (!partitions_[at]) return;
  if (cuts_[at] != cuts) run_.seen(Seen::kSyncsAcrossCuts);
  partitions_[at]->sync_finished(*ticket, status);
  if (status) sync_if_due(at);
}

void ReplicationRun::Node::delete_records(size_t at) {
  Partition& partition = *partitions_[at];
  const Offset start = partition.log().start_offset(), end = partition.high_watermark();
  if (start >= end) return;
  const Offset upto = start + 1 + static_cast<Offset>(run_.random_.below(static_cast<uint64_t>(end - start)));
  if (partition.delete_records_before(upto) != ErrorCode::kNone) return;
  run_.trace(fmt::format("node {}: partition {} begins at {} now", raw(id_), at, upto));
  run_.seen(Seen::kRecordsDeleted);
  run_.history_[at].delete_below(upto);
}

void ReplicationRun::Node::apply_retention() {
  for (auto& partition : partitions_) {
    if (!partition) continue;
    auto removal = partition->log().apply_retention(run_.now_, partition->deletable_end());
    if (!removal || removal->empty()) continue;
    run_.seen(Seen::kSegmentsDeleted);
    partition->notify_progress();
    auto shared = std::make_shared<storage::SegmentRemoval>(std::move(*removal));
    checkpoint([this, shared](bool) { later(disk_latency(), [shared] { shared->run(); }); });
  }
}

// ---- fetches

// A fetch under way at its leader.
struct ReplicationRun::Node::Look {
  replica::FetchedPartition* at;
  wire::FetchResponse::PartitionData answer{};
  // Not in the page cache: read by the pool, while the log goes on.
  std::optional<storage::ReadPlan> cold{};
};
struct ReplicationRun::Node::Serving {
  wire::FetchRequest request;
  std::shared_ptr<broker::FetchSessionCache> sessions;
  std::shared_ptr<broker::FetchSession> session;
  std::shared_ptr<replica::FetchWatch> watch;  // the session's, or its own
  replica::FetchTerms terms;
  bool full = true;  // the answer names every partition
  std::vector<Look> looks;
  std::deque<std::vector<uint8_t>> records;
  wire::FetchResponse response;
  Reply reply;

  ~Serving() {
    if (session) sessions->give_back(*session);
  }
};

// False: refused, and answered.
bool ReplicationRun::Node::resolve_session(Serving& serving) {
  broker::FetchSessionCache& cache = *sessions_;
  const auto& request = serving.request;
  const uint64_t evicted = cache.evictions().value();
  if (request.session_epoch == 0) {
    const bool follows = request.replica_state.replica_id != raw(kNoNode);
    cache.close(request.session_id);
    if (!request.topics.empty())
      serving.session = cache.create(
          follows ? broker::SessionOwner::kFollower : broker::SessionOwner::kClient, true, now_ms());
    run_.seen(Seen::kSessionsEvicted, cache.evictions().value() - evicted);
  } else {
    auto found = cache.take(request.session_id, request.session_epoch, true, now_ms());
    serving.response.error_code = found.error;
    if (!found.session) return false;
    serving.session = std::move(found.session);
    serving.full = false;
    run_.seen(Seen::kIncrementalFetches);
  }
  serving.watch = serving.session ? serving.session->watches[0] : nullptr;
  if (!serving.watch) serving.watch = std::make_shared<replica::FetchWatch>();
  if (serving.session) serving.session->watches[0] = serving.watch;
  begin_fetch(serving);
  return true;
}

void ReplicationRun::Node::begin_fetch(Serving& serving) {
  const auto& request = serving.request;
  for (const auto& topic : request.topics) {
    for (const auto& asked : topic.partitions)
      serving.watch->ask({"", topic.topic_id, asked.partition},
                         {asked.fetch_offset, asked.current_leader_epoch, asked.last_fetched_epoch,
                          asked.log_start_offset, static_cast<size_t>(asked.partition_max_bytes)});
  }
  for (const auto& topic : request.forgotten_topics_data) {
    for (const int32_t partition : topic.partitions) serving.watch->forget({"", topic.topic_id, partition});
  }
  replica::FetchTerms& terms = serving.terms;
  terms.by_id = true;
  terms.follower = NodeId{request.replica_state.replica_id};
  terms.follower_epoch = request.replica_state.replica_epoch;
  terms.only_leader = terms.from_follower();
  terms.isolation = terms.from_follower()          ? storage::Isolation::kLogEnd
                    : request.isolation_level == 1 ? storage::Isolation::kCommitted
                                                   : storage::Isolation::kHighWatermark;
  serving.watch->begin_fetch(terms, now_ms());
  run_.seen(Seen::kPartitionsAtRest, serving.watch->size() - serving.watch->awake().size());
}

void ReplicationRun::Node::serve(const wire::FetchRequest& request, Reply reply) {
  auto serving = std::make_shared<Serving>();
  serving->request = request;
  serving->sessions = sessions_;
  serving->reply = std::move(reply);
  const auto send = [serving] { serving->reply(Answer(serving, &serving->response)); };
  const auto answer = [this, serving, send] {
    read_cold(*serving);
    respond(*serving);
    send();
  };
  if (!resolve_session(*serving)) {
    run_.seen(Seen::kSessionsLost);
    return send();
  }
  const auto answer_soon = [this, serving, answer] {
    const bool long_wait = !run_.healing_ && run_.random_.one_in(3);
    const int64_t wait = long_wait ? static_cast<int64_t>(run_.random_.below(300)) : disk_latency();
    const bool cold =
        std::ranges::any_of(serving->looks, [](const auto& look) { return look.cold.has_value(); });
    cold ? later(wait, [this, serving, answer] { await_cut(serving, 30, answer); }) : answer();
  };
  if (read(*serving, false)) return answer_soon();
  later(1 + static_cast<int64_t>(run_.random_.below(20)), [this, serving, answer_soon] {
    read(*serving, true);
    answer_soon();
  });
}

// True if there is a reason to answer now.
bool ReplicationRun::Node::read(Serving& serving, bool again) {
  serving.looks.clear();
  serving.records.clear();
  bool now = false;
  auto next = serving.watch->awake().begin();
  for (size_t left = serving.watch->awake().size(); left > 0; --left) {
    auto& look = serving.looks.emplace_back(Look{&*next++});
    now |= read_one(serving, look, again);
    if (serving.watch->settle(*look.at, look.answer)) serving.looks.pop_back();
  }
  return now;
}

bool ReplicationRun::Node::read_one(Serving& serving, Look& look, bool again) {
  const size_t at = index_of(look.at->key->topic_id);
  look.answer.high_watermark = -1;
  look.answer.records = ByteView{};
  if (!partitions_[at]) {
    look.answer.error_code = ErrorCode::kUnknownTopicOrPartition;
    return true;
  }
  serving.watch->look_at(*look.at, *partitions_[at], again, look.answer);
  count_verdict(look.answer.error_code);
  if (look.answer.error_code != ErrorCode::kNone || look.answer.diverging_epoch.end_offset >= 0) return true;
  return read_records(serving, look, *partitions_[at]);
}

void ReplicationRun::Node::count_verdict(ErrorCode error) {
  if (error == ErrorCode::kFencedLeaderEpoch) run_.seen(Seen::kFencedEpochs);
  if (error == ErrorCode::kUnknownLeaderEpoch) run_.seen(Seen::kUnknownEpochs);
  if (error == ErrorCode::kOffsetOutOfRange) run_.seen(Seen::kOutOfRange);
  if (error == ErrorCode::kNotLeaderOrFollower) run_.seen(Seen::kEndedProcesses);
}

bool ReplicationRun::Node::read_records(Serving& serving, Look& look, const Partition& partition) {
  if (!serving.terms.from_follower() && look.at->ask.offset >= serving.watch->end_of(partition)) return false;
  auto plan = partition.log().plan_read(
      {look.at->ask.offset, 1 + run_.random_.below(600), serving.terms.isolation, true},
      partition.high_watermark());
  if (!plan) {
    look.answer.error_code = ErrorCode::kKafkaStorageError;
    return true;
  }
  const size_t size = plan->size(storage::ReadMode::kBlocking).value_or(0);
  if (size == 0) return false;
  if (run_.random_.one_in(3)) {
    look.cold = std::move(*plan);
    return true;
  }
  auto& bytes = serving.records.emplace_back(size);
  const auto outcome = plan->execute(bytes, storage::ReadMode::kBlocking);
  if (!outcome) {
    if (!is_down_in_call()) run_.fail(outcome.error().message);
    look.answer.error_code = ErrorCode::kCorruptMessage;
    return true;
  }
  bytes.resize(outcome->bytes);
  look.answer.records = ByteView(bytes);
  return true;
}

// A foreign leader's read that a change of leaders has overtaken waits for what the next one writes there:
// chance alone hardly ever meets that.
void ReplicationRun::Node::await_cut(const std::shared_ptr<Serving>& serving, int tries, const Event& then) {
  const bool overtaken =
      serving->terms.from_follower() && std::ranges::any_of(serving->looks, [&](const Look& look) {
        const auto& ask = look.at->ask;
        const Partition* partition = look.cold ? find(index_of(look.at->key->topic_id)) : nullptr;
        return partition != nullptr && raw(partition->leader_epoch()) > ask.current_leader_epoch &&
               raw(partition->log().epoch_for_offset(ask.offset)) <= ask.current_leader_epoch;
      });
  if (!run_.profile_.foreign_leaders || !overtaken || tries == 0) return then();
  if (!run_.healing_) run_.node(NodeId{serving->request.replica_state.replica_id}).stall_metadata_for(50);
  later(5, [this, serving, tries, then] { await_cut(serving, tries - 1, then); });
}

// As long as the leader's epoch is the one it was asked in, nothing was cut meanwhile. Other brokers do not
// look at that again, so that an answer may begin with what a later leader wrote. To a client it is all one:
// below the high watermark nothing is cut.
void ReplicationRun::Node::read_cold(Serving& serving) {
  for (Look& look : serving.looks) {
    if (!look.cold) continue;
    auto plan = std::exchange(look.cold, std::nullopt);
    auto& bytes = serving.records.emplace_back(plan->size(storage::ReadMode::kBlocking).value_or(0));
    const auto outcome = plan->execute(bytes, storage::ReadMode::kBlocking);
    bytes.resize(outcome ? outcome->bytes : 0);
    const Partition* partition = find(index_of(look.at->key->topic_id));
    const int32_t epoch = look.at->ask.current_leader_epoch;
    const bool same = !serving.terms.from_follower() ||
                      (partition != nullptr && partition->check_epoch(epoch) == ErrorCode::kNone);
    const auto first = wire::BatchView::parse(bytes);
    const bool foreign = run_.profile_.foreign_leaders && first && raw(first->leader_epoch()) > epoch;
    if (!outcome || (!same && !foreign)) {
      run_.seen(Seen::kColdReadsCut);
      look.answer.error_code = same ? ErrorCode::kKafkaStorageError : ErrorCode::kNotLeaderOrFollower;
      bytes.clear();
    }
    look.answer.records = ByteView(bytes);
    serving.watch->settle(*look.at, look.answer);
  }
}

void ReplicationRun::Node::respond(Serving& serving) {
  serving.response.session_id = serving.session ? serving.session->id() : 0;
  for (const Look& look : serving.looks) {
    const auto& answer = look.answer;
    const bool news = !answer.records->empty() || answer.error_code != ErrorCode::kNone ||
                      answer.diverging_epoch.end_offset >= 0 || look.at->seen != look.at->told;
    if (!serving.full && !news) continue;
    auto& topic = serving.response.responses.emplace_back();
    topic.topic_id = look.at->key->topic_id;
    topic.partitions.push_back(answer);
  }
}

}  // namespace tributary::sim
