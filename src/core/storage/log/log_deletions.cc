// Remembers how far a client has deleted the log, in a file of one number beside its segments.
#include <fmt/format.h>

#include "fs/checkpoint_text.h"
#include "fs/segment_name.h"
#include "log/log_impl.h"
#include "tributary/base/parse_number.h"

namespace tributary::storage {

// The file is synced together with the next records.
Status Log::Impl::set_deleted_until(Offset until) {
  if (until == deleted_until) return {};
  const std::string path = join_path(*directory, kDeletedFile);
  TRIBUTARY_TRY(write_whole(fs, path + ".tmp", as_bytes(checkpoint_head(1) + fmt::format("{}\n", until))));
  TRIBUTARY_TRY(fs.rename(path + ".tmp", path));
  deleted_until = until;
  note_small_file(kDeletedFile);
  return {};
}

// A power failure can leave the file empty. Then the other replicas, if any, still know the offset.
Status Log::Impl::read_deleted_until() {
  const auto text = read_file(fs, join_path(*directory, kDeletedFile));
  if (!text) return text.error().code == Errc::kNotFound ? Status{} : tl::unexpected(text.error());
  const auto lines = parse_checkpoint(*text);
  if (lines && lines->size() == 1)
    deleted_until = std::max<Offset>(parse_number<Offset>(lines->front()).value_or(0), 0);
  return {};
}

// Other records will get the offsets that were cut. If the disk is full, this lasts until the process ends.
void Log::Impl::forget_deletions_above_start() {
  if (deleted_until > start_offset && !set_deleted_until(start_offset)) deleted_until = start_offset;
}

}  // namespace tributary::storage
