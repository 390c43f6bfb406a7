// What people and other programs do to the files of a node. A relative path is in its first log directory.
#pragma once
#include "world/node.h"

namespace tributary::sim::daemon {

class Files {
 public:
  using Copy = std::map<std::string, std::string>;  // by relative path

  explicit Files(const Node& node) : node_(node) {}

  std::string path(const std::string& name) const;
  Words glob(const std::string& pattern) const;  // absolute paths of files and folders, in order
  bool exists(const std::string& pattern) const { return !glob(pattern).empty(); }
  std::string read(const std::string& name) const { return node_.read(path(name)); }
  Copy copy(const std::string& except = "/") const;  // without the paths that begin so

  void write(const std::string& name, std::string_view content) const;  // an existing file keeps its id
  void write(const Copy& copy) const;
  void write_at(const std::string& name, size_t position, std::string_view bytes) const;
  void truncate(const std::string& name, size_t size) const { write(name, read(name).substr(0, size)); }
  void make_folder(const std::string& name) const;
  void rename(const std::string& from, const std::string& to) const;
  void remove(const std::string& pattern) const;  // something must match
  void wipe() const { remove(node_.log_dirs.front()); }
  void replace_by(const Copy& copy) const;

  // ---- logs, by the name of their folder. A negative place counts from the end.

  Words segments(const std::string& log) const { return glob(log + "/*.log"); }
  std::string segment(const std::string& log, int place) const;
  void remove_segment(const std::string& log, int place) const;  // with its indexes
  std::string content(const std::string& log) const;

 private:
  storage::MemoryFileSystem& disk(const std::string& name) const { return node_.disk(path(name)).memory(); }

  const Node& node_;
};

inline Offset base_offset(const std::string& path) { return std::stoll(path.substr(path.rfind('/') + 1)); }
inline std::string with_ending(const std::string& path, const char* ending) {
  return path.substr(0, path.rfind('.')) + ending;
}

}  // namespace tributary::sim::daemon
