#include "api/fetch_part.h"
#include "api/services.h"

#include <algorithm>
#include <memory_resource>

#include "archive/shard_archive.h"
#include "replication/shard_replicas.h"
#include "shard/endpoint.h"
#include "tributary/wire/batch_rewrite.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {

using storage::Isolation;
using storage::ReadMode;
using wire::ErrorCode;

namespace {
constexpr size_t kSlabSize = 64 * 1024;
constexpr int64_t kStillCachedNs = 50'000'000;  // a quick consumer takes the largest response in this time
constexpr size_t kMostFilteredOnShard = 64 * 1024;  // bytes in one read

// Consumers stop if they get CORRUPT_MESSAGE. A file that was deleted or cannot be opened does not mean that
// the records are corrupt, so they get an error after which they retry.
ErrorCode code_of(const Error& error) {
  return error.code == Errc::kCorruption ? ErrorCode::kCorruptMessage : ErrorCode::kKafkaStorageError;
}

bool has_compressed_batch(ByteView batches) {
  while (const auto batch = wire::BatchView::parse(batches)) {
    if (wire::Codec(batch->codec_id()) != wire::Codec::kNone) return true;
    batches = batches.subspan(batch->size());
  }
  return false;
}

// A watch without a session only grows, so its partitions need no allocations of their own.
FetchPart::Watch watch_of_one_list(size_t partitions) {
  constexpr size_t kBytesPerPartition =
      sizeof(replica::FetchKey) + sizeof(replica::FetchedPartition) + 4 * sizeof(void*);
  struct Own {
    explicit Own(size_t count) : memory(count * kBytesPerPartition), watch(count, memory) {}
    std::pmr::monotonic_buffer_resource memory;
    replica::FetchWatch watch;
  };
  const auto own = std::make_shared<Own>(partitions);
  return {own, &own->watch};
}
}  // namespace

// Slabs grow with the response, because most fetches of a live consumer carry few bytes.
MutableBytes FetchBuffers::allocate(size_t bytes) {
  if (slabs.empty() || slabs.back()->size() - used_of_last < bytes) {
    slabs.push_back(net::make_buffer(std::max(bytes, std::min(2 * held, kSlabSize))));
    held += slabs.back()->size();
    used_of_last = 0;
  }
  const MutableBytes part = slabs.back()->bytes().subspan(used_of_last, bytes);
  used_of_last += bytes;
  return part;
}

MutableBytes FetchBuffers::copy(ByteView bytes) {
  const MutableBytes to = allocate(bytes.size());
  std::copy(bytes.begin(), bytes.end(), to.begin());  // std::ranges::copy would go byte by byte
  return to;
}

ErrorCode reading_error(const Access& access, const replica::FetchTerms& terms, std::string_view topic,
                        const Uuid& topic_id) {
  if (access.is_unlimited()) return ErrorCode::kNone;
  const control::TopicPtr known = terms.by_id ? access.image()->find_topic(topic_id) : nullptr;
  if (terms.by_id && !known) return ErrorCode::kUnknownTopicId;
  if (known) topic = known->name;
  const ErrorCode error = access.topic_error(AclOperation::kRead, topic);
  return error == ErrorCode::kNone && terms.reach == replica::ArchiveReach::kWhole
             ? access.whole_archive_error(topic)
             : error;
}

FetchPart::FetchPart(const Request& request, size_t shard, replica::FetchTerms terms, size_t partitions,
                     Filter filter)
    : home_(request.shard()),
      shard_(shard),
      listener_(request.connection().listener().name),
      terms_(std::move(terms)),
      watch_(watch_of_one_list(partitions)),
      filter_(std::move(filter)),
      has_session_(false) {
  changes_.reserve(partitions);
  members_.reserve(partitions);
}

void FetchPart::begin_fetch(const Request& request, std::weak_ptr<Reader> reader) {
  TRIBUTARY_ASSERT(&request.shard() == &home_ && !reading_);
  request_ = &request;
  waiting_ = std::move(reader);
  read_before_ = false;
}

