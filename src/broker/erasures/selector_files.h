// The selectors of running erasures, in this broker's first log directory. The metadata and the archive are
// kept for good, so they cannot have them. Each broker gets a copy. Calls block; any thread.
#pragma once
#include "tributary/base/mutex.h"
#include "tributary/reports/erasures.h"
#include "tributary/storage/file_system.h"

namespace tributary::broker {

class SelectorFiles {
 public:
  SelectorFiles(std::unique_ptr<storage::FileSystem> fs, std::string folder)
      : fs_(std::move(fs)), folder_(std::move(folder)) {}

  // Does nothing if the file has this revision or a later one.
  Status keep(const reports::ErasureSelector& selector);
  Result<std::optional<reports::ErasureSelector>> recall(const std::string& id, const std::string& topic);
  // `erasures` are all that the cluster has stored.
  Status forget(const std::string& id, const std::string& topic,
                const std::vector<reports::Erasure>& erasures);
  // Deletes the files of erasures that have ended, and after a while of those that have not begun. Returns
  // whether any file is left.
  bool tidy(const std::vector<reports::Erasure>& erasures, int64_t now_ns);

 private:
  Result<std::optional<reports::ErasureSelector>> read(const std::string& name) REQUIRES(mutex_);
  Status remove(const std::string& name, const std::vector<reports::Erasure>& erasures) REQUIRES(mutex_);

  const std::unique_ptr<storage::FileSystem> fs_;
  const std::string folder_;
  Mutex mutex_;
  std::map<std::string, int64_t> unknown_since_ns_ GUARDED_BY(mutex_);  // by name
};

}  // namespace tributary::broker
