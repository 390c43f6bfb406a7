// Says what a change of a link does to records and consumer groups, beyond what its command names. What
// cannot be found out is said to be unknown, and does not make the report fail.
#pragma once
#include <set>

#include "tributary/link/definition.h"
#include "tributary/ops/links.h"

namespace tributary::ops {

// Returns the link's mirrors whose retention the definition would shorten, by their new retention.ms.
using ShortenedMirrors = std::map<int64_t, std::vector<std::string>>;
Result<ShortenedMirrors> find_shortened_mirrors(Session& session, const link::LinkDefinition& wanted);
// Returns the mirrors that would stop reading their source's archive, and so would follow its deletions.
Result<std::vector<std::string>> find_mirrors_leaving_archive(Session& session,
                                                              const link::LinkDefinition& wanted);
// Warns of the records that both kinds of change would delete.
void note_shortened_mirrors(Session& session, const link::LinkDefinition& wanted);

// For topics that change sides: names the groups whose offsets the link does not copy.
void note_uncopied_groups(Session& session, const LinkStatus& link, const std::vector<std::string>& topics);

// For topics whose last records a failback deletes: names those into which a flow will copy them again.
void note_repeated_aggregation(Session& session, const std::set<std::string>& topics);

}  // namespace tributary::ops