void FetchPart::read(size_t max_bytes, bool min_one_batch, std::shared_ptr<Reader> reader) {
  gained_told_ = 0;
  home_.submit(shard_, [self = shared_from_this(), max_bytes, min_one_batch,
                        reader = std::move(reader)](Shard& here) mutable {
    self->memory_left_ = here.node().network.response_memory.available();
    self->bytes_left_ = self->filter_ ? std::min(max_bytes, self->memory_left_) : max_bytes;
    self->nothing_yet_ = min_one_batch;
    self->reading_ = std::move(reader);
    self->read_here(here);
  });
}

void FetchPart::release() {
  waiting_.reset();
  home_.submit(shard_, [self = shared_from_this()](Shard&) {
    self->watch_->wait(nullptr);
    self->watch_.reset();
  });
}

void FetchPart::begin(Shard& here, const Access& access) {
  terms_.rights = access.fingerprint();
  for (auto& [key, ask] : changes_) {
    if (!ask) {
      watch_->forget(key);
    } else if (const auto& one = watch_->ask(std::move(key), *ask);
               !has_session_ && one.number == members_.size()) {
      members_.push_back({&one});
    }
  }
  changes_.clear();
  watch_->begin_fetch(terms_, here.now_ns() / 1'000'000);
  if (terms_.from_follower()) here.replicas().followers().note_fetch(terms_.follower);
  partitions_ = watch_->size();
  wanted_bytes_ = watch_->wanted_bytes();
}

void FetchPart::read_here(Shard& here) {
  // A fetch that has waited goes by the rules of this moment. A follower has been checked as a whole.
  const Access access = terms_.from_follower() ? Access() : request_->access_on(here);
  if (!read_before_) begin(here, access);
  buffers_ = nullptr;
  items_.clear();
  items_.reserve(watch_->awake().size());
  bytes_read_ = bytes_there_ = filtered_here_ = 0;
  answer_now_ = false;
  gain_told_ = false;
  gained_ = 0;
  has_news_ = false;
  watch_->wait([this](uint64_t bytes) {
    has_news_ = true;
    gained_ += bytes;
    if (bytes > 0) tell_gain();
  });
  bool any_later = false;
  auto next = watch_->awake().begin();
  for (size_t left = watch_->awake().size(); left > 0; --left) {
    replica::FetchedPartition& one = *next++;
    FetchItem& item = items_.emplace_back(&one);
    read_item(here, access, item);
    any_later |= item.later.has_value();
    if (!has_session_) remember(item);
    if (watch_->settle(one, item.answer)) items_.pop_back();
  }
  read_before_ = true;
  if (any_later) return read_later(here);
  finish(here);
}

// The archive still has records below the log start. A mirror would delete them if it knew the log start, so
// it learns only how far a tiered topic was trimmed.
Offset FetchPart::start_of_old_records(const FetchItem& item) const {
  const bool is_trimmed = terms_.reach != replica::ArchiveReach::kWhole && item.of->deleted_until > 0;
  return is_trimmed ? item.of->deleted_until : -1;
}

void FetchPart::remember(const FetchItem& item) {
  members_[item.of->number] = {
      item.of, items_.size() - 1, item.answer.high_watermark, item.answer.last_stable_offset,
      item.has_old_records ? start_of_old_records(item) : item.answer.log_start_offset};
}

PartitionLocation FetchPart::place_of(Shard& here, const FetchItem& item) const {
  const replica::FetchKey& key = *item.of->key;
  return terms_.by_id ? here.locate(key.topic_id, key.partition) : here.locate(key.topic, key.partition);
}

