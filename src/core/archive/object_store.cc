#include "tributary/archive/object_store.h"

#include <fmt/format.h>

namespace tributary::archive {

Status list_all(ObjectStore& store, ListRequest request, const std::function<void(const Listing&)>& visit) {
  do {
    TRIBUTARY_ASSIGN(Listing part, store.list(request));
    visit(part);
    request.after = std::move(part.next);
  } while (!request.after.empty());
  return {};
}

Result<std::vector<uint8_t>> get_in_ranges(ObjectStore& store, const std::string& key, uint64_t size) {
  constexpr uint64_t kRange = 4 << 20;
  if (size <= kRange) return store.get(key, 0, kRange);
  std::vector<uint8_t> content;
  while (content.size() < size) {
    TRIBUTARY_ASSIGN(const auto range, store.get(key, content.size(), kRange));
    if (range.empty())
      return fail(Errc::kCorruption, fmt::format("{} ends after {} of {} bytes", key, content.size(), size));
    content.insert(content.end(), range.begin(), range.end());
  }
  return content;
}

}  // namespace tributary::archive
