#include "tributary/table/writer.h"

#include "backlog.h"
#include "publication.h"
#include "succession.h"

namespace tributary::table {
namespace {

constexpr TimestampMs kMinuteMs = 60'000;
constexpr TimestampMs kIdleCommitMs = 5 * kMinuteMs;  // so often, an idle table says that it is complete
constexpr TimestampMs kRelistMs = 60 * kMinuteMs;     // of all partitions, whatever their leaders say
// How long the last uploads of a deleted topic may take. A new topic of its name cannot wait for long.
constexpr TimestampMs kLastUploadsMs = 60 * kMinuteMs, kLastUploadsBeforeSuccessorMs = kMinuteMs;
constexpr TimestampMs kMaintenancePauseMs = 30'000;  // after a failure, while a backlog is exported
constexpr size_t kFilesOfMerge = 10;

// Returns false if there was nothing to merge.
Result<bool> merge_small_files(Table& table, size_t least_files, int64_t file_bytes,
                               const CommitTerms& terms) {
  const Metadata& metadata = table.metadata();
  TRIBUTARY_ASSIGN(auto recent,
                   table.files([&](const Manifest& one) { return one.version > metadata.swept.version; }));
  const auto groups = plan_merges(std::move(recent), least_files, file_bytes);
  if (groups.empty()) return false;
  TRIBUTARY_ASSIGN(auto format, format_of(metadata.names, metadata.fields()));
  Commit commit(table, metadata, terms);
  FileBuilder merged(metadata.kind, format);
  int64_t bytes = 0;
  for (auto group = groups.begin(); group != groups.end() && bytes < file_bytes; ++group) {
    for (const DataFile& file : *group) {
      TRIBUTARY_TRY(merged.add_file(table, file));
      commit.remove(file);
      bytes += file.bytes;
    }
    TRIBUTARY_TRY(merged.flush(commit));
  }
  TRIBUTARY_TRY(std::move(commit).finish(true));
  return true;
}

bool has_unswept_versions(const Metadata& table) { return table.swept.version < table.current().version; }

}  // namespace

Writer::Writer(Place place, const WriterOptions& options, Random random)
    : table_(std::move(place)), options_(options), random_(random) {}
Writer::~Writer() = default;

bool Writer::is_at_rest() const {
  if (!table_.exists()) return purged_ == table_.version();
  const Metadata& table = table_.metadata();
  return table.is_stopped && !has_unswept_versions(table) && table.swept.manifest_list.empty();
}

TimestampMs Writer::written_until() const {
  return table_.exists() ? std::max(written_until_, table_.metadata().written_until) : 0;
}

TimestampMs Writer::complete_until() const {
  return table_.exists() ? std::max(complete_until_, table_.metadata().complete_until) : 0;
}

void Writer::forget() {
  backlog_.reset();
  written_until_ = complete_until_ = 0;
}

Status Writer::refresh() {
  TRIBUTARY_ASSIGN(const bool has_changed, table_.refresh());
  if (has_changed) forget();
  is_listed_ &= !has_changed;
  return {};
}

// Neither a file that cannot be merged or deleted, nor the outside catalog keeps new rows out.
Writer::Outcome Writer::take_turn(const Demand& demand, TimestampMs now) {
  now_ = now;
  if (Status refreshed = refresh(); !refreshed) return {std::move(refreshed)};
  Result<bool> has_maintained = false;
  if (now >= maintain_from_ || !backlog_ || backlog_->is_empty()) {
    has_maintained = maintain();
    maintenance_ = has_maintained.map([](bool) {});
    if (!has_maintained) maintain_from_ = now + kMaintenancePauseMs;
  }
  const int64_t version = table_.version();
  const Result<bool> has_more =
      follow(demand).and_then([this](bool more) { return list_name().map([more] { return more; }); });
  if (!has_more) {
    backlog_.reset();
    return {tl::unexpected(has_more.error())};
  }
  const bool waits = backlog_ && !backlog_->obstacle();
  // The next refresh shows whether the last commit counts.
  const bool needs_confirmation = is_at_rest() && table_.version() > version;
  const Status own = waits ? backlog_->obstacle() : maintenance_, published = publish();
  return {own ? published : own, *has_more || has_maintained.value_or(false) || needs_confirmation, !waits};
}

// Only a refresh shows that the last commit counts.
Status Writer::publish() {
  if (is_published()) return {};
  TRIBUTARY_TRY(refresh());
  if (const Status done = table::publish(table_, *options_.outside); !done)
    return fail(done.error().code,
                (table_.exists() ? "it is not published: " : "it is still in the outside catalog: ") +
                    done.error().message);
  published_ = table_.version();
  return {};
}

Status Writer::list_name() {
  if (table_.exists() && !is_listed_)
    TRIBUTARY_TRY(table_.place().store.replace(table_.place().name_key(), {}));
  is_listed_ = table_.exists();
  return {};
}

// ---- the topic

// Like the functions that it calls, this returns whether there is more to do at once.
Result<bool> Writer::follow(const Demand& demand) {
  if (!table_.exists()) return demand.kind ? begin(demand) : false;
  const Metadata& table = table_.metadata();
  // This broker's metadata is older than the table.
  if (demand.topic_id && std::ranges::count(table.former_topics, *demand.topic_id) > 0) return false;
  if (!table.is_stopped && demand.topic_id != table.topic_id) return follow_deleted(demand);
  deleted_since_.reset();
  if (!demand.kind) return table.is_stopped ? false : stop().map([] { return false; });
  return table.is_stopped || demand.kind != table.kind ? begin(demand) : export_records(demand);
}

// A restore shows that the operator has no use for later uploads.
Result<bool> Writer::follow_deleted(const Demand& demand) {
  const Place& place = table_.place();
  if (!deleted_since_) backlog_.reset();
  TRIBUTARY_ASSIGN(const auto topic, archive::read_topic(place.store, place.cluster_id, place.topic,
                                                         table_.metadata().topic_id));
  Demand deleted;
  deleted.partitions.resize(static_cast<size_t>(topic.manifest.partitions));
  TRIBUTARY_ASSIGN(const bool has_more, export_records(deleted));
  deleted_since_ = deleted_since_.value_or(now_);
  if (has_more) return true;
  TRIBUTARY_ASSIGN(const auto successor,
                   demand.kind ? read_descent(place, *demand.topic_id) : std::optional<Descent>());
  const bool is_restored = successor && successor->continues(table_.metadata());
  const TimestampMs patience = demand.kind ? kLastUploadsBeforeSuccessorMs : kLastUploadsMs;
  if (!backlog_->is_finished() && !is_restored && now_ < *deleted_since_ + patience) return false;
  return stop().map([] { return true; });
}

Result<bool> Writer::begin(const Demand& demand) {
  if (demand.is_restoring) return false;
  TRIBUTARY_ASSIGN(const auto topic, read_descent(table_.place(), *demand.topic_id));
  if (!topic) return false;
  forget();
  TRIBUTARY_TRY(begin_table(table_, *topic, *demand.kind, terms()));
  return true;
}

Status Writer::stop() {
  Metadata next = table_.metadata();
  next.is_stopped = true;
  next.written_until = written_until();
  next.complete_until = complete_until();
  forget();
  deleted_since_.reset();
  return commit(std::move(next));
}

Result<bool> Writer::export_records(const Demand& demand) {
  const Place& place = table_.place();
  if (!backlog_ || (backlog_->is_empty() && now_ >= backlog_->since() + kRelistMs))
    backlog_ = std::make_unique<Backlog>(
        place.store, archive::PartitionAddress{place.cluster_id, place.topic, table_.metadata().topic_id},
        now_);
  Export rows(table_, options_, terms());
  Metadata& draft = rows.draft();
  if (backlog_->is_empty()) {
    const TimestampMs before = draft.written_until;
    TRIBUTARY_TRY(backlog_->look(demand, rows));
    if (draft.written_until < before) written_until_ = complete_until_ = 0;
  }
  TRIBUTARY_TRY(backlog_->drain(rows));
  const bool is_complete = backlog_->is_empty() && backlog_->obstacle();
  const TimestampMs written =
                        std::max(draft.written_until, is_complete ? backlog_->demand().archived_until : 0),
                    complete =
                        std::max(draft.complete_until, is_complete ? backlog_->demand().complete_until : 0);
  const bool is_due = complete / kIdleCommitMs > draft.complete_until / kIdleCommitMs;
  draft.written_until = written;
  draft.complete_until = complete;
  if (rows.has_changes() || is_due) TRIBUTARY_TRY(rows.commit());
  written_until_ = std::max(written_until_, written);
  complete_until_ = std::max(complete_until_, complete);
  return !backlog_->is_empty();
}

// ---- maintenance

// The rows are deleted even if the outside catalog is down.
Status Writer::purge() {
  const int64_t dropped = table_.version();
  if (purged_ == dropped) return {};
  TRIBUTARY_TRY(purge_table(table_.place(), dropped));
  TRIBUTARY_TRY(publish());
  TRIBUTARY_TRY(forget_table(table_.place(), dropped));
  purged_ = dropped;
  return {};
}

Result<bool> Writer::maintain() {
  if (!table_.exists()) return purge().map([] { return false; });
  const Metadata& table = table_.metadata();
  const bool is_sweep_due = !table.swept.manifest_list.empty();
  // The readers of the outside catalog need the files of the snapshot that it shows.
  const bool is_checkpoint_due =
      is_published() && has_unswept_versions(table) && now_ - table.checkpoint.time >= options_.retention_ms;
  const bool tidies = is_checkpoint_due && (!backlog_ || backlog_->is_empty());
  if (table.kind == Kind::kRecords && !is_sweep_due) {
    auto has_merged = merge_small_files(table_, tidies ? 2 : kFilesOfMerge, options_.file_bytes, terms());
    if (has_merged != false && (has_merged || !is_checkpoint_due)) return has_merged;
  }
  if (!is_sweep_due && !is_checkpoint_due) return false;
  Metadata next = table;
  if (is_sweep_due) {
    TRIBUTARY_TRY(table_.sweep());
    next.swept.manifest_list.clear();
  } else {
    next.swept = std::exchange(next.checkpoint, {table.version, now_, table.current().manifest_list});
  }
  TRIBUTARY_TRY(commit(std::move(next)));
  return true;
}

Status Writer::commit(Metadata next) { return Commit(table_, std::move(next), terms()).finish(); }

}  // namespace tributary::table
