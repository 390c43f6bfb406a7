// Tracks log directories that have failed. After the first IO error, a directory is offline until the process
// ends. Its replicas return KAFKA_STORAGE_ERROR, and the controllers are told and elect other leaders. The
// rest of the node continues (KIP-112, KIP-858). The node stops if its metadata is in that directory, or if
// it has no other. A directory that is unreadable at start counts as failed.
#pragma once
#include <atomic>
#include <functional>
#include <string>
#include <string_view>
#include <vector>
#include "partitions/partition_service.h"

#include "tributary/base/result.h"
#include "tributary/base/uuid.h"
#include "tributary/storage/file_system.h"

namespace tributary::broker {

struct NodeDirectories;

class LogDirFailures {
 public:
  // `on_fault` is called once, from any thread, when the node cannot continue.
  LogDirFailures(PartitionService& service, storage::FileSystem& fs, const NodeDirectories& directories,
                 std::function<void(const Error&)> on_fault);

  // Ignores paths outside the log and metadata directories. Any thread.
  void on_io_error(std::string_view path, const Error& error);
  // A directory that was deleted or unmounted causes no IO error, because its open files still work. Returns
  // false, and counts it as failed, if it is gone. It may wait for the disk. Any thread.
  bool confirm_present(const std::string& directory);
  // `directory` is an index into PartitionManager's directories. kNowhere, for a replica without a directory,
  // counts as failed.
  static constexpr size_t kNowhere = SIZE_MAX;
  bool has_failed(size_t directory) const { return directory == kNowhere || failed_[directory]; }
  size_t count() const { return failed_count_ + unreadable_.size(); }
  const std::vector<std::string>& unreadable() const { return unreadable_; }

  // To be called when the logs are open. From now on, failures are acted on, including those before. Control
  // thread.
  void start();

 private:
  void fail_directory(size_t directory, const Error& error);
  void end_node(const Error& error);
  void act(size_t directory);

  PartitionService& service_;
  Node& node_ = service_.node;
  storage::FileSystem& fs_;
  const std::function<void(const Error&)> on_fault_;
  const std::vector<std::string> unreadable_;  // paths
  const std::string metadata_path_;
  std::vector<std::string> paths_;
  std::vector<Uuid> ids_;
  std::vector<std::atomic<bool>> failed_;
  std::atomic<size_t> failed_count_{0};
  std::atomic<bool> started_{false};
  std::atomic<bool> ended_{false};
};

}  // namespace tributary::broker
