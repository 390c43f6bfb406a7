#include "partitions/disk_reserve.h"

#include <algorithm>

#include "tributary/base/random.h"
#include "tributary/control/topic_names.h"
#include "tributary/quorum/quorum.h"

namespace tributary::broker {
namespace {

constexpr uint64_t kPartsOfDisk = 16;
constexpr uint64_t kPartsOfSlack = 8;
constexpr uint64_t kReleaseStep = 32 << 10;    // beyond the bytes of a write, for its blocks and directory
constexpr uint64_t kLeastNewRoom = 1 << 20;    // for a full disk to take records again
constexpr uint64_t kLastRoom = 1 << 30;        // or a sixteenth of a small disk
constexpr uint64_t kLargestDisk = 1ULL << 62;  // some file systems claim to have no end

// For file systems without fallocate. The bytes are random, because some file systems compress.
Status fill_with_noise(storage::File& file, uint64_t from, uint64_t end) {
  constexpr uint64_t kPiece = 256 << 10;
  Random random(from);
  std::vector<uint64_t> noise(kPiece / sizeof(uint64_t));
  for (; from < end; from += kPiece) {
    for (uint64_t& bytes : noise) bytes = random.next();
    const ByteView piece(reinterpret_cast<const uint8_t*>(noise.data()), std::min(kPiece, end - from));
    TRIBUTARY_TRY(file.write_at(from, {&piece, 1}));
  }
  return {};
}

}  // namespace

SpaceUse space_use_of(std::string_view path) {
  const size_t slash = path.find('/');
  if (slash == std::string_view::npos) return SpaceUse::kControl;
  const std::string_view folder = path.substr(0, slash);
  std::string_view file = path.substr(slash + 1);
  if (file.ends_with(".tmp")) file = file.substr(0, file.rfind('.'));
  if (folder == quorum::kMetadataDirectory || file == "leader-epoch-checkpoint") return SpaceUse::kControl;
  if (file.ends_with(".cleaned")) return SpaceUse::kCompaction;
  if (file.ends_with("index") || file.ends_with(".snapshot")) return SpaceUse::kIndexes;
  const std::string_view topic = folder.substr(0, folder.rfind('-'));
  if (control::is_internal_topic(topic)) return SpaceUse::kGroups;
  return file.ends_with(".log") ? SpaceUse::kRecords : SpaceUse::kGrowth;
}

DiskReserve::DiskReserve(storage::FileSystem& fs, std::string directory, uint64_t most_bytes)
    : fs_(fs),
      directory_(std::move(directory)),
      path_(directory_ + "/" + std::string(kFileName)),
      most_bytes_(most_bytes) {}

bool DiskReserve::contains(std::string_view path) const {
  return path.size() > directory_.size() && path.starts_with(directory_) &&
         (directory_.ends_with('/') || path[directory_.size()] == '/');
}

int64_t DiskReserve::Space::for_records() const {
  return static_cast<int64_t>(usable + std::min(held, target)) - static_cast<int64_t>(2 * target);
}

// If the system does not tell, writes go on until they fail.
std::optional<DiskReserve::Space> DiskReserve::measure() {
  const auto disk = fs_.space(directory_);
  if (!disk || disk->total_bytes == 0) {
    budget_ = INT64_MAX;
    return std::nullopt;
  }
  const auto file = fs_.open(path_, storage::OpenMode::kRead);
  const Space space{std::min(disk->usable_bytes, kLargestDisk),
                    std::min(most_bytes_, disk->total_bytes / kPartsOfDisk),
                    file ? (*file)->size().value_or(0) : 0};
  budget_ = space.for_records();
  is_nearly_full_ = std::cmp_less(space.for_records(), std::min(kLastRoom, disk->total_bytes / kPartsOfDisk));
  if (space.for_records() <= 0) full_ = true;
  return space;
}

// Returns how much of the reserve stays for more important purposes.
uint64_t DiskReserve::kept_from(SpaceUse use, const Space& space) const {
  switch (use) {
    case SpaceUse::kRecords:
    case SpaceUse::kCompaction:
      return space.target;
    case SpaceUse::kGrowth:
      return space.target / 4 * 3;
    case SpaceUse::kGroups:
      return space.target / 2;
    case SpaceUse::kIndexes:
      return space.target / (stopping_ ? 2 : 4);
    case SpaceUse::kControl:
      break;
  }
  return 0;
}

bool DiskReserve::admit(SpaceUse use, uint64_t bytes) {
  if (use == SpaceUse::kRecords) return admit_records(bytes);
  if (!full_ || use == SpaceUse::kControl || bytes == 0) return true;
  const Lock lock(mutex_);
  const auto space = measure();
  return !space || space->usable + space->held >= kept_from(use, *space) + bytes;
}

bool DiskReserve::admit_records(uint64_t bytes) {
  const auto wanted = static_cast<int64_t>(bytes);
  if (full_) return false;
  if (budget_.fetch_sub(wanted, std::memory_order_relaxed) >= wanted) return true;
  const Lock lock(mutex_);
  measure();
  if (budget_.fetch_sub(wanted) < wanted) full_ = true;
  return !full_;
}

bool DiskReserve::release(SpaceUse use, uint64_t bytes) {
  const Lock lock(mutex_);
  const auto space = measure();
  return space && shrink(*space, use, bytes + kReleaseStep);
}

void DiskReserve::release_slack() {
  const Lock lock(mutex_);
  const auto space = measure();
  if (space && space->usable < space->target / kPartsOfSlack)
    shrink(*space, SpaceUse::kGroups, space->target / kPartsOfSlack - space->usable);
}

bool DiskReserve::shrink(const Space& space, SpaceUse use, uint64_t bytes) {
  const uint64_t kept = kept_from(use, space);
  if (space.held <= kept) return false;
  const auto file = fs_.open(path_, storage::OpenMode::kReadWrite);
  return file && (*file)->truncate(space.held - std::min(bytes, space.held - kept));
}

void DiskReserve::refill() {
  const Lock lock(mutex_);
  const auto space = measure();
  if (!space || space->for_records() >= static_cast<int64_t>(std::max(space->target / 2, kLeastNewRoom)))
    full_ = false;
  if (!space) return;
  const uint64_t spare = space->usable - std::min(space->usable, space->target / kPartsOfSlack);
  const uint64_t size = std::min(space->target, space->held + spare);
  // If this fails, the next call tries again.
  if (size != space->held || (size > 0 && !was_allocated_)) was_allocated_ = resize(size).has_value();
}

Status DiskReserve::resize(uint64_t size) {
  TRIBUTARY_ASSIGN(const auto file, fs_.open(path_, storage::OpenMode::kCreate));
  TRIBUTARY_ASSIGN(const uint64_t before, file->size());
  if (size < before) return file->truncate(size);
  Status allocated = file->allocate(size);
  if (allocated || allocated.error().code != Errc::kUnsupported) return allocated;
  return fill_with_noise(*file, before, size);
}

}  // namespace tributary::broker
