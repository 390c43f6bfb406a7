#include "metadata_store.h"

#include <fmt/format.h>

#include "tributary/base/assert.h"
#include "tributary/base/parse_number.h"
#include "tributary/wire/batch_layout.h"

namespace tributary::quorum {
namespace {

constexpr size_t kReadBytes = 1 << 20;
constexpr size_t kInflatedLimit = 64 << 20;

storage::LogConfig log_config(const MetadataStoreOptions& options) {
  storage::LogConfig config;
  config.segment_bytes = options.segment_bytes;
  config.segment_ms = options.segment_ms;
  config.max_message_bytes = kMaxBatchBytes;
  // The log itself deletes nothing: clean() removes what a snapshot covers.
  config.delete_policy = false;
  config.retention_ms = -1;
  config.retention_bytes = -1;
  return config;
}

Status read_values(const wire::BatchView& batch, std::vector<uint8_t>& scratch,
                   std::vector<ByteView>& values) {
  TRIBUTARY_ASSIGN(const ByteView payload, wire::plain_records(batch, scratch, kInflatedLimit));
  wire::RecordIterator records(payload, batch.record_count());
  while (const auto record = records.next()) {
    if (!record->value) return fail(Errc::kCorruption, "a record of the metadata log has no value");
    values.push_back(*record->value);
  }
  if (records.ok() && records.at_end()) return {};
  return fail(Errc::kCorruption, "a batch of the metadata log is malformed");
}

}  // namespace

MetadataStore::MetadataStore(MetadataStoreOptions options, Listener& listener)
    : options_(std::move(options)),
      directory_(options_.log_dir + "/" + std::string(kMetadataDirectory)),
      listener_(listener),
      snapshots_(*options_.fs, directory_) {}

Status MetadataStore::open() {
  TRIBUTARY_TRY(options_.fs->create_directories(directory_));
  TRIBUTARY_TRY(options_.fs->sync_directory(options_.log_dir));
  TRIBUTARY_TRY(snapshots_.scan());
  TRIBUTARY_TRY(open_log());
  TRIBUTARY_TRY(check_segments());
  return load_snapshot();
}

Result<std::string> MetadataStore::set_aside(const Error& why, Random& random) {
  log_.reset();
  damage_.clear();
  const std::string aside = fmt::format("{}.{}-stray", directory_, Uuid::generate(random).to_string());
  TRIBUTARY_TRY(options_.fs->rename(directory_, aside));
  return fmt::format("the copy of the metadata log is corrupt; kept it as {} and fetching a new one: {}",
                     aside, why.message);
}

// Other logs may have gaps, so storage::Log reads past a segment that was deleted. This log has none.
Status MetadataStore::check_segments() const {
  TRIBUTARY_ASSIGN(const auto files, options_.fs->list(directory_));
  for (const storage::DirectoryEntry& file : files) {
    if (!file.name.ends_with(".log")) continue;
    const Offset base = parse_number<Offset>(file.name.substr(0, file.name.find('.'))).value_or(0);
    if (base <= log_->start_offset() || base > log_->end_offset()) continue;
    TRIBUTARY_ASSIGN(const std::vector<uint8_t> bytes, read(base - 1, 1));
    const auto batch = wire::BatchView::parse(bytes);
    if (!batch || batch->next_offset() != base)
      return fail(Errc::kCorruption,
                  fmt::format("{} is missing the records before offset {}", directory_, base));
  }
  return {};
}

Status MetadataStore::open_log() {
  storage::LogOptions log;
  log.fs = options_.fs;
  log.directory = directory_;
  log.name = {std::string(kMetadataTopic), 0};
  log.config = log_config(options_);
  log.probe = &probe_;
  log.now = options_.now;
  // Everything in a snapshot was synced before the snapshot was written.
  log.recovery_point = snapshots_.latest().offset;
  log.topic_id = kMetadataTopicId;
  log.keep_damaged = options_.keep_damaged;
  TRIBUTARY_ASSIGN(log_, storage::Log::open(std::move(log)));
  return {};
}

Status MetadataStore::load_snapshot() {
  while (!snapshots_.entries().empty()) {
    const OffsetAndEpoch end = snapshots_.latest();
    auto file = snapshots_.read(end);
    if (file && end.offset >= log_->start_offset()) {
      TRIBUTARY_TRY(drop_log_before(end));
      return deliver_snapshot(end, **file);
    }
    if (!file && file.error().code != Errc::kCorruption) return tl::unexpected<Error>(file.error());
    if (!file) damage_ = file.error().message;
    snapshots_.disregard(end);
  }
  if (log_->start_offset() == 0) return {};
  return fail(
      Errc::kCorruption,
      fmt::format("cannot read {}: its log starts at {} and no snapshot covers the records before that{}{}",
                  directory_, log_->start_offset(), damage_.empty() ? "" : "; ", damage_));
}

// If the log ends before the snapshot or at an older epoch, its later records were never committed.
Status MetadataStore::drop_log_before(const OffsetAndEpoch& snapshot) {
  const LeaderEpoch last = log_->latest_epoch();
  if (snapshot.epoch < last || (snapshot.epoch == last && snapshot.offset <= log_->end_offset())) return {};
  return log_->truncate_fully_and_start_at(snapshot.offset);
}

std::string MetadataStore::opening_fault() const {
  if (!damage_.empty()) return "skipped a metadata snapshot: " + damage_;
  const uint64_t cut = probe_.truncated_bytes.value();
  if (cut == 0) return "";
  return fmt::format("removed an interrupted write of {} bytes from the end of {}", cut, directory_);
}

Result<bool> MetadataStore::adopt_snapshot(const OffsetAndEpoch& end) {
  TRIBUTARY_TRY(snapshots_.scan());
  const auto file = snapshots_.read(end);
  if (!file && file.error().code != Errc::kCorruption) return tl::unexpected<Error>(file.error());
  if (!file) {
    TRIBUTARY_TRY(snapshots_.remove(end));
    return false;
  }
  TRIBUTARY_TRY(log_->truncate_fully_and_start_at(end.offset));
  TRIBUTARY_TRY(deliver_snapshot(end, **file));
  return true;
}

Status MetadataStore::deliver_snapshot(const OffsetAndEpoch& end, SnapshotFile& file) {
  voters = {file.kraft_version, std::move(file.voters)};
  delivered_epoch_ = end.epoch;
  delivered_ = end.offset;
  if (end.offset == 0) return {};
  return listener_.on_snapshot({end, file.last_contained_timestamp, file.values, file.kraft_version});
}

std::optional<MetadataStore::BatchCrc> MetadataStore::crc_before(Offset end) const {
  if (end <= log_->start_offset() || end > log_->end_offset()) return std::nullopt;
  const auto bytes = read(end - 1, 1);
  if (!bytes) return std::nullopt;
  const auto batch = wire::BatchView::parse(*bytes);
  if (!batch || !batch->crc_matches()) return std::nullopt;
  BatchCrc crc{};
  std::copy_n(&(*bytes)[wire::kCrcAt], crc.size(), crc.begin());
  return crc;
}

OffsetAndEpoch MetadataStore::end() const {
  return {log_->end_offset(), std::max(log_->latest_epoch(), delivered_epoch_)};
}

Status MetadataStore::deliver_up_to(Offset end) {
  return read_batches(delivered_, end, [this](const wire::BatchView& batch) -> Status {
    if (batch.base_offset() >= delivered_) TRIBUTARY_TRY(deliver_batch(batch));
    delivered_ = std::max(delivered_, batch.next_offset());
    return {};
  });
}

Result<std::vector<uint8_t>> MetadataStore::read(Offset from, size_t max_bytes) const {
  const storage::ReadRequest request{from, max_bytes, storage::Isolation::kLogEnd, true};
  TRIBUTARY_ASSIGN(auto plan, log_->plan_read(request, log_->end_offset()));
  TRIBUTARY_ASSIGN(const size_t size, plan.size(storage::ReadMode::kBlocking));
  std::vector<uint8_t> bytes(size);
  TRIBUTARY_ASSIGN(const auto outcome, plan.execute(bytes, storage::ReadMode::kBlocking));
  if (outcome.bytes == 0)
    return fail(Errc::kCorruption, fmt::format("cannot read {} at offset {}", directory_, from));
  bytes.resize(outcome.bytes);
  return bytes;
}

Status MetadataStore::read_batches(Offset from, Offset end,
                                   const std::function<Status(const wire::BatchView&)>& take) const {
  while (from < end) {
    TRIBUTARY_ASSIGN(const std::vector<uint8_t> bytes, read(from, kReadBytes));
    ByteView rest(bytes);
    while (!rest.empty()) {
      const auto batch = wire::BatchView::parse(rest);
      if (!batch) return fail(Errc::kCorruption, fmt::format("{}: {}", directory_, batch.error().message));
      if (batch->next_offset() > end) return {};
      TRIBUTARY_TRY(take(*batch));
      from = batch->next_offset();
      rest = rest.subspan(batch->size());
    }
  }
  return {};
}

Status MetadataStore::deliver_batch(const wire::BatchView& batch) {
  delivered_epoch_ = std::max(delivered_epoch_, batch.leader_epoch());
  std::vector<ByteView> values;
  std::vector<uint8_t> scratch;
  if (batch.is_control()) {
    TRIBUTARY_TRY(take_control(batch));
  } else {
    TRIBUTARY_TRY(read_values(batch, scratch, values));
  }
  return listener_.on_commit({batch.base_offset(), batch.last_offset(), batch.leader_epoch(),
                              batch.max_timestamp(), batch.size(), values, voters.kraft_version});
}

Status MetadataStore::take_control(const wire::BatchView& batch) {
  TRIBUTARY_ASSIGN(ControlBatch control, read_control_batch(batch));
  if (control.leader) electorate = std::move(control.leader_voters);
  if (control.kraft_version) voters.kraft_version = *control.kraft_version;
  if (control.voters) voters.voters = std::move(control.voters);
  return {};
}

Status MetadataStore::clean(TimestampMs now) {
  while (snapshots_.entries().size() > 1 && (over_size() || over_age(now))) {
    TRIBUTARY_TRY(snapshots_.remove(snapshots_.entries().front().end));
    const Offset covered = snapshots_.entries().front().end.offset;
    TRIBUTARY_ASSIGN([[maybe_unused]] const bool moved, log_->advance_start_offset(covered, delivered_));
  }
  TRIBUTARY_ASSIGN(auto removal, log_->apply_retention(now, delivered_));
  TRIBUTARY_ASSERT(log_->start_offset() <= delivered_, "records were removed before they were delivered");
  removal.run();
  return {};
}

Status MetadataStore::sync() {
  auto ticket = log_->begin_sync();
  if (!ticket) return {};
  TRIBUTARY_TRY(ticket->run());
  return log_->sync_done(*ticket);
}

bool MetadataStore::over_size() const {
  if (options_.max_retention_bytes < 0) return false;
  return log_->size_bytes() + snapshots_.total_bytes() > static_cast<uint64_t>(options_.max_retention_bytes);
}

bool MetadataStore::over_age(TimestampMs now) {
  return options_.max_retention_ms >= 0 && now - snapshots_.oldest_timestamp() > options_.max_retention_ms;
}

}  // namespace tributary::quorum
