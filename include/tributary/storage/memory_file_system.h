// A file system in memory for tests and the simulator. It remembers what was synced and can simulate a power
// cut: unsynced content is lost, kept or torn in any mixture. Of the unsynced changes to a directory's
// entries, those up to some point are kept, in order, as journaling file systems do. Faults are injected by
// the number of the operation. It is deterministic and single-threaded.
//
// After crash() or kill() all earlier File objects fail with kIo, and all earlier locks are released.
#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "tributary/base/random.h"
#include "tributary/storage/file_system.h"

namespace tributary::storage {

class MemoryFileSystem final : public FileSystem {
 public:
  MemoryFileSystem();
  ~MemoryFileSystem() override;

  Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) override;
  bool exists(const std::string& path) override;
  Result<TimestampMs> modified_ms(const std::string& path) override;
  Result<uint64_t> file_id(const std::string& path) override;
  Result<uint64_t> size_of(const std::string& path) override;
  Status link(const std::string& from, const std::string& to) override;
  Status create_directories(const std::string& path) override;
  Result<std::vector<DirectoryEntry>> list(const std::string& path) override;
  Status rename(const std::string& from, const std::string& to) override;
  Status remove(const std::string& path) override;
  Status remove_all(const std::string& path) override;
  Status sync_directory(const std::string& path) override;
  Status sync_file_system(const std::string& path) override;
  Result<SpaceInfo> space(const std::string& path) override;
  Result<std::unique_ptr<FileLock>> lock(const std::string& path) override;

  // Simulates the death of the process: everything written stays, synced or not.
  void kill();
  // Simulates a power cut, see above. `random` decides what is left.
  void crash(Random& random);

  // The number of changes so far: writes, truncations, syncs, creations, renames, removals.
  uint64_t operations() const { return operations_; }
  // Makes the operations [from, from + count) fail with `code`. A failing write may have written a part.
  void fail_operations(uint64_t from, uint64_t count, Errc code);
  // Makes everything fail from operation `at` on, reads too, until crash() or kill(). A write at that point
  // is torn.
  void crash_at(uint64_t at) { crash_at_ = at; }
  bool is_down() const { return operations_ >= crash_at_; }
  // Makes writes fail with kNoSpace if all files together would become larger than this.
  void limit_space(uint64_t bytes) { space_limit_ = bytes; }
  uint64_t used_space() const;
  // Returns false if there is no such byte.
  bool flip_bit(const std::string& path, uint64_t byte, int bit);
  // Removes the file from the page cache, from this byte on: kCached reads end there until the next blocking
  // read.
  void evict(const std::string& path, uint64_t from = 0);
  size_t open_files() const { return *open_files_; }
  // Makes open() fail with kNoSpace while this many files are open.
  void limit_open_files(size_t most) { most_open_files_ = most; }

 private:
  struct Inode;
  class MemoryFile;
  class MemoryLock;
  // What a path refers to: a file, or a directory if null.
  using Entry = std::shared_ptr<Inode>;
  using Names = std::map<std::string, Entry>;
  // A change of directory entries that is not synced yet.
  struct NameChange {
    std::string directory;  // the directory whose sync makes it durable
    std::string from;       // empty: `to` is created
    std::string to;         // empty: `from` is removed
    Entry entry;
  };

  Status begin_operation();
  static void apply(Names& names, const NameChange& change);
  void change(NameChange change);
  void let_go_of_former(const std::string& path);

  Names names_;
  Names durable_;
  std::vector<NameChange> pending_;
  std::set<std::string> locks_;
  uint64_t generation_ = 0;
  uint64_t operations_ = 0;
  uint64_t files_created_ = 0;
  uint64_t crash_at_ = UINT64_MAX;
  uint64_t fail_from_ = 0;
  uint64_t fail_count_ = 0;
  Errc fail_code_ = Errc::kIo;
  uint64_t space_limit_ = UINT64_MAX;
  size_t most_open_files_ = SIZE_MAX;
  std::shared_ptr<size_t> open_files_ = std::make_shared<size_t>(0);
};

}  // namespace tributary::storage
