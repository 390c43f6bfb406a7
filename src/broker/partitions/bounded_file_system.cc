#include "partitions/bounded_file_system.h"

#include "partitions/open_files.h"

namespace tributary::broker {

using storage::File;
using storage::FileSystem;
using storage::OpenMode;
using storage::ReadMode;

namespace {

class BoundedFile final : public File {
 public:
  explicit BoundedFile(std::shared_ptr<TrackedFile> file) : file_(std::move(file)) {}

  Result<size_t> read_at(uint64_t position, MutableBytes buffer, ReadMode mode) const override {
    // This caller must not wait for the disk, so it must not open a file either.
    if (mode == ReadMode::kCached && !file_->is_open())
      return fail(Errc::kWouldBlock, "the file is not open");
    TRIBUTARY_ASSIGN(const auto used, file_->use());
    return used->read_at(position, buffer, mode);
  }
  Status write_at(uint64_t position, std::span<const ByteView> pieces) override {
    TRIBUTARY_ASSIGN(const auto used, file_->use());
    Status written = used->write_at(position, pieces);
    file_->note_written();
    return written;
  }
  Status truncate(uint64_t size) override {
    TRIBUTARY_ASSIGN(const auto used, file_->use());
    Status cut = used->truncate(size);
    file_->note_written();
    return cut;
  }
  Status sync() override { return file_->sync(); }
  void start_writeback(uint64_t position, uint64_t size) override {
    if (!file_->is_open()) return;  // nothing is left to be written
    if (const auto used = file_->use()) (*used)->start_writeback(position, size);
  }
  Result<uint64_t> size() const override {
    TRIBUTARY_ASSIGN(const auto used, file_->use());
    return used->size();
  }
  storage::Residency residency(uint64_t position, uint64_t size) const override {
    if (!file_->is_open()) return storage::Residency::kNotCached;
    const auto used = file_->use();
    return used ? (*used)->residency(position, size) : storage::Residency::kNotCached;
  }
  void drop_cached(uint64_t position, uint64_t size) const override {
    if (!file_->is_open()) return;
    if (const auto used = file_->use()) (*used)->drop_cached(position, size);
  }
  Result<size_t> send_to(int socket, uint64_t position, size_t size) const override {
    TRIBUTARY_ASSIGN(const auto used, file_->use());
    return used->send_to(socket, position, size);
  }

 private:
  const std::shared_ptr<TrackedFile> file_;
};

}  // namespace

BoundedFileSystem::BoundedFileSystem(FileSystem& below, size_t limit)
    : ForwardingFileSystem(below), files_(std::make_shared<OpenFiles>(below, limit)) {}

void BoundedFileSystem::set_background(std::function<void(std::function<void()>)> run) {
  files_->set_background(std::move(run));
}

size_t BoundedFileSystem::limit() const { return files_->limit(); }
size_t BoundedFileSystem::open_files() const { return files_->count(); }
uint64_t BoundedFileSystem::evictions() const { return files_->evictions(); }

Result<std::unique_ptr<File>> BoundedFileSystem::open(const std::string& path, OpenMode mode) {
  TRIBUTARY_ASSIGN(auto opened, files_->open(path, mode));
  return std::make_unique<BoundedFile>(TrackedFile::make(files_, path, mode, std::move(opened)));
}

Status BoundedFileSystem::rename(const std::string& from, const std::string& to) {
  TRIBUTARY_TRY(files_->keep_open(from));
  TRIBUTARY_TRY(files_->keep_open(to));
  return below().rename(from, to);
}

Status BoundedFileSystem::remove(const std::string& path) {
  TRIBUTARY_TRY(files_->keep_open(path));
  return below().remove(path);
}

Status BoundedFileSystem::remove_all(const std::string& path) {
  TRIBUTARY_TRY(files_->keep_open(path));
  return below().remove_all(path);
}

}  // namespace tributary::broker
