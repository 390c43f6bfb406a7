// A File that owns a descriptor.
#pragma once
#include "tributary/storage/file_system.h"

namespace tributary::storage {

// Returns the Error for the current errno of `call` on `path`.
tl::unexpected<Error> system_error(std::string_view call, const std::string& path);
// The same for a failed sync. It is kIo for every reason, even a full disk, because the kernel has forgotten
// what it could not write.
tl::unexpected<Error> sync_error(std::string_view call, const std::string& path);

class PosixFile final : public File {
 public:
  PosixFile(int descriptor, std::string path) : descriptor_(descriptor), path_(std::move(path)) {}
  ~PosixFile() override;
  PosixFile(const PosixFile&) = delete;
  PosixFile& operator=(const PosixFile&) = delete;

  Result<size_t> read_at(uint64_t position, MutableBytes buffer, ReadMode mode) const override;
  Status write_at(uint64_t position, std::span<const ByteView> pieces) override;
  Status truncate(uint64_t size) override;
  Status allocate(uint64_t size) override;
  Status sync() override;
  void start_writeback(uint64_t position, uint64_t size) override;
  Status finish_writeback() override;
  Result<uint64_t> size() const override;
  Residency residency(uint64_t position, uint64_t size) const override;
  void drop_cached(uint64_t position, uint64_t size) const override;
  Result<size_t> send_to(int socket, uint64_t position, size_t size) const override;

 private:
  int descriptor_;
  std::string path_;
};

}  // namespace tributary::storage
