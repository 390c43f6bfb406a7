#include "tributary/link/write_block.h"

#include <fmt/format.h>

namespace tributary::link {

std::string write_block_key(std::string_view topic) { return fmt::format("{}{}", kWriteBlockPrefix, topic); }

std::string write_block_value(std::string_view link, TimestampMs now) {
  return fmt::format("{}@{}", link, now);
}

std::string_view link_of_write_block(std::string_view value) { return value.substr(0, value.rfind('@')); }

WriteBlocks read_write_blocks(const control::ConfigMap* defaults) {
  WriteBlocks blocks;
  if (defaults == nullptr) return blocks;
  for (auto at = defaults->lower_bound(kWriteBlockPrefix);
       at != defaults->end() && at->first.starts_with(kWriteBlockPrefix); ++at)
    blocks.emplace(at->first.substr(kWriteBlockPrefix.size()), at->second);
  return blocks;
}

}  // namespace tributary::link
