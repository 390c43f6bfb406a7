#include "archive/led_partition.h"

#include <algorithm>

#include "archive/archive_state.h"
#include "archive/archive_verifier.h"
#include "archive/archiver.h"
#include "archive/shard_archive.h"
#include "archive/store_watch.h"
#include "shard/within.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::broker {

namespace {

// Returns the timestamp of the plan's first batch. May wait for the disk.
Result<TimestampMs> first_timestamp(storage::ReadPlan& plan) {
  TRIBUTARY_ASSIGN(const size_t size, plan.size(storage::ReadMode::kBlocking));
  std::vector<uint8_t> bytes(size);
  TRIBUTARY_TRY(plan.execute(bytes, storage::ReadMode::kBlocking));
  return wire::BatchView::parse(bytes).map(&wire::BatchView::max_timestamp);
}

}  // namespace

LedPartition::LedPartition(Shard& shard, replica::Partition& partition, uint64_t term,
                           const archive::UploadOptions& options)
    : upload_problem(shard.archive().service().problems, ArchiveTrouble::kUpload),
      gap_problem(shard.archive().service().problems, ArchiveTrouble::kGap),
      shard_(shard),
      partition_(partition),
      term_(term),
      upload_(*this, options) {
  hook_.observer = this;
  hook_.seen_bytes = partition.bytes_for(hook_);
  partition.add_hook(hook_);
  allow_deletion();
  upload_.begin();
  upload_.on_trimmed(trimmed_until(partition));
}

LedPartition::~LedPartition() { report_stall(false); }

archive::OffsetRange LedPartition::unarchived_below(Offset offset) const {
  return {std::max(upload_.deletable_end(true), log().start_offset()), offset};
}

void LedPartition::when_uploaded(Offset offset, std::chrono::milliseconds most_wait,
                                 std::function<void()> done) {
  constexpr size_t kMostWaiting = 100;
  if (unarchived_below(offset).from >= offset) return done();
  upload_.flush();
  if (upload_problem.is_raised() || waiting_.size() == kMostWaiting) return done();
  waiting_.emplace_back(offset, within(shard_, most_wait, std::move(done)));
}

// A part at a time, so that no more is lost than the disk needs. The unarchived records of a tiered topic
// have not expired, so they stay.
void LedPartition::give_way() {
  constexpr int64_t kPatienceNs = 2'000'000'000;
  upload_.flush();
  const int64_t now = shard_.now_ns();
  const Offset archived = upload_.deletable_end(true), from = std::max(archived, log().start_offset());
  if (archived != pressed_.archived || now - pressed_.last_ns > 2 * kPatienceNs)
    pressed_ = {archived, now, now};
  pressed_.last_ns = now;
  const uint64_t bytes = from < high_watermark() ? log().size_from(from) : 0;
  if (upload_.options().is_tiered || bytes < kLeastRoomWorthALoss || now - pressed_.since_ns < kPatienceNs ||
      upload_.waiting_ns() < kPatienceNs)
    return;
  const Offset kept = log().begin_of_newest(bytes / 4 * 3);
  is_giving_way_ = true;
  partition_.hold_retention_at(kept > from ? kept : high_watermark());
  shard_.post([&shard = shard_, place = place()] {
    LedPartition* led = shard.archive().find(place);
    if (led == nullptr) return;
    led->note_log_start();
    led->is_giving_way_ = false;
    led->allow_deletion();
  });
}

void LedPartition::note_log_start() {
  const Offset before = std::exchange(log_start_, log().start_offset());
  if (before == log_start_) return;
  ArchiveService& service = shard_.archive().service();
  if (is_giving_way_ || is_over_limit_)
    service.verifier->lost_offsets().add(address(),
                                         {std::max(before, upload_.deletable_end(true)), log_start_});
  if (!upload_.options().is_tiered) service.state->note_important_change();
}

void LedPartition::report_stall(bool is_stalled) {
  if (std::exchange(is_stalled_, is_stalled) != is_stalled)
    shard_.archive().service().archiver->note_stall(partition_.name(), is_stalled);
}

ArchivePlace LedPartition::place() const {
  return {shard_.index(), partition_.topic_id(), partition_.name().partition, term_};
}

archive::PartitionAddress LedPartition::address() const {
  return {shard_.node().cluster_id, partition_.name().topic, partition_.topic_id(),
          partition_.name().partition};
}

ArchiveLag LedPartition::lag() const {
  return {partition_.name().topic,
          partition_.topic_id(),
          partition_.name().partition,
          upload_.next().value_or(-1),
          partition_.high_watermark(),
          partition_.last_stable_offset(),
          upload_.waiting_bytes(),
          upload_.waiting_ns() / 1'000'000,
          upload_.is_idle() ? now().wall_ms : upload_.complete(),
          upload_.options().is_hourly,
          upload_.expected(),
          log().start_offset(),
          log().end_offset(),
          place(),
          upload_.options().has_table,
          leader_epoch()};
}

