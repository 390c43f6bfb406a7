#include "replication/filter_tag.h"

#include "tributary/wire/own_tags.h"

namespace tributary::broker {

void add_own_text(wire::UnknownTags& tags, std::string_view text) {
  if (!text.empty()) tags.add(wire::kOwnTag, as_bytes(text));
}

std::string_view own_text(const wire::UnknownTags& tags) {
  const auto own = wire::find_own_tag(tags);
  return own ? as_text(*own) : std::string_view();
}

void add_reach(wire::UnknownTags& tags, replica::ArchiveReach reach) {
  if (reach == replica::ArchiveReach::kWhole) tags.add(wire::kWholeArchiveTag, {});
}

replica::ArchiveReach reach_in(const wire::UnknownTags& tags) {
  return wire::find_own_tag(tags, wire::kWholeArchiveTag) ? replica::ArchiveReach::kWhole
                                                          : replica::ArchiveReach::kRetained;
}

}  // namespace tributary::broker
