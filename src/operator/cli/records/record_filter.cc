#include "records/record_filter.h"

#include <fmt/format.h>

#include "records/record_coding.h"

namespace tributary::cli {

Status RecordFilter::set(const std::string& typed, ops::Report& report) {
  if (typed.empty()) return {};
  TRIBUTARY_ASSIGN(ops::TypedFilter parsed, ops::parse_typed_filter(typed));
  if (parsed.text != typed) report.note("the filter is read as: " + parsed.text);
  filter_ = std::move(parsed.filter);
  return {};
}

Result<bool> RecordFilter::keeps(const RecordView& record, schema::Catalog& catalog) {
  if (!filter_) return true;
  std::vector<uint8_t> storage;
  const wire::RecordView view = encoded_view(record, storage);
  const link::FilteredRecord filtered{&view, record.timestamp,        record.partition, record.offset,
                                      {},    {&catalog, record.topic}};
  const link::Verdict verdict = filter_->evaluate(filtered, scratch_);
  if (verdict == link::Verdict::kUndecided) return tl::unexpected(scratch_.why_undecided());
  if (verdict == link::Verdict::kUnparsable) unparsable_.add(filtered);
  return verdict == link::Verdict::kKeep;
}

void RecordFilter::finish(ops::Report& report) const {
  if (unparsable_.count > 0)
    report.note(fmt::format(
        "records skipped because their values have no known schema and are not JSON: {}, such as {}",
        unparsable_.count, unparsable_.example()));
}

}  // namespace tributary::cli