namespace {

// The leader may have more records than a follower, or than a former leader whose lease has ended. These must
// not tell a consumer that its offset is too high, because the consumer would go back and read records again.
// During a failback, it would skip to the end instead of finding the truncation.
bool may_mislead(Shard& here, const replica::Partition& partition, const FetchItem& item) {
  const bool is_too_high = item.answer.error_code == ErrorCode::kOffsetOutOfRange &&
                           item.of->ask.offset >= partition.log().start_offset();
  if (is_too_high && (!partition.is_leader() || item.of->ask.offset <= partition.refilled_end)) return true;
  return (is_too_high || item.answer.diverging_epoch.end_offset >= 0) &&
         !here.services().cluster.may_lead(here.now_ns());
}

// A follower outside the ISR may never get further records. Clients that know no leader epochs stay with a
// former leader for as long as it answers.
bool has_fallen_behind(Shard& here, const replica::Partition& partition, const FetchItem& item) {
  return !partition.is_leader() && item.answer.error_code == ErrorCode::kNone &&
         item.of->ask.offset >= partition.high_watermark() &&
         std::ranges::count(partition.state().isr, here.node().node_id) == 0;
}

}  // namespace

void FetchPart::read_item(Shard& here, const Access& access, FetchItem& item) {
  item.answer.partition_index = item.of->key->partition;
  item.answer.high_watermark = -1;
  item.answer.records = ByteView{};
  const ErrorCode denial = reading_error(access, terms_, item.of->key->topic, item.of->key->topic_id);
  const PartitionLocation place =
      denial == ErrorCode::kNone ? place_of(here, item) : PartitionLocation{nullptr, shard_, denial, {}};
  if (place.partition != nullptr) {
    watch_->look_at(*item.of, *place.partition, read_before_, item.answer);
    if (!terms_.from_follower()) {
      if (here.replicas().is_replaced() || may_mislead(here, *place.partition, item) ||
          has_fallen_behind(here, *place.partition, item)) {
        item.answer.error_code = ErrorCode::kNotLeaderOrFollower;
        item.answer.diverging_epoch = {};
      }
      waits_in_vain_ |= here.replicas().may_be_replaced(*place.partition);
    }
    if (terms_.from_follower() && item.answer.error_code != ErrorCode::kNone)
      here.replicas().note_refused(place.partition->name(), terms_.follower, item.answer.error_code);
  } else {
    has_strays_ |= place.error == ErrorCode::kNone;
    item.answer.error_code = place.error == ErrorCode::kNone ? ErrorCode::kNotLeaderOrFollower : place.error;
  }
  if (terms_.isolation == Isolation::kCommitted) item.answer.aborted_transactions.emplace();
  if (item.answer.error_code != ErrorCode::kNone || item.answer.diverging_epoch.end_offset >= 0 ||
      send_elsewhere(here, *place.partition, item)) {
    answer_now_ = true;
  } else if (terms_.from_follower() && here.replicas().holds_back(*place.partition, terms_.follower)) {
    item.of->unlink();  // new records must not wake this fetch
  } else {
    item.has_old_records =
        !terms_.from_follower() && here.archive().old_records().has_some(*place.partition, terms_.reach);
    if (terms_.from_follower() || terms_.wants_archive_notes) add_notes_for_copies(*place.partition, item);
    if (auto& notices = here.archive().old_records().gap_notices(); item.has_old_records && !notices.empty())
      notices.note_fetch(request_->connection().weak_from_this(),
                         {place.partition->topic_id(), item.of->key->partition}, item.of->ask.offset);
    read_records(here, *place.partition, item);
  }
}

