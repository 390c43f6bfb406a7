#include "tributary/archive/cluster_manifest.h"

#include <fmt/format.h>

#include "tributary/base/json.h"

namespace tributary::archive {
namespace {

std::string settings_prefix(const std::string& cluster_id) { return cluster_id + "/settings-"; }

}  // namespace

Status store_cluster(ObjectStore& store, const std::string& cluster_id, Offset offset, uint64_t unique,
                     std::string_view description) {
  return store.put(fmt::format("{}{:020}-{:016x}.json", settings_prefix(cluster_id), offset, unique),
                   as_bytes(description));
}

// The delimiter keeps the objects of topics out whose names begin in the same way.
Result<std::string> read_cluster(ObjectStore& store, const std::string& cluster_id) {
  constexpr uint64_t kLargest = 64 << 20;
  std::string newest;
  TRIBUTARY_TRY(list_all(store, {settings_prefix(cluster_id), "", "/"}, [&](const Listing& part) {
    if (!part.objects.empty()) newest = part.objects.back().key;
  }));
  if (newest.empty()) return "[]";
  TRIBUTARY_ASSIGN(const auto content, store.get(newest, 0, kLargest));
  if (!read_json(as_text(content)).is_array())
    return fail(Errc::kCorruption, fmt::format("{} is damaged: expected a JSON array", newest));
  return std::string(as_text(content));
}

}  // namespace tributary::archive
