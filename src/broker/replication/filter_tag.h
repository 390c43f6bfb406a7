// What a link adds to its requests: its filter, and whether it reads the whole archive. Kafka's messages have
// no fields for these, so they are tagged fields of our own, which other brokers ignore. If the filter is
// invalid, the response says so in the same way.
#pragma once
#include <string_view>

#include "tributary/replica/fetch_watch.h"
#include "tributary/wire/unknown_tags.h"

namespace tributary::broker {

void add_own_text(wire::UnknownTags& tags, std::string_view text);
std::string_view own_text(const wire::UnknownTags& tags);  // empty: there is none

void add_reach(wire::UnknownTags& tags, replica::ArchiveReach reach);
replica::ArchiveReach reach_in(const wire::UnknownTags& tags);

}  // namespace tributary::broker