void FetchPart::add_notes_for_copies(replica::Partition& partition, FetchItem& item) {
  // A link that names a log start has records already. They may be older than what the cleaner has removed.
  storage::Log& log = partition.log();
  if (const auto& ask = item.of->ask;
      ask.copy != 0 && ask.log_start >= 0 && log.config().compact_policy && !log.copies().find(ask.copy))
    log.note_copy({ask.copy, ask.offset, 0, log.removed_tombstones().below});
  if (const auto note = partition.on_fetch_of_copy(item.of->ask.offset, item.of->ask.copy))
    item.answer.unknown_tags.add(wire::kTombstonesTag, memory().copy(note->encode()));
  const storage::CopyPositions& copies = log.copies();
  const storage::CopyPosition* own = copies.find(item.of->ask.copy);
  const auto told = terms_.from_follower() ? std::span(copies.all()) : std::span(own, own != nullptr ? 1 : 0);
  if (!told.empty()) {
    const replica::CopyNote note{{told.begin(), told.end()}, log.config().delete_retention_ms};
    item.answer.unknown_tags.add(wire::kCopyTag, memory().copy(note.encode()));
  }
  if (item.of->ask.copy != 0 && partition.reopened.end_offset >= 0 && !partition.is_being_cut) {
    std::array<uint8_t, sizeof(Offset) + sizeof(int32_t)> reopened{};
    store_be(reopened.data(), partition.reopened.end_offset);
    store_be(reopened.data() + sizeof(Offset), raw(partition.reopened.epoch));
    item.answer.unknown_tags.add(wire::kReopenedTag, memory().copy(reopened));
  }
  if (partition.deleted_until() == 0) return;
  std::array<uint8_t, 2 * sizeof(Offset)> until{};
  store_be(until.data(), partition.deleted_until());
  store_be(until.data() + sizeof(Offset), partition.log().deleted_from());
  item.answer.unknown_tags.add(wire::kDeletedTag, memory().copy(until));
}

// Sends a consumer to a replica in its own rack (KIP-392). That replica must have the requested offset, and
// an address on the listener that the consumer uses.
bool FetchPart::send_elsewhere(Shard& here, const replica::Partition& partition, FetchItem& item) const {
  if (terms_.rack.empty() || terms_.from_follower() || !partition.is_leader()) return false;
  if (!here.node().network.limits.rack_aware_reads) return false;
  const auto in_rack = [&](NodeId id) {
    const auto broker = here.image()->find_broker(id);
    return broker && broker->active() && broker->rack == terms_.rack &&
           endpoint_on(*broker, listener_) != nullptr;
  };
  if (in_rack(here.node().node_id)) return false;
  const NodeId chosen = partition.in_sync()->most_caught_up(item.of->ask.offset, in_rack);
  if (chosen == kNoNode) return false;
  item.answer.preferred_read_replica = raw(chosen);
  return true;
}

// Returns null if there is nothing to read. The item then has its answer, or waits for the archive.
std::optional<storage::ReadPlan> FetchPart::plan_read(Shard& here, const replica::Partition& partition,
                                                      const storage::ReadRequest& request, FetchItem& item) {
  if (item.has_old_records && request.offset < partition.log().start_offset())
    return plan_old_read(here, partition, request, item);
  auto plan = partition.log().plan_read(request, partition.high_watermark());
  if (plan) return std::move(*plan);
  refuse(item, plan.error());
  return std::nullopt;
}

// While the archive loads the records, the fetch waits for them as it waits for new records. A link decides
// itself what to do at a hole, and gets an error with notes. A consumer skips the hole, unless it is a gap
// (archive/gap_notices.h). librdkafka takes the log start of that error for the earliest offset.
std::optional<storage::ReadPlan> FetchPart::plan_old_read(Shard& here, const replica::Partition& partition,
                                                          const storage::ReadRequest& request,
                                                          FetchItem& item) {
  const bool sees_holes = terms_.wants_archive_notes || terms_.reach == replica::ArchiveReach::kWhole;
  const auto wake = [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (!self) return;
    self->has_news_ = true;
    self->gained_ += INT32_MAX;
    self->tell_gain();
  };
  std::optional<OldRecords::Consumer> consumer;
  if (!sees_holes)
    consumer = {request_->connection().weak_from_this(),
                archive::GapNotices::client_of(request_->client_id())};
  auto read = here.archive().old_records().plan_read(partition, terms_.reach, consumer, request, wake);
  if (!read) {
    refuse(item, read.error());
    if (read.error().code != Errc::kOutOfRange)
      add_notes(item, {.fault = read.error().message, .is_damaged = read.error().code == Errc::kCorruption});
    return std::nullopt;
  }
  if (!read->hole) return std::move(read->plan);
  const auto [from, until] = read->hole->offsets;
  answer_now_ = true;
  if (sees_holes || read->hole->is_gap) {
    item.answer.error_code = ErrorCode::kOffsetOutOfRange;
    item.answer.log_start_offset = until;
    item.has_old_records = false;
    wire::ArchiveNotes notes{.continues_at = until};
    if (read->hole->is_gap) notes.gaps.push_back({from, until});
    add_notes(item, notes);
  } else {  // no records follow, so a batch without records takes the consumer to the end
    std::vector<uint8_t> batch;
    wire::write_gap(from, std::min(until - 1, from + INT32_MAX), kNoLeaderEpoch, batch);
    item.answer.records = memory().copy(batch);
  }
  return std::nullopt;
}

