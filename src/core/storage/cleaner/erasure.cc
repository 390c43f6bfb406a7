#include "tributary/storage/erasure.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include "cleaner/cleaner_indexer.h"
#include "fs/segment_name.h"

namespace tributary::storage {
namespace {

constexpr size_t kSiftedChunk = 1 << 20;

using VisitBatch = std::function<Status(const wire::BatchView&)>;

// The active segment may end in a batch that is being written, so this stops as soon as it has reached
// `until`.
Status read_file_below(FileSystem& fs, const SiftedFile& file, Offset until, const VisitBatch& visit) {
  TRIBUTARY_ASSIGN(const auto opened, fs.open(file.path, OpenMode::kRead));
  TRIBUTARY_ASSIGN(const uint64_t size, opened->size());
  BatchScanner scanner(*opened, 0, size, BatchScanner::Depth::kWhole, ReadMode::kBlocking, kSiftedChunk);
  for (Offset next = file.base; next < until;) {
    const auto item = next_good_batch(scanner, file.base);
    if (!item) return fail(item.error().code, fmt::format("{}: {}", file.path, item.error().message));
    if (!*item) break;
    TRIBUTARY_TRY(visit(*wire::BatchView::parse((*item)->bytes)));
    next = (*item)->header.last_offset + 1;
  }
  return {};
}

Result<std::vector<SiftedFile>> files_with_records(FileSystem& fs, const std::string& folder) {
  auto entries = fs.list(folder);
  if (!entries && entries.error().code != Errc::kNotFound) return tl::unexpected(entries.error());
  std::vector<SiftedFile> files;
  for (const DirectoryEntry& entry : entries.value_or(std::vector<DirectoryEntry>())) {
    const auto name = entry.is_directory ? std::nullopt : parse_segment_name(entry.name);
    if (name && name->suffix.starts_with(kLogSuffix))
      files.push_back({join_path(folder, entry.name), name->base, name->suffix == kLogSuffix});
  }
  std::ranges::sort(files, {}, &SiftedFile::base);
  return files;
}

// Retention takes segments from the front. Others vanish because the cleaner has joined them to one before.
Status check_vanished(FileSystem& fs, const std::string& folder, const SiftedFile& file) {
  if (file.path.ends_with(kDeletedSuffix)) return {};
  TRIBUTARY_ASSIGN(const auto now, files_with_records(fs, folder));
  const auto may_have_it = [&](const SiftedFile& one) {
    return one.base <= file.base && !one.path.ends_with(kDeletedSuffix);
  };
  if (std::ranges::none_of(now, may_have_it)) return {};
  return fail(Errc::kBusy, fmt::format("{} was compacted during the search", folder));
}

}  // namespace

bool PartitionFolder::may_be_of(std::string_view name) const {
  constexpr size_t kShortestCutName = 180;
  return topic == name || (kind != Kind::kLog && topic.size() >= kShortestCutName && name.starts_with(topic));
}

Result<std::vector<PartitionFolder>> partition_folders(FileSystem& fs, const std::string& directory) {
  using Kind = PartitionFolder::Kind;
  static const re2::RE2 kName(R"((.+)-(\d{1,9})(?:\.([^.]*)-(delete|future|stray))?)");
  TRIBUTARY_ASSIGN(const auto entries, fs.list(directory));
  std::vector<PartitionFolder> folders;
  for (const DirectoryEntry& entry : entries) {
    std::string name, unique, ending;
    int32_t partition = 0;
    if (!entry.is_directory || !re2::RE2::FullMatch(entry.name, kName, &name, &partition, &unique, &ending))
      continue;
    const bool is_leaving = ending == "delete" || unique.starts_with("unarchived-");
    const Kind kind = ending.empty()       ? Kind::kLog
                      : ending == "future" ? Kind::kFuture
                      : is_leaving         ? Kind::kLeaving
                                           : Kind::kStray;
    folders.push_back({join_path(directory, entry.name), std::move(name), partition, kind});
  }
  return folders;
}

Result<std::vector<SiftedFile>> search_folder(FileSystem& fs, const std::string& folder, Offset until,
                                              const SiftBatch& sift) {
  TRIBUTARY_ASSIGN(auto files, files_with_records(fs, folder));
  std::vector<SiftedFile> found;
  for (SiftedFile& file : files) {
    bool has_some = false;
    const auto look_at = [&](const wire::BatchView& batch) {
      return sift(batch, nullptr).map([&](bool matches) { has_some |= matches; });
    };
    Status read = read_file_below(fs, file, until, look_at);
    if (!read && read.error().code == Errc::kNotFound) {
      TRIBUTARY_TRY(check_vanished(fs, folder, file));
      file = {file.path + std::string(kDeletedSuffix), file.base, false};
      read = fs.exists(file.path) ? read_file_below(fs, file, until, look_at) : Status();
    }
    TRIBUTARY_TRY(read);
    if (has_some) found.push_back(std::move(file));
  }
  return found;
}

Status erase_in_file(FileSystem& fs, const SiftedFile& file, const SiftBatch& sift) {
  const std::string folder = parent_path(file.path), temporary = join_path(folder, "erasing.tmp");
  TRIBUTARY_ASSIGN(const auto out, fs.open(temporary, OpenMode::kCreate));
  TRIBUTARY_TRY(out->truncate(0));
  uint64_t size = 0;
  std::vector<uint8_t> rest;
  TRIBUTARY_TRY(read_file_below(fs, file, INT64_MAX, [&](const wire::BatchView& batch) -> Status {
    rest.clear();
    TRIBUTARY_ASSIGN(const bool is_changed, sift(batch, &rest));
    const ByteView bytes = is_changed ? ByteView(rest) : batch.bytes();
    return out->write_at(std::exchange(size, size + bytes.size()), {&bytes, 1});
  }));
  TRIBUTARY_TRY(out->sync());
  for (const std::string_view index : {kOffsetIndexSuffix, kTimeIndexSuffix})
    std::ignore = fs.remove(segment_path(folder, file.base, index));
  TRIBUTARY_TRY(fs.rename(temporary, file.path));
  return fs.sync_directory(folder);
}

}  // namespace tributary::storage
