#include "partitions/reserving_file_system.h"

#include "tributary/base/assert.h"
#include "tributary/config/resolve.h"
#include "tributary/storage/forwarding_file_system.h"

namespace tributary::broker {
namespace {

using storage::File;
using storage::FileSystem;

struct SpaceClaim {
  DiskReserve* reserve = nullptr;  // null: the path has none
  SpaceUse use = SpaceUse::kControl;

  Status admit(uint64_t bytes) const {
    if (reserve == nullptr || reserve->admit(use, bytes)) return {};
    return fail(Errc::kNoSpace, "the disk of " + reserve->directory() + " is full");
  }

  // Another program may take what the reserve gives up, so this tries a few times.
  template <typename Call>
  auto run(uint64_t bytes, Call call) const {
    constexpr int kMostReleases = 4;
    auto result = call();
    for (int i = 0; i < kMostReleases && !result && result.error().code == Errc::kNoSpace; ++i) {
      if (reserve == nullptr || !reserve->release(use, bytes)) break;
      result = call();
    }
    return result;
  }
};

class ReservingFile final : public File {
 public:
  ReservingFile(std::unique_ptr<File> below, SpaceClaim claim) : below_(std::move(below)), claim_(claim) {}

  Status write_at(uint64_t position, std::span<const ByteView> pieces) override {
    uint64_t bytes = 0;
    for (const ByteView piece : pieces) bytes += piece.size();
    TRIBUTARY_TRY(claim_.admit(bytes));
    return claim_.run(bytes, [&] { return below_->write_at(position, pieces); });
  }

  Result<size_t> read_at(uint64_t position, MutableBytes buffer, storage::ReadMode mode) const override {
    return below_->read_at(position, buffer, mode);
  }
  Status truncate(uint64_t size) override { return below_->truncate(size); }
  Status sync() override { return below_->sync(); }
  void start_writeback(uint64_t position, uint64_t size) override { below_->start_writeback(position, size); }
  Status finish_writeback() override { return below_->finish_writeback(); }
  Result<uint64_t> size() const override { return below_->size(); }
  storage::Residency residency(uint64_t position, uint64_t size) const override {
    return below_->residency(position, size);
  }
  void drop_cached(uint64_t position, uint64_t size) const override { below_->drop_cached(position, size); }
  Result<size_t> send_to(int socket, uint64_t position, size_t size) const override {
    return below_->send_to(socket, position, size);
  }

 private:
  const std::unique_ptr<File> below_;
  const SpaceClaim claim_;
};

class ReservingFileSystem final : public storage::ForwardingFileSystem {
 public:
  ReservingFileSystem(FileSystem& below, DiskReserves& reserves)
      : ForwardingFileSystem(below), reserves_(reserves) {}

  // Retention creates an empty segment before it deletes the last one.
  Result<std::unique_ptr<File>> open(const std::string& path, storage::OpenMode mode) override {
    const SpaceClaim claim = claim_of(path);
    const SpaceClaim creation{claim.reserve,
                              claim.use == SpaceUse::kRecords ? SpaceUse::kIndexes : claim.use};
    auto file = creation.run(0, [&] { return below().open(path, mode); });
    if (!file || claim.reserve == nullptr || mode == storage::OpenMode::kRead) return file;
    return std::make_unique<ReservingFile>(std::move(*file), claim);
  }
  Status create_directories(const std::string& path) override {
    constexpr uint64_t kBlock = 4096;
    const SpaceClaim claim = claim_of(path + "/");
    if (!below().exists(path)) TRIBUTARY_TRY(claim.admit(kBlock));
    return claim.run(0, [&] { return below().create_directories(path); });
  }
  // Whatever is deleted gets another name first.
  Status rename(const std::string& from, const std::string& to) override {
    return SpaceClaim{reserves_.find(to)}.run(0, [&] { return below().rename(from, to); });
  }

 private:
  SpaceClaim claim_of(std::string_view path) {
    DiskReserve* reserve = reserves_.find(path);
    if (reserve == nullptr) return {};
    path.remove_prefix(reserve->directory().size());
    while (path.starts_with('/')) path.remove_prefix(1);
    return {reserve, space_use_of(path)};
  }

  DiskReserves& reserves_;
};

}  // namespace

DiskReserves::DiskReserves(std::unique_ptr<FileSystem> below, const config::Values& values)
    : below_(std::move(below)) {
  std::vector<std::string> directories = config::log_dirs(values);
  const std::string metadata = values.get_string("metadata.log.dir");
  if (!metadata.empty() && std::ranges::count(directories, metadata) == 0) directories.push_back(metadata);
  for (std::string& directory : directories) {
    reserves_.emplace_back(*below_, std::move(directory),
                           static_cast<uint64_t>(values.get_long("log.dir.reserve.bytes")));
  }
}

std::unique_ptr<FileSystem> DiskReserves::make_file_system() {
  return std::make_unique<ReservingFileSystem>(*below_, *this);
}

DiskReserve& DiskReserves::of(std::string_view directory) {
  const auto found = std::ranges::find(reserves_, directory, &DiskReserve::directory);
  TRIBUTARY_ASSERT(found != reserves_.end(), "{} is not a directory of this node", directory);
  return *found;
}

DiskReserve* DiskReserves::find(std::string_view path) {
  const auto found = std::ranges::find_if(reserves_, [&](const auto& one) { return one.contains(path); });
  return found == reserves_.end() ? nullptr : &*found;
}

}  // namespace tributary::broker