void FetchPart::refuse(FetchItem& item, const Error& error) {
  item.answer.error_code =
      error.code == Errc::kOutOfRange ? ErrorCode::kOffsetOutOfRange : ErrorCode::kKafkaStorageError;
  answer_now_ = true;
}

void FetchPart::add_notes(FetchItem& item, const wire::ArchiveNotes& notes) {
  if (terms_.wants_archive_notes)
    item.answer.unknown_tags.add(wire::kArchiveNotesTag, memory().copy(wire::encode_archive_notes(notes)));
}

void FetchPart::read_records(Shard& here, replica::Partition& partition, FetchItem& item) {
  const replica::FetchedPartition::Ask& ask = item.of->ask;
  item.bound = watch_->end_of(partition);
  Offset from = ask.offset;
  if (const auto passed = passed_.find(item.of); passed != passed_.end()) {
    from = passed->second.next;
    item.answer.records = memory().copy(passed->second.gap);
  }
  if (from >= item.bound || (bytes_left_ == 0 && !nothing_yet_)) return;
  item.limit = std::min(ask.max_bytes, bytes_left_);
  item.hides_positions = terms_.hides_positions && from < partition.log().positions_end();
  const bool is_unchanged = !filter_ && !item.hides_positions;
  if (is_unchanged && read_newest(here, partition, item)) return;
  auto plan =
      plan_read(here, partition, {from, item.limit, terms_.isolation, nothing_yet_, is_unchanged}, item);
  if (!plan) return;
  const auto size = plan->size(ReadMode::kCached);
  if (size && *size == 0) {
    answer_now_ |= filter_ && !nothing_yet_;  // the batch does not fit into the rest of the limit
    return;
  }
  if (size && !filter_) {
    const auto taken = take_records(item, *plan, *size, ReadMode::kCached);
    if (item.file.file) item.file.cached_until_ns = here.now_ns() + kStillCachedNs;
    if (taken) return note_sent(here, partition, *taken);
    if (taken.error().code != Errc::kWouldBlock) {
      item.answer.error_code = code_of(taken.error());
      answer_now_ = true;
      return here.replicas().damage().suspect(partition, from);
    }
  }
  item.later = std::move(*plan);
  item.inflated_limit = partition.log().config().inflated_limit;
  if (filter_) item.filtered_topic = partition.name().topic;
  // If the size is unknown, counts the full limit: the records are only read after this loop.
  bytes_left_ -= std::min(bytes_left_, size.value_or(item.limit));
  nothing_yet_ = false;
  if (!size || !filter_) return here.probe().cold_reads.add_unshared();
  if (filter_->is_simple() && filtered_here_ + *size <= kMostFilteredOnShard)
    filter_here(here, partition, item, *size);
}

// To filter a few records takes less time than to wake the read pool and be woken by it. After any failure,
// the pool tries again and reports it.
void FetchPart::filter_here(Shard& here, replica::Partition& partition, FetchItem& item, size_t size) {
  filtered_here_ += size;
  if (!take_filtered(here, item, size, ReadMode::kCached)) return;
  item.later.reset();
  note_sent(here, partition, item.answer.records->size());
}

