// The first dirty offset of every log that was ever cleaned, for each log directory, as stored in
// `cleaner-offset-checkpoint`. Filled while the logs are opened. After that, set(), lower() and forget() may
// be called from any thread.
#pragma once
#include <memory>
#include <optional>
#include <vector>

#include "tributary/base/mutex.h"
#include "tributary/storage/log_directory.h"

namespace tributary::broker {

class CleanerCheckpoints {
 public:
  using Directories = std::vector<std::unique_ptr<storage::LogDirectory>>;
  explicit CleanerCheckpoints(const Directories& directories)
      : directories_(directories),
        read_(directories.size()),
        kept_(directories.size()),
        forgotten_(directories.size()) {}

  Status read();
  bool knows_all() const;  // false if a file was malformed
  // If the file was malformed, any log may have been cleaned, up to its end.
  std::optional<Offset> find(size_t directory, const storage::TopicPartition& name) const;
  // Takes the first dirty offset that the log uses after it was opened.
  void opened(size_t directory, const storage::TopicPartition& name, Offset first_dirty);
  // To be called when all logs are open. Writes the files whose content has changed.
  Status settle();

  // The value is on disk when this returns. `directory` is the log's own.
  Status set(const std::string& directory, const storage::TopicPartition& name, Offset first_dirty);
  // These may be called for any number of logs; write_forgotten() then writes all changes at once.
  void lower(const storage::TopicPartition& name, Offset first_dirty);
  void forget(const storage::TopicPartition& name);
  Status write_forgotten(size_t directory);

 private:
  using Read = std::optional<storage::LogDirectory::OffsetCheckpoint>;  // null: malformed

  const Directories& directories_;
  std::vector<Read> read_;
  Mutex mutex_;
  std::vector<storage::LogDirectory::OffsetCheckpoint> kept_ GUARDED_BY(mutex_);
  std::vector<bool> forgotten_
      GUARDED_BY(mutex_);  // some entries were lowered or removed, but that is not written yet
};

}  // namespace tributary::broker
