#include "export.h"

#include <ranges>

namespace tributary::table {

Status Export::prepare() {
  if (encoder_) return {};
  const std::string& topic = table_.place().topic;
  TRIBUTARY_ASSIGN(auto of_json, options_.schema_of(topic));
  encoder_.emplace(topic, options_.catalog, std::move(of_json), draft_.names);
  return take_columns();
}

Status Export::take_columns() {
  has_new_columns_ = false;
  draft_.names = encoder_->names();
  TRIBUTARY_ASSIGN(format_, format_of(draft_.names, draft_.fields()));
  file_.emplace(draft_.kind, *format_);
  if (format_->fields() != draft_.fields())
    draft_.schemas.emplace(draft_.schemas.rbegin()->first + 1, format_->fields());
  return {};
}

Status Export::add(const Waiting& waiting) {
  TRIBUTARY_TRY(prepare());
  const int32_t partition = waiting.address.partition;
  const auto position = [&]() -> Position& { return draft_.positions[static_cast<size_t>(partition)]; };
  const archive::SegmentObject& object = waiting.piece_at(position().next)->object;
  TRIBUTARY_ASSIGN(auto reader,
                   PieceReader::open(table_.place().store, waiting, position().next, options_.batch_limit));
  position().list_from = object.folder ? 0 : object.first;
  const PieceReader::Visit visit = std::bind_front(&Export::add_record, this, partition);
  for (;;) {
    TRIBUTARY_ASSIGN(const bool is_at_end, reader.read(visit));
    position().next = reader.next();
    if (is_at_end) return {};
    if (has_rows()) TRIBUTARY_TRY(make_room());
    if (has_new_columns_) TRIBUTARY_TRY(take_columns());
  }
}

// A backfill writes files that are too large to be merged, unless that takes long.
bool Export::is_full() const {
  if (bytes_.size() + rows_.size() * sizeof(Row) >= options_.commit_bytes) return true;
  return filed_bytes_ >= options_.commit_bytes &&
         (std::cmp_greater_equal(file_->memory(), options_.file_bytes * 9 / 16) ||
          filed_bytes_ >= 16 * options_.commit_bytes);
}

Status Export::make_room() {
  constexpr size_t kMostRuns = 64;
  if (draft_.kind == Kind::kRecords || has_new_columns_ || runs_.size() == kMostRuns) return commit();
  TRIBUTARY_TRY(runs_.add(sorted_rows()));
  bytes_.clear();
  rows_.clear();
  return {};
}

Result<bool> Export::add_record(int32_t partition, const wire::BatchView& batch,
                                const wire::RecordView& record) {
  if (draft_.kind == Kind::kLatest && !record.key) return true;
  if (is_full()) return false;
  const size_t begin = bytes_.size();
  const Identity identity = Identity::of(partition, batch, record);
  TRIBUTARY_ASSIGN(const bool is_encoded, encoder_->encode(identity, batch.leader_epoch(), record, bytes_));
  has_new_columns_ = !is_encoded;
  if (!is_encoded) return false;
  const Row row{begin, bytes_.size() - begin, identity.part(draft_.kind),
                identity.offset < draft_.positions[static_cast<size_t>(partition)].earlier_end};
  if (draft_.kind == Kind::kLatest || row.may_be_known || !file_->takes(row.part)) {
    rows_.push_back(row);
    return true;
  }
  file_->add_row(bytes_of(row));
  filed_bytes_ += row.size;
  bytes_.resize(begin);
  return true;
}

// The epoch alone is no reason for a commit: an earlier one describes the same records.
bool Export::has_changes() const {
  return !cleared_.empty() ||
         !std::ranges::equal(draft_.positions, table_.metadata().positions, {}, &Position::next,
                             &Position::next) ||
         has_rows();
}

Status Export::commit() {
  if (encoder_) draft_.unparsed += encoder_->take_unparsed();
  if (draft_.kind == Kind::kRecords) TRIBUTARY_TRY(drop_known_rows());
  Commit commit(table_, draft_, terms_);
  TRIBUTARY_TRY(draft_.kind == Kind::kRecords ? append_rows(commit) : replace_rows(commit));
  TRIBUTARY_TRY(std::move(commit).finish());
  draft_ = table_.metadata();
  bytes_.clear();
  rows_.clear();
  runs_.clear();
  filed_bytes_ = 0;
  cleared_.clear();
  has_committed_ = true;
  return {};
}

// A restore brings back records that the table has, and so does a mirror that copies its source again.
// Offsets cannot tell them from new ones.
Status Export::drop_known_rows() {
  std::vector<Identity> doubtful;
  for (const Row& row : rows_)
    if (row.may_be_known) doubtful.push_back(Identity::of(bytes_of(row)));
  if (doubtful.empty()) return {};
  std::ranges::sort(doubtful);
  TRIBUTARY_ASSIGN(const std::vector<int32_t> counts, count_rows(table_, doubtful));
  std::erase_if(rows_, [&](const Row& row) {
    if (!row.may_be_known) return false;
    return counts[static_cast<size_t>(std::ranges::lower_bound(doubtful, Identity::of(bytes_of(row))) -
                                      doubtful.begin())] > 0;
  });
  return {};
}

Status Export::append_rows(Commit& commit) {
  if (!has_rows()) return {};
  std::ranges::stable_sort(rows_, {},
                           [this](const Row& row) { return std::pair(!file_->takes(row.part), row.part); });
  for (const Row& row : rows_) {
    if (!file_->takes(row.part)) TRIBUTARY_TRY(file_->flush(commit));
    file_->add_row(bytes_of(row));
  }
  return file_->flush(commit);
}

SortedRows Export::sorted_rows() const {
  using Keyed = std::pair<std::string_view, ByteView>;
  std::map<int32_t, std::vector<Keyed>> changes;  // the newest first
  for (const Row& row : rows_ | std::views::reverse)
    changes[row.part].emplace_back(RowHead::of(bytes_of(row)).key, bytes_of(row));
  SortedRows sorted;
  for (auto& [partition, rows] : changes) {
    std::ranges::stable_sort(rows, {}, &Keyed::first);
    rows.erase(std::ranges::unique(rows, {}, &Keyed::first).begin(), rows.end());
    std::ranges::copy(rows | std::views::values, std::back_inserter(sorted[partition]));
  }
  return sorted;
}

Status Export::replace_rows(Commit& commit) {
  SortedRows newest = sorted_rows();
  for (const int32_t partition : runs_.partitions()) newest[partition];
  if (newest.empty() && cleared_.empty()) return {};
  TRIBUTARY_ASSIGN(auto all, table_.files([](const Manifest&) { return true; }));
  std::map<int32_t, std::vector<DataFile>> files;
  for (DataFile& file : all)
    cleared_.contains(file.part) ? commit.remove(file) : files[file.part].push_back(std::move(file));
  for (const auto& [partition, rows] : newest) {
    TRIBUTARY_ASSIGN(Changes changes, runs_.merge(partition, rows));
    TRIBUTARY_TRY(replace_keys(table_, std::move(files[partition]), std::move(changes),
                               options_.file_bytes / 4, *format_, commit));
  }
  return {};
}

}  // namespace tributary::table