// Returns false unless the log has all that is to be sent in memory.
bool FetchPart::read_newest(Shard& here, replica::Partition& partition, FetchItem& item) {
  const ByteView records = partition.log().read_newest(
      {item.of->ask.offset, std::min(item.limit, memory_left_), terms_.isolation}, item.bound);
  if (records.empty()) return false;
  memory_left_ -= records.size();
  take_result(item, {records.size(), item.bound, {}}, memory().copy(records), records.size(), records.size());
  note_sent(here, partition, records.size());
  return true;
}

// Sends many records from the segment's file, but copies a few. Returns the number of bytes.
Result<size_t> FetchPart::take_records(FetchItem& item, storage::ReadPlan& plan, size_t size, ReadMode mode) {
  std::optional<storage::ReadPlan::FilePart> part;
  if (!item.hides_positions) {
    TRIBUTARY_ASSIGN(part, plan.in_file(mode));
  }
  if (part) {
    const size_t bytes = part->outcome.bytes;
    item.file = {std::move(part->file), part->position};
    take_result(item, part->outcome, wire::bytes_to_add(bytes), size, bytes);
    return bytes;
  }
  plan.lower_max_bytes(memory_left_);
  TRIBUTARY_ASSIGN(size, plan.size(mode));
  memory_left_ -= std::min(memory_left_, size);
  const MutableBytes buffer = memory().allocate(size);
  TRIBUTARY_ASSIGN(const auto outcome, plan.execute(buffer, mode));
  const size_t sent =
      item.hides_positions ? wire::remove_positions(buffer.first(outcome.bytes)) : outcome.bytes;
  take_result(item, outcome, buffer.first(sent), size, outcome.bytes);
  return sent;
}

void FetchPart::note_sent(Shard& here, replica::Partition& partition, size_t bytes) const {
  if (terms_.from_follower()) {
    here.replicas().note_sent(partition, bytes);
  } else {
    partition.counters().bytes_out.add_unshared(bytes);
    here.traffic().bytes_out += bytes;
  }
}

// `asked` is the number of bytes that were to be read. `worth` is the number that counts for min_bytes.
void FetchPart::take_result(FetchItem& item, const storage::ReadPlan::Outcome& outcome, ByteView records,
                            size_t asked, size_t worth) {
  item.answer.records = records;
  for (const auto& aborted : outcome.aborted) {
    auto& shown = item.answer.aborted_transactions->emplace_back();
    shown.producer_id = raw(aborted.producer_id);
    shown.first_offset = aborted.first_offset;
  }
  if (outcome.bytes == 0) return;
  bytes_read_ += outcome.bytes;
  const bool more = outcome.next_offset < item.bound;
  bytes_there_ += more ? std::max(worth, item.limit) : worth;
  // The next records are in another segment. Waiting would not add them to this response (as in Kafka).
  answer_now_ |= more && asked < item.limit;
  nothing_yet_ = false;
  if (!item.later) bytes_left_ -= std::min(bytes_left_, outcome.bytes);
}

void FetchPart::read_later(Shard& here) {
  net::post_at_low_priority(here.node().read_pool, [self = shared_from_this(), &here] {
    for (FetchItem& item : self->items_) {
      if (item.later) self->read_blocking(here, item);
    }
    here.post([self, &here] {
      for (FetchItem& item : self->items_) {
        if (!item.later) continue;
        item.later.reset();
        self->answer_now_ |= item.answer.error_code != ErrorCode::kNone;
        const PartitionLocation place = self->place_of(here, item);
        if (place.partition != nullptr) self->note_sent(here, *place.partition, item.answer.records->size());
        if (place.partition != nullptr && item.answer.error_code != ErrorCode::kNone)
          here.replicas().damage().suspect(*place.partition, item.of->ask.offset);
        self->check_still_leads(place, item);
        self->watch_->settle(*item.of, item.answer);
      }
      self->finish(here);
    });
  });
}

