#include "tributary/archive/cluster_manifest.h"

#include <fmt/format.h>

#include "tributary/base/json.h"

namespace tributary::archive {
namespace {

std::string settings_prefix(const std::string& cluster_id) { return cluster_id + "/settings-"; }

// Returns no text if there is no description. The delimiter keeps out the objects of topics whose names begin
// in the same way.
Result<std::string> read_newest(ObjectStore& store, const std::string& cluster_id) {
  constexpr uint64_t kLargest = 64 << 20;
  std::string newest;
  TRIBUTARY_TRY(list_all(store, {settings_prefix(cluster_id), "", "/"}, [&](const Listing& part) {
    if (!part.objects.empty()) newest = part.objects.back().key;
  }));
  if (newest.empty()) return "";
  TRIBUTARY_ASSIGN(const auto content, store.get(newest, 0, kLargest));
  if (!read_json(as_text(content)).is_array())
    return fail(Errc::kCorruption, fmt::format("{} is corrupt: expected a JSON array", newest));
  return std::string(as_text(content));
}

}  // namespace

Result<std::string> read_cluster(ObjectStore& store, const std::string& cluster_id) {
  TRIBUTARY_ASSIGN(const std::string description, read_newest(store, cluster_id));
  return description.empty() ? "[]" : description;
}

// An empty description is stored too, so that a missing one can be noticed.
Status ClusterManifest::keep(std::string description, TimestampMs now, uint64_t unique) {
  constexpr TimestampMs kComparedEveryMs = 15 * 60'000;
  if (description == stored_ && now - compared_ < kComparedEveryMs) return {};
  const auto newest = read_newest(store_, cluster_id_);
  if (!newest && newest.error().code != Errc::kCorruption) return tl::unexpected<Error>(newest.error());
  if (newest != description)
    TRIBUTARY_TRY(store_.put(fmt::format("{}{:013}-{:016x}.json", settings_prefix(cluster_id_), now, unique),
                             as_bytes(description)));
  stored_ = std::move(description);
  compared_ = now;
  return {};
}

}  // namespace tributary::archive
