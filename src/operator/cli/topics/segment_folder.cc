#include "topics/segment_folder.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "tributary/storage/file_system.h"
#include "tributary/wire/control_record.h"

namespace tributary::cli {
namespace {

using VisitBatch = std::function<Status(const wire::BatchView&)>;

Status read_segment_file(storage::FileSystem& fs, const std::string& path, const VisitBatch& visit) {
  TRIBUTARY_ASSIGN(const auto file, fs.open(path, storage::OpenMode::kRead));
  TRIBUTARY_ASSIGN(const uint64_t size, file->size());
  std::vector<uint8_t> bytes;
  for (uint64_t at = 0; at < size; at += bytes.size()) {
    const auto damaged = [&] {
      return fail(Errc::kCorruption, fmt::format("{} is corrupt at byte {}", path, at));
    };
    bytes.assign(wire::kBatchPrefixSize, 0);
    TRIBUTARY_TRY(file->read_at(at, bytes, storage::ReadMode::kBlocking));
    const uint64_t length = wire::kBatchPrefixSize + load_be<uint32_t>(bytes.data() + sizeof(Offset));
    if (length > size - at) return damaged();
    bytes.resize(length);
    TRIBUTARY_TRY(file->read_at(at, bytes, storage::ReadMode::kBlocking));
    const auto batch = wire::BatchView::parse(bytes);
    if (!batch || !batch->crc_matches()) return damaged();
    TRIBUTARY_TRY(visit(*batch));
  }
  return {};
}

// Segment files have their first offset as their name, with leading zeros.
Status read_segment_files(const std::string& folder, const VisitBatch& visit) {
  const auto fs = storage::make_posix_file_system();
  TRIBUTARY_ASSIGN(auto entries, fs->list(folder));
  std::ranges::sort(entries, {}, &storage::DirectoryEntry::name);
  for (const storage::DirectoryEntry& entry : entries) {
    if (entry.name.ends_with(".log")) TRIBUTARY_TRY(read_segment_file(*fs, folder + "/" + entry.name, visit));
  }
  return {};
}

}  // namespace

// The first pass finds the ends of the transactions, and damage before anything is visited.
Result<uint64_t> read_segment_folder(const std::string& folder, const VisitBatch& visit) {
  std::map<std::pair<ProducerId, Offset>, bool> commits;  // of each marker, whether it is a commit
  TRIBUTARY_TRY(read_segment_files(folder, [&](const wire::BatchView& batch) {
    const auto type = control_type_of(batch);
    if (type == wire::ControlType::kCommit || type == wire::ControlType::kAbort)
      commits[{batch.producer_id(), batch.base_offset()}] = type == wire::ControlType::kCommit;
    return Status{};
  }));
  uint64_t uncommitted = 0;
  TRIBUTARY_TRY(read_segment_files(folder, [&](const wire::BatchView& batch) {
    if (batch.is_control()) return Status{};
    const auto end = commits.lower_bound({batch.producer_id(), batch.base_offset()});
    const bool is_committed = end != commits.end() && end->first.first == batch.producer_id() && end->second;
    if (!batch.is_transactional() || is_committed) return visit(batch);
    uncommitted += static_cast<uint64_t>(batch.record_count());
    return Status{};
  }));
  return uncommitted;
}

}  // namespace tributary::cli