std::optional<archive::Progress::Partition> LedPartition::progress() const {
  const Offset end = upload_.next().value_or(0);
  const bool is_trusted = shard_.archive().service().store_watch->is_trusted();
  if (end == 0 || upload_.has_work_below_next() || !is_trusted) return std::nullopt;
  return archive::Progress::Partition{{end, log().epoch_for_offset(end - 1)},
                                      leader_epoch(),
                                      false,
                                      upload_.has_tiering_mark(),
                                      gap_problem.is_raised(),
                                      upload_.has_start_mark()};
}

void LedPartition::allow_deletion() {
  const Offset end = upload_.deletable_end(shard_.archive().service().store_watch->is_trusted());
  const Offset given_up = is_over_limit_ ? log().begin_of_newest(shard_.archive().most_waiting_bytes()) : 0;
  partition_.set_archived_end(std::max(end, given_up));
  partition_.keep_tombstones_for_archive(upload_.deletable_end(true));
  partition_.hold_retention_at(upload_.retention_hold());
}

void LedPartition::find_age() {
  const std::optional<Offset> next = upload_.next();
  const Offset from = std::max(next.value_or(0), log().start_offset());
  if (from >= log().end_offset()) return;
  auto plan = log().plan_read({from, 1, storage::Isolation::kLogEnd, true}, high_watermark());
  if (!plan) return;
  net::post(shard_.node().disk_pool,
            [&shard = shard_, plan = std::move(*plan), place = place(), next]() mutable {
              shard.post([&shard, place, next, time = first_timestamp(plan).value_or(kNoTimestamp)] {
                if (LedPartition* led = shard.archive().find(place))
                  led->upload_.on_oldest_timestamp(next, time);
              });
            });
}

archive::Moment LedPartition::now() const { return {shard_.node().clock.wall_ms(), shard_.now_ns()}; }

void LedPartition::submit() { shard_.archive().service().archiver->submit(place()); }

void LedPartition::start_interval() { shard_.archive().start_interval(place(), upload_.options().has_table); }

void LedPartition::on_archived() {
  is_over_limit_ = is_over_limit_ && upload_.waiting_bytes() > shard_.archive().most_waiting_bytes();
  allow_deletion();
  if (deletion_end_ > log().start_offset()) delete_what_waits_soon();
  std::erase_if(waiting_, [this](const auto& one) {
    const bool is_archived = unarchived_below(one.first).from >= one.first;
    if (is_archived) shard_.post(one.second);
    return is_archived;
  });
  report_stall(upload_.is_stalled());
  shard_.archive().service().state->note_change();
}

void LedPartition::on_lost(const archive::OffsetRange& offsets) {
  shard_.archive().count_lost(offsets);
  spdlog::error("{}-{}: {} were deleted before they were archived", partition_.name().topic,
                partition_.name().partition, archive::to_string(offsets));
  shard_.archive().service().problems.suspect_gap(address());
}

void LedPartition::on_progress(replica::Partition& partition, replica::ProgressHook& hook) {
  const uint64_t seen = partition.bytes_for(hook);
  note_log_start();
  upload_.on_committed(seen - std::exchange(hook.seen_bytes, seen));
  upload_.on_trimmed(trimmed_until(partition));
  // Records that need a new schema may be uploaded at any moment.
  if (shard_.node().schemas.known != nullptr && wire::holds_schemas(partition.name().topic)) upload_.flush();
  if (partition.urgent_deletion_end() > deletion_end_) {
    deletion_end_ = partition.urgent_deletion_end();
    upload_.flush();
  }
  if (upload_.waiting_bytes() > shard_.archive().most_waiting_bytes()) give_up_oldest();
}

// Not at once, because a deletion calls back into the upload.
void LedPartition::delete_what_waits_soon() {
  shard_.post([&shard = shard_, topic = partition_.topic_id(), index = partition_.name().partition] {
    if (replica::Partition* partition = shard.find_partition(topic, index)) partition->delete_what_waits();
  });
}

// The operator would rather lose the oldest records than have a full disk.
void LedPartition::give_up_oldest() {
  if (!upload_.options().is_tiered) return;
  if (!std::exchange(is_over_limit_, true))
    spdlog::error(
        "{}-{}: {} bytes are waiting to be archived, more than tributary.archive.max.waiting.bytes: "
        "retention may delete the oldest records before they are archived",
        partition_.name().topic, partition_.name().partition, upload_.waiting_bytes());
  allow_deletion();
}

}  // namespace tributary::broker
