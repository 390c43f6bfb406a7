// Opens the view's database: limits the memory and files that it uses, and replaces a database that cannot be
// used.
#include <fmt/format.h>
#include <rocksdb/convenience.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/listener.h>
#include <rocksdb/table.h>
#include <unistd.h>

#include <filesystem>

#include "tributary/coordinator/rocks.h"
#include "tributary/coordinator/view.h"

namespace tributary::coordinator {
namespace {

// Shorter than any key of a partition.
constexpr std::string_view kFormatKey = "v";

// After a full disk, RocksDB recovers by itself once a whole memtable fits, and answers Busy until then. This
// listener turns the automatic recovery off.
class NoRecoveryUnasked final : public rocksdb::EventListener {
 public:
  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason, rocksdb::Status, bool* auto_recovery) override {
    *auto_recovery = false;
  }
};

// RocksDB would flush by itself when a memtable is full, on closing, and when it retries after a failure,
// even if the logs are not synced yet. These options prevent that.
void never_flush_unasked(rocksdb::Options& options) {
  options.write_buffer_size = 1 << 30;
  options.avoid_flush_during_shutdown = true;
  options.max_bgerror_resume_count = 0;
  options.listeners.push_back(std::make_shared<NoRecoveryUnasked>());
}

// Replaces RocksDB's own log file. On a full disk, Debian's build aborts the process when it cannot write
// that file. The status of each call reports what matters.
class NoLog final : public rocksdb::Logger {
 public:
  using rocksdb::Logger::Logv;
  void Logv(const char*, va_list) override {}
};

void use_little(rocksdb::Options& options, size_t block_cache_bytes) {
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = rocksdb::NewLRUCache(block_cache_bytes, /*num_shard_bits=*/2);
  table.cache_index_and_filter_blocks = true;
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  table.format_version = 5;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  options.arena_block_size = 256 << 10;
  options.max_background_jobs = 2;
  options.max_open_files = 64;
  options.max_bytes_for_level_base = 64 << 20;
  options.target_file_size_base = 16 << 20;
  options.bytes_per_sync = 1 << 20;
  options.compression = rocksdb::kLZ4Compression;
  options.info_log = std::make_shared<NoLog>();
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
}

rocksdb::Options options_of(const View::Options& wanted) {
  rocksdb::Options options;
  options.create_if_missing = true;
  never_flush_unasked(options);
  use_little(options, wanted.block_cache_bytes);
  return options;
}

struct Opened {
  rocksdb::Status status;
  std::unique_ptr<rocksdb::DB> db;
};

Opened try_open(const rocksdb::Options& options, const std::string& directory) {
  rocksdb::DB* db = nullptr;
  Opened opened;
  opened.status = rocksdb::DB::Open(options, directory, &db);
  opened.db.reset(db);
  return opened;
}

// Returns true if a new database would not help: a lock of another process, no permission, or a full disk.
bool is_no_fault_of_the_files(const rocksdb::Status& status) {
  return status.IsIOError() && !status.IsPathNotFound() && !status.IsCorruption();
}

// RocksDB has no code for a lock that is held, so this tries to take it.
bool is_locked(rocksdb::Env& env, const std::string& directory) {
  const std::string path = directory + "/LOCK";
  if (::access(path.c_str(), R_OK | W_OK) != 0) return false;
  rocksdb::FileLock* lock = nullptr;
  if (!env.LockFile(path, &lock).ok()) return true;
  env.UnlockFile(lock).PermitUncheckedError();
  return false;
}

Status write_format(rocksdb::DB& db, std::string_view format) {
  rocksdb::WriteOptions options;
  options.disableWAL = true;
  TRIBUTARY_TRY(to_status(db.Put(options, kFormatKey, format), "cannot write to the view"));
  return to_status(db.Flush(rocksdb::FlushOptions()), "cannot flush the view");
}

// Returns why the database cannot be used. Null if it has this format, or was empty and got it now.
Result<std::optional<std::string>> claim(rocksdb::DB& db, std::string_view format) {
  std::string found;
  const rocksdb::Status got = db.Get({}, kFormatKey, &found);
  if (got.ok() && found == format) return std::nullopt;
  if (got.ok()) return fmt::format("it has format {}, but this version uses format {}", found, format);
  if (!got.IsNotFound()) return got.ToString();
  const std::unique_ptr<rocksdb::Iterator> at(db.NewIterator({}));
  at->SeekToFirst();
  if (at->Valid() || !at->status().ok()) return "it belongs to another program";
  TRIBUTARY_TRY(write_format(db, format));
  return std::nullopt;
}

Status remove_all(const std::string& directory) {
  std::error_code error;
  std::filesystem::remove_all(directory, error);
  if (error) return fail(Errc::kIo, fmt::format("cannot remove {}: {}", directory, error.message()));
  return {};
}

}  // namespace

Result<View::Database> View::open_database(const std::string& directory, const Options& wanted,
                                           std::string_view format) {
  const rocksdb::Options options = options_of(wanted);
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (error) return fail(Errc::kIo, fmt::format("cannot create {}: {}", directory, error.message()));
  Opened opened = try_open(options, directory);
  if (is_no_fault_of_the_files(opened.status)) {
    if (is_locked(*options.env, directory))
      return fail(Errc::kBusy, fmt::format("{} is locked by another process", directory));
    return fail(Errc::kIo, fmt::format("cannot open {}: {}", directory, opened.status.ToString()));
  }
  std::optional<std::string> fault;
  if (!opened.status.ok()) {
    fault = opened.status.ToString();
  } else {
    TRIBUTARY_ASSIGN(fault, claim(*opened.db, format));
  }
  if (fault) {
    opened.db.reset();
    TRIBUTARY_TRY(remove_all(directory));
    opened = try_open(options, directory);
    TRIBUTARY_TRY(to_status(opened.status, fmt::format("cannot open {}", directory)));
    TRIBUTARY_TRY(write_format(*opened.db, format));
  }
  return Database{std::move(opened.db), fault.value_or(""), 3 * wanted.write_buffer_bytes};
}

}  // namespace tributary::coordinator
