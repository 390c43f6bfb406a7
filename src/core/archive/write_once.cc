#include "tributary/archive/write_once.h"

#include <fmt/format.h>

#include <map>
#include <ranges>

#include "tributary/base/crc32c.h"

namespace tributary::archive {

Result<std::string> replace_or_add_version(ObjectStore& store, const std::string& key, ByteView content,
                                           TimestampMs now) {
  const Status replaced = store.replace(key, content);
  if (replaced) return key;
  if (replaced.error().code != Errc::kInvalidArgument || !store.get(key, 0, 1))
    return tl::unexpected<Error>(replaced.error());
  std::string version =
      fmt::format("{}{}/{:019}-{:08x}", kVersionsFolder, key, INT64_MAX - now, crc32c(content));
  if (!store.put(version, content)) return tl::unexpected<Error>(replaced.error());
  return version;
}

Result<std::string> newest_version(ObjectStore& store, const std::string& key) {
  TRIBUTARY_ASSIGN(const Listing first, store.list({fmt::format("{}{}/", kVersionsFolder, key), "", ""}));
  return first.objects.empty() ? "" : first.objects.front().key;
}

Status remove_old_versions(ObjectStore& store, const std::string& cluster_id) {
  std::map<std::string, std::vector<std::string>> versions;  // by folder
  TRIBUTARY_TRY(
      list_all(store, {fmt::format("{}{}/", kVersionsFolder, cluster_id), "", ""}, [&](const Listing& part) {
        for (const Listing::Object& object : part.objects)
          versions[object.key.substr(0, object.key.rfind('/'))].push_back(object.key);
      }));
  for (const auto& [folder, keys] : versions) {
    for (const std::string& key : keys | std::views::drop(1) | std::views::reverse) {
      const Status removed = store.remove(key);
      if (!removed && removed.error().code == Errc::kInvalidArgument) break;  // the later ones are locked too
      TRIBUTARY_TRY(removed);
    }
  }
  return {};
}

}  // namespace tributary::archive
