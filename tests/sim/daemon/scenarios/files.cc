#include "scenarios/files.h"

#include <fnmatch.h>

#include "scenarios/expect.h"

namespace tributary::sim::daemon {

std::string Files::path(const std::string& name) const {
  return name.starts_with('/') ? name : node_.log_dirs.front() + "/" + name;
}

Words Files::glob(const std::string& pattern) const {
  const std::string whole = path(pattern), folder = whole.substr(0, whole.rfind('/'));
  Words paths;
  for (const std::string& parent : has(folder, "*") ? glob(folder) : Words{folder}) {
    for (const auto& entry : disk(parent).list(parent).value_or(std::vector<storage::DirectoryEntry>())) {
      std::string one = fmt::format("{}/{}", parent, entry.name);
      if (fnmatch(whole.c_str(), one.c_str(), FNM_PATHNAME) == 0) paths.push_back(std::move(one));
    }
  }
  return paths;
}

Files::Copy Files::copy(const std::string& except) const {
  Copy all;
  for (const std::string& one : node_.disk(path("")).find(node_.log_dirs.front())) {
    if (!one.starts_with(path("") + except)) all[one.substr(path("").size())] = read(one);
  }
  return all;
}

void Files::write(const std::string& name, std::string_view content) const {
  make_folder(path(name).substr(0, path(name).rfind('/')));
  EXPECT(disk(name).open(path(name), storage::OpenMode::kCreate).value()->truncate(0));
  write_at(name, 0, content);
}

void Files::write(const Copy& copy) const {
  say("{} gets the files of a copy", node_.name());
  for (const auto& [name, content] : copy) write(name, content);
}

void Files::write_at(const std::string& name, size_t position, std::string_view bytes) const {
  const std::array pieces = {as_bytes(bytes)};
  EXPECT(disk(name).open(path(name), storage::OpenMode::kReadWrite).value()->write_at(position, pieces));
}

void Files::make_folder(const std::string& name) const { EXPECT(disk(name).create_directories(path(name))); }

void Files::rename(const std::string& from, const std::string& to) const {
  EXPECT(disk(from).rename(path(from), path(to)));
}

void Files::remove(const std::string& pattern) const {
  say("{} loses {}", node_.name(), pattern);
  EXPECT(exists(pattern));
  for (const std::string& one : glob(pattern)) EXPECT(disk(one).remove_all(one));
}

void Files::replace_by(const Copy& copy) const {
  wipe();
  write(copy);
}

std::string Files::segment(const std::string& log, int place) const {
  const Words all = segments(log);
  return all.at(static_cast<size_t>(place < 0 ? std::ssize(all) + place : place));
}

void Files::remove_segment(const std::string& log, int place) const {
  remove(with_ending(segment(log, place), ".*"));
}

std::string Files::content(const std::string& log) const {
  std::string all;
  for (const std::string& one : segments(log)) all += read(one);
  return all;
}

}  // namespace tributary::sim::daemon
