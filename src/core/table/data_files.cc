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

std::string_view key_of_row(ByteView row) { return RowHead::of(row).key; }

// `old` may be null.
Status rewrite_with(const Table& table, const DataFile* old, std::span<const ByteView> changes,
                    int64_t split_bytes, formats::TableFormat& format, Commit& commit) {
  const bool splits = old != nullptr && old->bytes > split_bytes;
  const int64_t most_rows = splits ? (old->rows + std::ssize(changes)) / 2 + 1 : INT64_MAX;
  FileBuilder out(Kind::kLatest, format, commit);
  const auto put = [&](ByteView row) {
    if (!RowHead::of(row).is_tombstone) out.add_row(row);
    return out.rows() < most_rows ? Status{} : out.flush();
  };
  const auto put_with_changes = [&](ByteView row) -> Status {
    const std::string_view key = key_of_row(row);
    for (; !changes.empty() && key_of_row(changes.front()) < key; changes = changes.subspan(1))
      TRIBUTARY_TRY(put(changes.front()));
    return !changes.empty() && key_of_row(changes.front()) == key ? Status{} : put(row);
  };
  if (old != nullptr) {
    TRIBUTARY_TRY(read_rows(table, *old, format, put_with_changes));
    commit.remove(*old);
  }
  for (const ByteView row : changes) TRIBUTARY_TRY(put(row));
  return out.flush();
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

Status FileBuilder::flush() {
  if (!file_) return {};
  const std::vector<uint8_t> content = std::move(*file_).finish();
  file_.reset();
  return commit_.add(std::exchange(described_, {}), content);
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
Status replace_keys(const Table& table, std::vector<DataFile> files, std::span<const ByteView> changes,
                    int64_t split_bytes, formats::TableFormat& format, Commit& commit) {
  if (files.empty()) return rewrite_with(table, nullptr, changes, split_bytes, format, commit);
  std::ranges::sort(files, {}, &DataFile::first_key);
  for (size_t i = 0; i < files.size() && !changes.empty(); ++i) {
    const auto end =
        i + 1 == files.size()
            ? changes.end()
            : std::ranges::lower_bound(changes, std::string_view(files[i + 1].first_key), {}, key_of_row);
    if (end != changes.begin())
      TRIBUTARY_TRY(rewrite_with(table, &files[i], {changes.begin(), end}, split_bytes, format, commit));
    changes = {end, changes.end()};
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
