#include "tributary/link/hold.h"

#include <fmt/format.h>

#include "tributary/base/crc32c.h"

namespace tributary::link {
namespace {

constexpr size_t kArchiveEntryBytes = 9, kMostCheckedArchives = 8;

}  // namespace

std::string checked_archive(std::string_view name) { return fmt::format("{:08x};", crc32c(as_bytes(name))); }

std::string join_archives(std::string_view list, std::string_view more) {
  const std::string all = fmt::format("{}{}", list, more);
  return all.substr(all.size() - std::min(all.size(), kMostCheckedArchives * kArchiveEntryBytes));
}

bool archives_match(std::string_view one, std::string_view other) {
  for (size_t at = 0; at < one.size(); at += kArchiveEntryBytes)
    if (other.find(one.substr(at, kArchiveEntryBytes)) != std::string_view::npos) return true;
  return one.empty() || other.empty();
}

}  // namespace tributary::link
