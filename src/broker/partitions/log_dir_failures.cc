#include "partitions/log_dir_failures.h"

#include "cluster/node_directories.h"
#include "partitions/partition_manager.h"

namespace tributary::broker {

namespace {

bool lies_in(std::string_view path, std::string_view directory) {
  return path.starts_with(directory) && (path.size() == directory.size() || path[directory.size()] == '/');
}

}  // namespace

LogDirFailures::LogDirFailures(PartitionService& service, storage::FileSystem& fs,
                               const NodeDirectories& directories, std::function<void(const Error&)> on_fault)
    : service_(service),
      fs_(fs),
      on_fault_(std::move(on_fault)),
      unreadable_(directories.unreadable),
      metadata_path_(directories.metadata_path),
      ids_(directories.ids),
      failed_(directories.logs.size()) {
  for (const auto& directory : directories.logs) paths_.push_back(directory->path());
}

void LogDirFailures::on_io_error(std::string_view path, const Error& error) {
  for (size_t i = 0; i < paths_.size(); ++i) {
    if (lies_in(path, paths_[i])) fail_directory(i, error);
  }
  if (lies_in(path, metadata_path_)) end_node(error);
}

bool LogDirFailures::confirm_present(const std::string& directory) {
  const std::string identity = directory + "/meta.properties";
  if (fs_.exists(identity)) return true;
  on_io_error(directory, Error{Errc::kIo, identity + " is gone; was the disk unmounted or emptied?"});
  return false;
}

void LogDirFailures::fail_directory(size_t directory, const Error& error) {
  if (failed_[directory].exchange(true)) return;
  spdlog::critical("log directory {} is offline until the broker is restarted: {}", paths_[directory],
                   error.message);
  if (++failed_count_ == paths_.size()) return end_node(error);
  if (started_) net::post(node_.control, [this, directory] { act(directory); });
}

void LogDirFailures::end_node(const Error& error) {
  if (ended_.exchange(true)) return;
  // The control thread does this before the shutdown moves the leadership.
  if (started_) net::post(node_.control, [this] { service_.cluster.member->give_up_lease(); });
  on_fault_(Error{error.code, "the broker cannot run without this log directory: " + error.message});
}

void LogDirFailures::start() {
  started_ = true;
  net::post(node_.control, [this] {
    for (size_t i = 0; i < failed_.size(); ++i) {
      if (failed_[i]) act(i);
    }
  });
}

void LogDirFailures::act(size_t directory) {
  service_.manager->take_offline(directory);
  std::vector<Uuid> offline;
  for (size_t i = 0; i < failed_.size(); ++i) {
    if (failed_[i]) offline.push_back(ids_[i]);
  }
  service_.cluster.member->set_offline_directories(std::move(offline));
}

}  // namespace tributary::broker
