#include "tributary/formats/value_schema.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/formats/avro_encoding.h"

namespace tributary::formats {

ValueSchema::Use ValueSchema::add_union(const std::vector<uint32_t>& branches) {
  const auto null = std::ranges::find(branches, Kind::kNull, [&](uint32_t type) { return types[type].kind; });
  if (branches.size() == 2 && null != branches.end())
    return null == branches.begin() ? Use{branches[1], 0} : Use{branches[0], 1};
  Type all{Kind::kUnion};
  for (const uint32_t type : branches)
    all.fields.push_back({fmt::format("member{}", all.fields.size()), {type}, std::nullopt});
  return {add(std::move(all))};
}

std::vector<std::optional<uint32_t>> ValueSchema::branches_of(Use use) const {
  std::vector<std::optional<uint32_t>> branches;
  const auto take = [&](uint32_t type) {
    branches.push_back(types[type].kind == Kind::kNull ? std::nullopt : std::optional(type));
  };
  if (types[use.type].kind == Kind::kUnion) {
    for (const Field& branch : types[use.type].fields) take(branch.use.type);
  } else {
    take(use.type);
  }
  if (use.null_at >= 0) branches.insert(branches.begin() + use.null_at, std::nullopt);
  return branches;
}

std::optional<std::vector<uint8_t>> ValueSchema::null_of(Use use) const {
  const auto branches = branches_of(use);
  const auto null = std::ranges::find(branches, std::optional<uint32_t>());
  if (null == branches.end() || (use.null_at < 0 && types[use.type].kind != Kind::kUnion))
    return std::nullopt;
  std::vector<uint8_t> bytes;
  put_long(bytes, null - branches.begin());
  return bytes;
}

}  // namespace tributary::formats
