// What a leader does: it appends, moves the high watermark, and serves the fetches of voters and observers.
#include <algorithm>

#include "raft_node_impl.h"
#include "tributary/base/assert.h"

namespace tributary::quorum {
namespace {

using wire::ErrorCode;

constexpr size_t kRecordFraming = 64;  // at least the overhead of one record in a batch
constexpr size_t kChunkBytes = 1 << 20;

size_t chunk_limit(int32_t asked) { return std::clamp<size_t>(asked > 0 ? asked : 1, 1, kChunkBytes); }

}  // namespace

// ---- the beginning and the end

Status RaftNodeImpl::lead(Moment now) {
  TRIBUTARY_ASSERT(state_.voted == self_.id && state_.leader == kNoNode);
  std::vector<NodeId> granting{self_.id};
  for (const PendingRequests::Entry& pending : pending_.all()) {
    if (pending.answer == PendingRequests::Answer::kYes) granting.push_back(pending.to.id);
  }
  TRIBUTARY_TRY(keep_leader({self_.id, state_.epoch}));
  enter(Role::kLeader, INT64_MAX);
  proof_.caught_up();
  // The voters store the new epoch before they fetch. That takes as long as the election did.
  const int64_t first_fetch_ms = now.monotonic_ms + allowance(kSyncsOfElection) +
                                 std::min(late_votes_, kMostDoublings) * times().request_timeout_ms;
  lost_elections_ = late_votes_ = 0;
  leading_.emplace(Leading{end_offset(), ReplicaProgress(self_, first_fetch_ms), {}, {}});
  for (const VoterKey& voter : other_voters()) pending_.add(voter, now.monotonic_ms);
  // The log must contain the voter set, with this node's current address.
  VoterSet set = history_.latest();
  bool moved = false;
  if (set.voters && !options_.self.endpoints.empty()) {
    const auto own = std::ranges::find(*set.voters, self_, key_of);
    moved = own != set.voters->end() && *own != options_.self;
    if (moved) *own = options_.self;
  }
  const bool write_voters = set.kraft_version > 0 && (moved || history_.changed_at() == 0);
  std::vector<uint8_t> batch = leader_change_batch(batch_options(), now.wall_ms, self_.id, voters(), granting,
                                                   write_voters ? &set : nullptr);
  Status written = write(batch, now.wall_ms);
  // An epoch must begin with this record, so without it the node cannot lead.
  if (!written) step_down(now);
  return written;
}

void RaftNodeImpl::end_leading() {
  if (!leading_) return;
  Leading ended = std::move(*leading_);
  leading_.reset();
  role_ = Role::kUnattached;
  disk_full_ = false;
  for (const ParkedFetch& fetch : ended.parked) refuse_fetch(ErrorCode::kNotLeaderOrFollower, fetch.answer);
  if (ended.change) ended.change->reply(ErrorCode::kNotLeaderOrFollower, "the leader has changed");
}

int64_t RaftNodeImpl::contact_timeout() const {
  return times().fetch_timeout_ms + times().fetch_timeout_ms / 2 + delay_allowance_ms_;
}

Status RaftNodeImpl::check_leadership(Moment now) {
  const bool alone =
      now.monotonic_ms - leading_->progress.majority_contact(voters(), now.monotonic_ms) > contact_timeout();
  const bool removed = !is_voter() && !leading_->change && high_watermark() >= history_.changed_at();
  if (!other_voters().empty() && (alone || removed || disk_full_)) {
    if (!removed) fault_ = alone ? "resigned as leader: a majority of the voters is not fetching" : fault_;
    step_down(now);
    return {};
  }
  disk_full_ = false;
  if (leading_->change && leading_->change->deadline <= now.monotonic_ms) {
    finish_change(ErrorCode::kRequestTimedOut,
                  leading_->change->newcomer
                      ? "the node has not answered in time and was not added; try again"
                      : "the change is not committed yet");
  }
  return answer_parked(now.monotonic_ms);
}

bool RaftNodeImpl::is_surely_leader(Moment now) const {
  return leading_ && now.monotonic_ms - leading_->progress.majority_heard(voters(), now.monotonic_ms) <
                         times().fetch_timeout_ms;
}

int64_t RaftNodeImpl::leader_wake_time() const {
  if (disk_full_) return 0;
  int64_t first = leading_->change ? leading_->change->deadline : INT64_MAX;
  for (const ParkedFetch& fetch : leading_->parked) first = std::min(first, fetch.deadline);
  if (is_only_voter()) return first;
  const int64_t contact = leading_->progress.majority_contact(voters(), INT64_MAX);
  return std::min(first, contact + contact_timeout() + 1);
}

// ---- the log

wire::BatchOptions RaftNodeImpl::batch_options() const {
  wire::BatchOptions options;
  options.base_offset = end_offset();
  options.leader_epoch = state_.epoch;
  return options;
}

Result<Offset> RaftNodeImpl::append(std::span<const ByteView> values, TimestampMs now) {
  if (dead_)
    return fail(Errc::kIo,
                "the metadata log is read-only since a write to its disk failed; repair the disk "
                "and restart the broker: " +
                    dead_->message);
  if (!leading_) return fail(Errc::kBusy, "this node does not lead the metadata quorum");
  size_t total = wire::kBatchHeaderSize;
  for (const ByteView value : values) total += value.size() + kRecordFraming;
  if (total > kMaxBatchBytes)
    return fail(Errc::kTooLarge, "the change is too large for one batch of the metadata log");
  if (values.empty()) return fail(Errc::kInvalidArgument, "a batch for the metadata log has no records");
  wire::BatchBuilder builder(batch_options());
  for (const ByteView value : values) builder.append(now, std::nullopt, value);
  std::vector<uint8_t> batch = builder.build();
  const Offset last = end_offset() + static_cast<Offset>(values.size()) - 1;
  const Status written = write(batch, now);
  TRIBUTARY_TRY(finish_call(written));
  if (!written) return tl::unexpected<Error>(written.error());
  return last;
}

// Followers get the batch before this node has synced it, so that all of them sync it at the same time. This
// node counts for the high watermark only after its own sync.
Status RaftNodeImpl::write(MutableBytes batch, TimestampMs now) {
  TRIBUTARY_ASSERT(leading_ && state_.leader == self_.id, "{}", name_of(role_));
  const auto appended = store_.log().append(batch, state_.epoch, storage::AppendOrigin::kCoordinator, now);
  if (!appended) return fail(Errc::kIo, "cannot append to the metadata log: " + appended.error().message);
  TRIBUTARY_TRY(store_.log().write_staged());
  TRIBUTARY_ASSERT(store_.log().latest_epoch() == state_.epoch);
  // If a waiting fetch cannot be answered, the follower asks again. The record is already in the log, so this
  // node must sync it in any case.
  if (const Status answered = answer_parked(0); !answered) fault_ = answered.error().message;
  TRIBUTARY_TRY(end_change_of_log());
  return advance_high_watermark();
}

// Counts only records of this leader's epoch; all records before them are committed with them. An older
// record could still be replaced by another leader, even if a majority has it (Raft, figure 8).
Status RaftNodeImpl::advance_high_watermark() {
  const Offset reached = leading_->progress.majority_end(voters(), store_.log().recovery_point());
  if (reached <= leading_->epoch_start || reached <= high_watermark()) return {};
  TRIBUTARY_ASSERT(reached <= end_offset(), "a majority would have records that their leader lacks");
  replica_.note_leading();
  TRIBUTARY_TRY(replica_.commit_up_to(reached));
  if (leading_->change && leading_->change->end <= reached) finish_change(ErrorCode::kNone, {});
  return answer_parked(0);
}

// ---- fetches

ErrorCode RaftNodeImpl::check_reader(int32_t epoch) const {
  if (LeaderEpoch{epoch} < state_.epoch) return ErrorCode::kFencedLeaderEpoch;
  if (LeaderEpoch{epoch} > state_.epoch) return ErrorCode::kUnknownLeaderEpoch;
  return leading_ ? ErrorCode::kNone : ErrorCode::kNotLeaderOrFollower;
}

void RaftNodeImpl::refuse_fetch(ErrorCode error, const Answer& answer) {
  const KnownLeader known = known_leader();
  wire::FetchResponse response;
  auto& topic = response.responses.emplace_back();
  topic.topic_id = kMetadataTopicId;
  auto& partition = topic.partitions.emplace_back();
  partition.error_code = error;
  partition.high_watermark = -1;
  partition.current_leader = {raw(known.leader.leader), raw(known.leader.epoch), {}};
  name_endpoint(known, response);
  response.unknown_tags.add(wire::kStoredOffsetsTag, proof_.offsets());
  answer(response);
}

// A voter that runs without the role of a controller neither syncs nor votes, so it counts as an observer.
VoterKey RaftNodeImpl::fetcher(const VoterKey& key, const wire::UnknownTags& tags) const {
  const bool is_false_voter = wire::find_own_tag(tags, wire::kNoControllerTag) &&
                              std::ranges::find(voters(), key, key_of) != voters().end();
  return is_false_voter ? VoterKey{key.id, {}} : key;
}

void RaftNodeImpl::note_contact(const VoterKey& replica, const wire::UnknownTags& tags, Moment now) {
  const auto slow = wire::find_own_tag(tags, wire::kSlowDiskTag);
  const bool is_slow = slow && slow->size() == sizeof(int32_t);
  leading_->progress.heard(replica, is_slow ? std::max(load_be<int32_t>(slow->data()), 0) : 0, now);
  failed_routes_.erase(replica);
  leading_->progress.forget_observers(voters(), now.monotonic_ms);
  if (PendingRequests::Entry* pending = pending_.find(replica))
    pending->due = now.monotonic_ms + times().fetch_timeout_ms / 2;
}

// A voter whose disk was rolled back may have forgotten a later epoch, and must not keep a deposed leader
// alive. So it waits until a majority has confirmed this leader without it.
bool RaftNodeImpl::must_wait(const VoterKey& replica, const wire::UnknownTags& tags, Moment now) {
  const bool votes = std::ranges::find(voters(), replica, key_of) != voters().end();
  if (!votes || !wire::find_own_tag(tags, wire::kForgetfulTag)) {
    leading_->forgetful_since.erase(replica);
    return false;
  }
  const int64_t since = leading_->forgetful_since.try_emplace(replica, now.monotonic_ms).first->second;
  return leading_->progress.majority_heard(voters(), now.monotonic_ms) <= since;
}

Status RaftNodeImpl::serve(const wire::FetchRequest& request, const Answer& answer, Moment now) {
  if (is_foreign(request.cluster_id)) return refuse_foreign<wire::FetchResponse>(answer);
  const bool one = request.topics.size() == 1 && request.topics[0].partitions.size() == 1;
  if (!one || request.topics[0].topic_id != kMetadataTopicId) {
    refuse_fetch(ErrorCode::kUnknownTopicId, answer);
    return {};
  }
  const auto& ask = request.topics[0].partitions[0];
  const ErrorCode error = check_reader(ask.current_leader_epoch);
  const bool sound = ask.fetch_offset >= 0 && ask.last_fetched_epoch >= 0 &&
                     ask.last_fetched_epoch <= ask.current_leader_epoch;
  if (error != ErrorCode::kNone || !sound) {
    refuse_fetch(error != ErrorCode::kNone ? error : ErrorCode::kInvalidRequest, answer);
    return {};
  }
  ParkedFetch fetch{.replica = fetcher({NodeId{request.replica_state.replica_id}, ask.replica_directory_id},
                                       request.unknown_tags),
                    .end = {ask.fetch_offset, LeaderEpoch{ask.last_fetched_epoch}},
                    .max_bytes = chunk_limit(std::min(request.max_bytes, ask.partition_max_bytes)),
                    .told = std::max<Offset>(ask.high_watermark, 0),
                    .due = now.monotonic_ms + request.max_wait_ms - request.max_wait_ms / 4,
                    .deadline = now.monotonic_ms + request.max_wait_ms,
                    .answer = answer};
  if (must_wait(fetch.replica, request.unknown_tags, now)) {
    refuse_fetch(ErrorCode::kNotLeaderOrFollower, answer);
    return {};
  }
  // After a rollback that nobody has noticed, two leaders may have used one epoch.
  const auto last = wire::find_own_tag(request.unknown_tags, wire::kLastBatchTag);
  if (const auto own = last ? store_.crc_before(fetch.end.offset) : std::nullopt)
    fetch.is_fork = !std::ranges::equal(*last, *own);
  // A replica that sends a new fetch has given up its earlier one.
  std::erase_if(leading_->parked, [&](const ParkedFetch& other) { return other.replica == fetch.replica; });
  note_contact(fetch.replica, request.unknown_tags, now);
  if (fetch_position(fetch) == FetchPosition::kValid) {
    leading_->progress.fetched(fetch.replica, fetch.end.offset, end_offset(), now);
    TRIBUTARY_TRY(advance_high_watermark());
  } else {
    leading_->progress.forget_end(fetch.replica);
  }
  TRIBUTARY_ASSIGN(const bool answered, answer_fetch(fetch, request.max_wait_ms <= 0));
  if (!answered) leading_->parked.push_back(std::move(fetch));
  return {};
}

// Answers the waiting fetches for which there is news or whose time is over.
Status RaftNodeImpl::answer_parked(int64_t now_ms) {
  std::vector<ParkedFetch> waiting = std::exchange(leading_->parked, {});
  for (ParkedFetch& fetch : waiting) {
    TRIBUTARY_ASSIGN(const bool answered, answer_fetch(fetch, fetch.due <= now_ms));
    if (!answered) leading_->parked.push_back(std::move(fetch));
  }
  return {};
}

// Returns the earliest position from which the log can serve. A snapshot contains everything before it.
OffsetAndEpoch RaftNodeImpl::first_position() const {
  const Offset start = store_.log().start_offset();
  // Skip older snapshots, which end before the start of the log.
  for (const SnapshotStore::Entry& snapshot : store_.snapshots().entries()) {
    if (start > 0 && snapshot.end.offset >= start) return snapshot.end;
  }
  return {};
}

RaftNodeImpl::FetchPosition RaftNodeImpl::fetch_position(const ParkedFetch& fetch) const {
  const OffsetAndEpoch& end = fetch.end;
  const OffsetAndEpoch first = first_position();
  const bool before = end.offset < first.offset || end.epoch < first.epoch ||
                      (end.offset == first.offset && end.epoch != first.epoch);
  if (store_.snapshots().latest().offset > 0 && (end.offset == 0 || before)) return FetchPosition::kSnapshot;
  const storage::EpochEndOffset own = store_.log().end_offset_for_epoch(end.epoch);
  const bool valid = own.epoch == end.epoch && own.end_offset >= end.offset;
  if (!valid) return FetchPosition::kDiverging;
  return fetch.is_fork ? FetchPosition::kForked : FetchPosition::kValid;
}

Result<bool> RaftNodeImpl::answer_fetch(const ParkedFetch& fetch, bool at_once) {
  TRIBUTARY_ASSERT(leading_, "{}", name_of(role_));
  const FetchPosition position = fetch_position(fetch);
  const bool has_records = position == FetchPosition::kValid && fetch.end.offset < end_offset();
  const bool news = position != FetchPosition::kValid || has_records || high_watermark() > fetch.told;
  if (!news && !at_once) return false;
  const KnownLeader known = known_leader();
  wire::FetchResponse response;
  auto& topic = response.responses.emplace_back();
  topic.topic_id = kMetadataTopicId;
  auto& partition = topic.partitions.emplace_back();
  // Until a record of its own epoch is committed, a leader does not know how much of the log is committed.
  partition.high_watermark = high_watermark() > leading_->epoch_start ? high_watermark() : -1;
  partition.log_start_offset = store_.log().start_offset();
  partition.current_leader = {raw(known.leader.leader), raw(known.leader.epoch), {}};
  name_endpoint(known, response);
  std::vector<uint8_t> records;
  if (position == FetchPosition::kSnapshot) {
    const OffsetAndEpoch latest = store_.snapshots().latest();
    partition.snapshot_id = {latest.offset, raw(latest.epoch), {}};
  } else if (position != FetchPosition::kValid) {
    const LeaderEpoch shared{raw(fetch.end.epoch) - (position == FetchPosition::kForked ? 1 : 0)};
    const storage::EpochEndOffset own = store_.log().end_offset_for_epoch(shared);
    partition.diverging_epoch = {raw(own.epoch), own.end_offset, {}};
  } else if (has_records) {
    TRIBUTARY_ASSIGN(records, store_.read(fetch.end.offset, fetch.max_bytes));
  }
  partition.records = ByteView(records);
  if (std::ranges::find(voters(), fetch.replica, key_of) != voters().end())
    response.unknown_tags.add(wire::kStoredOffsetsTag, proof_.offsets());
  fetch.answer(response);
  leading_->progress.answered(fetch.replica, now_ms_);
  return true;
}

Status RaftNodeImpl::serve(const wire::FetchSnapshotRequest& request, const Answer& answer, Moment now) {
  const KnownLeader known = known_leader();
  wire::FetchSnapshotResponse response;
  const auto* ask = only_partition(request);
  if (is_foreign(request.cluster_id) || ask == nullptr) {
    response.error_code = ask == nullptr ? ErrorCode::kInvalidRequest : ErrorCode::kInconsistentClusterId;
    answer(response);
    return {};
  }
  auto& topic = response.topics.emplace_back();
  topic.name = kMetadataTopic;
  auto& part = topic.partitions.emplace_back();
  part.current_leader = {raw(known.leader.leader), raw(known.leader.epoch), {}};
  part.snapshot_id = {ask->snapshot_id.end_offset, ask->snapshot_id.epoch, {}};
  name_endpoint(known, response);
  const SnapshotStore::Entry* snapshot =
      store_.snapshots().find({ask->snapshot_id.end_offset, LeaderEpoch{ask->snapshot_id.epoch}});
  part.error_code = check_reader(ask->current_leader_epoch);
  const VoterKey replica =
      fetcher({NodeId{request.replica_id}, ask->replica_directory_id}, request.unknown_tags);
  if (part.error_code == ErrorCode::kNone && must_wait(replica, request.unknown_tags, now))
    part.error_code = ErrorCode::kNotLeaderOrFollower;
  if (part.error_code == ErrorCode::kNone) {
    note_contact(replica, request.unknown_tags, now);
    const bool within =
        snapshot != nullptr && ask->position >= 0 && static_cast<uint64_t>(ask->position) < snapshot->size;
    if (!within)
      part.error_code = snapshot == nullptr ? ErrorCode::kSnapshotNotFound : ErrorCode::kPositionOutOfRange;
  }
  std::vector<uint8_t> bytes;
  if (part.error_code == ErrorCode::kNone) {
    const auto position = static_cast<uint64_t>(ask->position);
    TRIBUTARY_ASSIGN(bytes,
                     store_.snapshots().read_part(*snapshot, position, chunk_limit(request.max_bytes)));
    part.size = static_cast<int64_t>(snapshot->size);
    part.position = ask->position;
    part.unaligned_records = ByteView(bytes);
  }
  answer(response);
  return {};
}

}  // namespace tributary::quorum
