// What the beginning of a replay and the wait for its end have in common.
#pragma once
#include "tributary/ops/link_verbs.h"

namespace tributary::ops {

// A search for a time within a gap finds the first record behind the gap. Returns the gaps that are new.
std::vector<wire::ArchiveNotes::Gap> add_gaps(ReplayPart& part, const wire::ArchiveNotes& notes);

// `copies` counts the pairs of a source partition and a target partition. Brokers that do not answer may have
// some that are not done.
bool is_replayed(const LinkStatus& link, size_t copies);

// Returns whether a finished replay has a filter, and no record has passed it.
bool has_matched_nothing(Session& session, const ReplayPlan& plan, const LinkStatus& link);

// Only committed records are copied, so the brokers wait for these transactions.
void note_open_transaction(Report& report, const PartitionId& id, Offset offset);

}  // namespace tributary::ops
