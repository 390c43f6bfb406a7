#include "tributary/archive/incarnation.h"

#include <fmt/format.h>

#include "tributary/base/parse_number.h"

namespace tributary::archive {
namespace {

std::string incarnation_prefix(const std::string& cluster_id) { return cluster_id + "/incarnation-"; }

}  // namespace

// The name of a topic may begin in the same way.
Result<std::string> highest_incarnation(const std::string& cluster_id,
                                        const std::function<Result<Listing>(const ListRequest&)>& list) {
  ListRequest request{incarnation_prefix(cluster_id), "", "/"};
  std::string highest;
  do {
    TRIBUTARY_ASSIGN(const Listing part, list(request));
    for (const Listing::Object& object : part.objects) {
      const std::string name = object.key.substr(request.prefix.size());
      if (name.find('/') == std::string::npos) highest = std::max(highest, name);
    }
    request.after = part.next;
  } while (!request.after.empty());
  return highest;
}

std::string next_incarnation(std::string_view highest, uint64_t unique) {
  const int64_t number = parse_number<int32_t>(highest.substr(0, highest.find('-'))).value_or(0);
  return fmt::format("{:010}-{:016x}", number + 1, unique);
}

Status claim_incarnation(ObjectStore& store, const std::string& cluster_id, const std::string& name) {
  return store.put(incarnation_prefix(cluster_id) + name, {});
}

}  // namespace tributary::archive
