#include "tributary/storage/copied_directory.h"

#include <fmt/format.h>

#include "fs/segment_name.h"
#include "fs/whole_file.h"

namespace tributary::storage {

namespace {

// Its text is its own file id. A copy of the file has the same text, but another id.
constexpr std::string_view kOriginalMark = "directory-checkpoint";

Result<std::string> mark_text_for(FileSystem& fs, const std::string& path) {
  TRIBUTARY_ASSIGN(const uint64_t id, fs.file_id(path));
  return fmt::format("{}\n", id);
}

Result<bool> is_original_mark(FileSystem& fs, const std::string& path) {
  TRIBUTARY_ASSIGN(const std::string text, read_file(fs, path));
  TRIBUTARY_ASSIGN(const std::string expected, mark_text_for(fs, path));
  return text == expected;
}

}  // namespace

bool is_copied_directory(FileSystem& fs, const std::string& log_dir) {
  return !is_original_mark(fs, join_path(log_dir, kOriginalMark)).value_or(true);
}

Status mark_as_original(FileSystem& fs, const std::string& log_dir) {
  const std::string path = join_path(log_dir, kOriginalMark);
  if (is_original_mark(fs, path).value_or(false)) return {};
  const std::string temporary = path + ".tmp";
  TRIBUTARY_TRY(fs.open(temporary, OpenMode::kCreate));
  TRIBUTARY_ASSIGN(const std::string text, mark_text_for(fs, temporary));
  TRIBUTARY_ASSIGN(const auto file, write_whole(fs, temporary, as_bytes(text)));
  TRIBUTARY_TRY(file->sync());
  TRIBUTARY_TRY(fs.rename(temporary, path));
  return fs.sync_directory(log_dir);
}

}  // namespace tributary::storage