void FetchPart::read_blocking(Shard& here, FetchItem& item) {
  const auto size = item.later->size(ReadMode::kBlocking);
  if (!size) {
    item.answer.error_code = code_of(size.error());
    return;
  }
  if (*size == 0) return;
  const auto taken = filter_ ? take_filtered(here, item, *size, ReadMode::kBlocking)
                             : take_records(item, *item.later, *size, ReadMode::kBlocking);
  if (!taken) item.answer.error_code = code_of(taken.error());
}

Result<size_t> FetchPart::take_filtered(Shard& here, FetchItem& item, size_t size, ReadMode mode) {
  const net::BufferPtr buffer = net::make_buffer(size);
  TRIBUTARY_ASSIGN(auto outcome, item.later->execute(buffer->bytes(), mode));
  if (outcome.bytes == 0) return 0;
  if (mode == ReadMode::kCached && has_compressed_batch(buffer->bytes().first(outcome.bytes)))
    return fail(Errc::kWouldBlock, "compressed records may be many");
  const int64_t begun_ns = here.now_ns();
  const auto left = filter_->apply(buffer->bytes().first(outcome.bytes), item.of->key->partition,
                                   item.inflated_limit, {here.node().schemas.known, item.filtered_topic},
                                   here.services().apis.fetch_sessions->filters());
  scan_.bytes += outcome.bytes;
  scan_.ns += here.now_ns() - begun_ns;
  outcome.bytes = left.batches.size();
  take_result(item, outcome, memory().copy(left.batches), left.batches.size(), left.kept);
  if (left.kept == 0) {
    const ByteView last_gap = ByteView(left.batches).last(wire::kBatchHeaderSize);
    passed_[item.of] = {wire::BatchView::parse(last_gap)->next_offset(), {last_gap.begin(), last_gap.end()}};
  }
  return outcome.bytes;
}

// If another broker has become the leader, the log may have been truncated during the read, and may have got
// the new leader's records. The follower must not append those to records that the new leader lacks.
void FetchPart::check_still_leads(const PartitionLocation& place, FetchItem& item) const {
  if (!terms_.from_follower()) return;
  if (place.partition != nullptr &&
      place.partition->check_epoch(item.of->ask.current_leader_epoch) == ErrorCode::kNone)
    return;
  item.answer.error_code = ErrorCode::kNotLeaderOrFollower;
  item.answer.records = ByteView{};
}

void FetchPart::finish(Shard& here) {
  answer_now_ |= bytes_left_ == 0 && bytes_read_ > 0;
  for (FetchItem& item : items_) {
    if (item.has_old_records) item.answer.log_start_offset = start_of_old_records(item);
  }
  if (buffers_) {
    here.node().network.response_memory.take_anyway(buffers_->held);
    buffers_->share = net::MemoryShare(here.node().network.response_memory, buffers_->held);
  }
  // The reader holds this part.
  here.submit(home_.index(), [this, reader = std::move(reading_)](Shard&) { reader->on_read(*this); });
}

FetchBuffers& FetchPart::memory() {
  if (!buffers_) buffers_ = std::make_shared<FetchBuffers>();
  return *buffers_;
}

// It waits for the end of the turn, so the fetch wakes only once if many partitions get records together.
void FetchPart::tell_gain() {
  if (gain_told_ || !watch_) return;
  gain_told_ = true;
  Shard& here = *home_.node().shards[shard_];
  here.schedule([self = shared_from_this(), &here] {
    self->gain_told_ = false;
    here.submit(self->home_.index(), [self, gained = self->gained_](Shard&) { self->take_gain(gained); });
  });
}

// Between two fetches the watch stops reporting. The next one reads again, because there is news.
void FetchPart::take_gain(uint64_t gained) {
  gained_told_ = gained;
  if (const auto reader = waiting_.lock()) return reader->on_gain();
  has_news_ = true;
  home_.submit(shard_, [self = shared_from_this()](Shard&) {
    if (self->watch_) self->watch_->wait(nullptr);
  });
}

}  // namespace tributary::broker
