#include "data_files.h"

#include <fmt/format.h>

#include <ranges>

namespace tributary::table {
namespace {

Status check_rows(const Table& table, const DataFile& file, const Result<int64_t>& rows) {
  if (rows == file.rows) return {};
  return fail(Errc::kCorruption, fmt::format("{} is corrupt: {}", table.key_of(file.name),
                                             rows ? "it has another number of rows" : rows.error().message));
}

// Returns how many of the first `files` to merge. They are of one part, the smallest first. Unless a file is
// small anyway, the merge must let it grow by a good share, so that a row is rewritten only a few times.
size_t count_to_merge(std::span<const DataFile> files, size_t least_files, int64_t file_bytes) {
  const bool is_tidying = least_files <= 2;
  size_t best = 0;
  int64_t before = 0;
  for (size_t count = 1; count <= files.size() && before + files[count - 1].bytes <= file_bytes; ++count) {
    const int64_t largest = files[count - 1].bytes;
    const bool is_balanced =
        is_tidying ? largest <= std::max(8 * before, file_bytes / 256) : 3 * largest <= before;
    before += largest;
    if (count > 1 && (before >= file_bytes / 2 || (count >= least_files && is_balanced))) best = count;
  }
  return best;
}

// Takes the changes below the first key of `next`. Both files may be null.
Status rewrite_with(const Table& table, const DataFile* old, const DataFile* next, Changes& changes,
                    int64_t split_bytes, formats::TableFormat& format, Commit& commit) {
  FileBuilder out(Kind::kLatest, format);
  const int64_t most_rows = old != nullptr && old->bytes > split_bytes ? old->rows * 3 / 5 : INT64_MAX;
  int64_t bytes = 0, changed_bytes = 0;  // of the open file, uncompressed
  const auto put = [&](ByteView row, bool is_change) -> Status {
    if (RowHead::of(row).is_tombstone) return {};
    out.add_row(row);
    bytes += std::ssize(row);
    if (is_change) changed_bytes += std::ssize(row);
    if ((out.rows() <= most_rows || bytes < split_bytes / 2) && changed_bytes < 3 * split_bytes) return {};
    bytes = changed_bytes = 0;
    return out.flush(commit);
  };
  const auto put_changes_below = [&](std::optional<std::string_view> key) -> Status {
    while (!changes.is_empty() && (!key || changes.key() < *key)) {
      TRIBUTARY_TRY(put(changes.row(), true));
      TRIBUTARY_TRY(changes.pop());
    }
    return {};
  };
  const auto put_old = [&](ByteView row) -> Status {
    const std::string_view key = RowHead::of(row).key;
    TRIBUTARY_TRY(put_changes_below(key));
    if (changes.is_empty() || changes.key() != key) return put(row, false);
    return put(changes.row(), false).and_then([&] { return changes.pop(); });
  };
  if (old != nullptr) TRIBUTARY_TRY(read_rows(table, *old, format, put_old));
  TRIBUTARY_TRY(
      put_changes_below(next != nullptr ? std::optional<std::string_view>(next->first_key) : std::nullopt));
  return out.flush(commit);
}

}  // namespace

void FileBuilder::add_row(ByteView row) {
  const RowHead head = RowHead::of(row);
  if (!file_) {
    file_ = format_.open();
    described_.part = head.identity.part(kind_);
    if (kind_ == Kind::kLatest) described_.first_key = head.key;
  }
  file_->add_row(row);
  ++described_.rows;
  described_.partitions.add(head.identity.partition);
  described_.offsets.add(head.identity.offset);
  described_.times.add(head.identity.timestamp);
  if (kind_ == Kind::kLatest) described_.last_key = head.key;
}

Status FileBuilder::add_file(const Table& table, const DataFile& file) {
  if (!file_) file_ = format_.open();
  TRIBUTARY_ASSIGN(const auto content, table.read(file));
  TRIBUTARY_TRY(check_rows(table, file, file_->add_file(content)));
  described_.part = file.part;
  described_.rows += file.rows;
  described_.partitions.add(file.partitions);
  described_.offsets.add(file.offsets);
  described_.times.add(file.times);
  return {};
}

Status FileBuilder::flush(Commit& commit) {
  if (!file_) return {};
  const std::vector<uint8_t> content = std::move(*file_).finish();
  file_.reset();
  return commit.add(std::exchange(described_, {}), content);
}

Status read_rows(const Table& table, const DataFile& file, const formats::TableFormat& format,
                 const std::function<Status(ByteView row)>& visit) {
  TRIBUTARY_ASSIGN(const auto content, table.read(file));
  int64_t rows = 0;
  Status visited;
  const Status read = format.read(content, [&](ByteView row) {
    ++rows;
    return visited = visit(row);
  });
  TRIBUTARY_TRY(visited);
  return check_rows(table, file, read.map([&] { return rows; }));
}

std::vector<std::vector<DataFile>> plan_merges(std::vector<DataFile> files, size_t least_files,
                                               int64_t file_bytes) {
  std::erase_if(files, [&](const DataFile& file) { return file.bytes >= file_bytes / 2; });
  std::ranges::sort(files, {},
                    [](const DataFile& file) { return std::tie(file.part, file.bytes, file.name); });
  std::vector<std::vector<DataFile>> groups;
  for (std::span<const DataFile> rest = files; !rest.empty();) {
    const auto part = std::span(std::ranges::equal_range(rest, rest.front().part, {}, &DataFile::part));
    const auto merged = part.first(count_to_merge(part, least_files, file_bytes));
    if (!merged.empty())
      std::ranges::sort(groups.emplace_back(merged.begin(), merged.end()), {},
                        [](const DataFile& file) { return std::pair(file.times.lower, file.version); });
    rest = rest.subspan(part.size());
  }
  return groups;
}

// A file has the keys from its first one up to the first one of the next file.
Status replace_keys(const Table& table, std::vector<DataFile> files, Changes changes, int64_t split_bytes,
                    formats::TableFormat& format, Commit& commit) {
  if (files.empty()) return rewrite_with(table, nullptr, nullptr, changes, split_bytes, format, commit);
  std::ranges::sort(files, {}, &DataFile::first_key);
  for (size_t i = 0; i < files.size() && !changes.is_empty(); ++i) {
    const DataFile* next = i + 1 < files.size() ? &files[i + 1] : nullptr;
    if (next != nullptr && changes.key() >= next->first_key) continue;
    TRIBUTARY_TRY(rewrite_with(table, &files[i], next, changes, split_bytes, format, commit));
    commit.remove(files[i]);
  }
  return {};
}

Result<std::vector<int32_t>> count_rows(Table& table, std::span<const Identity> records) {
  struct Wanted {
    Bounds partitions, offsets, times;
  };
  std::map<int32_t, Wanted> by_part;
  for (const Identity& record : records) {
    Wanted& wanted = by_part[record.part(table.metadata().kind)];
    wanted.partitions.add(record.partition);
    wanted.offsets.add(record.offset);
    wanted.times.add(record.timestamp);
  }
  TRIBUTARY_ASSIGN(const auto files, table.files([&](const Manifest& manifest) {
    const auto first = by_part.lower_bound(static_cast<int32_t>(manifest.parts.lower));
    return first != by_part.end() && first->first <= manifest.parts.upper;
  }));
  const formats::TableFormat format = identity_format();
  std::vector<int32_t> counts(records.size());
  const auto count = [&](ByteView row) {
    const Identity identity = Identity::of(row);
    const auto found = std::ranges::lower_bound(records, identity);
    if (found != records.end() && *found == identity) ++counts[static_cast<size_t>(found - records.begin())];
    return Status{};
  };
  for (const DataFile& file : files) {
    const auto wanted = by_part.find(file.part);
    if (wanted != by_part.end() && wanted->second.partitions.overlaps(file.partitions) &&
        wanted->second.offsets.overlaps(file.offsets) && wanted->second.times.overlaps(file.times))
      TRIBUTARY_TRY(read_rows(table, file, format, count));
  }
  return counts;
}

}  // namespace tributary::table
