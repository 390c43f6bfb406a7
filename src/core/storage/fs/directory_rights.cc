#include "tributary/storage/directory_rights.h"

#include <unistd.h>

#include <filesystem>

namespace tributary::storage {

bool is_same_directory(const std::string& one, const std::string& other) {
  std::error_code unknown;
  return std::filesystem::weakly_canonical(one + "/.", unknown) ==
         std::filesystem::weakly_canonical(other + "/.", unknown);
}

bool may_write_to(const std::string& directory) {
  std::error_code unknown;
  std::filesystem::path path = std::filesystem::absolute(directory, unknown);
  while (path.has_relative_path() && !std::filesystem::exists(path, unknown)) path = path.parent_path();
  return std::filesystem::is_directory(path, unknown) && ::access(path.c_str(), W_OK | X_OK) == 0;
}

std::vector<std::string> close_to_others(const std::string& path) {
  namespace files = std::filesystem;
  std::vector<std::string> faults;
  const auto close = [&](const files::path& file) {
    constexpr files::perms kOthers = files::perms::group_all | files::perms::others_all;
    std::error_code error;
    if ((files::status(file, error).permissions() & kOthers) == files::perms::none) return;
    files::permissions(file, kOthers, files::perm_options::remove, error);
    if (error) faults.push_back(file.string() + ": " + error.message());
  };
  close(path);
  std::error_code is_no_directory;
  for (const auto& entry : files::directory_iterator(path, is_no_directory)) close(entry);
  return faults;
}

}  // namespace tributary::storage
