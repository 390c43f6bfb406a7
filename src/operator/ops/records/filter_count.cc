#include "records/filter_count.h"

#include "tributary/link/record_selector.h"

namespace tributary::ops {

Result<FilterCount> count_kept(Session& session, const BatchRange& range, const link::Filter& filter,
                               const link::TimeSpan& times) {
  link::RecordSelector selector;
  const link::RecordSelector::Selection selection{&filter,
                                                  range.partition.second,
                                                  link::Unparsable::kDrop,
                                                  range.from,
                                                  {kInflatedLimit, wire::IfLarge::kOverdraw},
                                                  range.until,
                                                  times,
                                                  {},
                                                  {&session.catalog(), range.partition.first}};
  FilterCount count;
  const auto add = [&](const wire::BatchView& batch) -> Status {
    if (batch.is_control()) return {};
    TRIBUTARY_TRY(selector.select(batch, selection));
    if (count.kept == 0 && !selector.kept().empty())
      count.first_kept = batch.base_offset() + selector.kept().front().offset_delta;
    count.kept += selector.kept().size();
    count.unparsable.add(selector.unparsable());
    return {};
  };
  TRIBUTARY_ASSIGN(count.end, read_batches(session.cluster(), range, add));
  return count;
}

}  // namespace tributary::ops
