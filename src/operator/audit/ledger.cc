#include "ledger.h"

#include "tributary/base/assert.h"

namespace tributary::audit {

void Ledger::owe(Offset offset, Debt debt) {
  Cell& cell = at(offset);
  cell.is_record = true;
  if (cell.copies > 0) return;
  if (cell.debt == Debt::kNone) ++debts_;
  cell.debt = debt;
}

void Ledger::see(Offset offset) {
  forgive({offset, offset + 1});
  Cell& cell = at(offset);
  cell.is_record = true;
  cell.copies = cell.copies == 0 ? 1 : 2;
}

void Ledger::forgive(Range range) {
  range = range.within(window_);
  for (Offset offset = range.from; offset < range.until; ++offset) {
    if (at(offset).debt != Debt::kNone) --debts_;
    at(offset).debt = Debt::kNone;
  }
}

void Ledger::add_to(Tally& tally) const {
  const Range range = tally.offsets.within(window_);
  if (range.empty()) return;
  int64_t records = 0, found = 0;
  for (Offset offset = range.from; offset < range.until; ++offset) {
    records += at(offset).is_record ? 1 : 0;
    found += at(offset).copies > 0 ? 1 : 0;
  }
  tally.records = tally.records.value_or(0) + records;
  tally.found = tally.found.value_or(0) + found;
}

std::vector<Finding> Ledger::findings(const Subject& subject, Stage stage, const std::string& reason) const {
  constexpr size_t kMostFindings = 1'000;
  std::vector<Finding> all;
  Cell before;
  for (Offset offset = window_.from; offset < window_.until; ++offset) {
    const Cell cell = at(offset);
    if (cell.debt == Debt::kNone && cell.copies == 0) continue;
    const bool goes_on = before.debt == cell.debt && before.copies == cell.copies;
    before = cell;
    if (cell.copies == 1) continue;
    if (!goes_on && all.size() == kMostFindings) {
      all.push_back({Kind::kUnchecked,
                     stage,
                     subject,
                     {offset, window_.until},
                     "there are too many findings to list; verify a shorter time range"});
      break;
    }
    if (!goes_on)
      all.push_back(cell.copies == 0 ? finding_of(cell.debt, subject, {offset, offset})
                                     : Finding{Kind::kDoubled, stage, subject, {offset, offset}, reason});
    all.back().offsets.until = offset + 1;
    all.back().records = all.back().records.value_or(0) + 1;
  }
  return all;
}

Finding finding_of(Debt debt, const Subject& subject, Range offsets) {
  const auto missing = [&](Stage stage, const char* reason) {
    return Finding{Kind::kMissing, stage, subject, offsets, reason};
  };
  TRIBUTARY_ASSERT(debt != Debt::kNone);
  switch (debt) {
    case Debt::kNotKept:
      return missing(Stage::kLink, "the link has skipped these records without copying them");
    case Debt::kNotCopied:
      return missing(Stage::kLink, "the mirror was promoted without these records");
    case Debt::kDiffers:
      return missing(Stage::kCentre, "the target has different records in their place");
    case Debt::kDeleted:
      return missing(Stage::kCentre,
                     "the target's log starts after these records, but retention did not delete them");
    case Debt::kReplaced:
      return {Kind::kUnchecked, Stage::kLink, subject, offsets,
              "the source has replaced these records since the link read them; verify again"};
    case Debt::kNoRow:
      return missing(Stage::kHourly, "no hourly file has rows for these records");
    default:
      return missing(Stage::kCentre, "the target does not have these records");
  }
}

std::vector<Range> without(Range range, std::vector<Range> others) {
  std::ranges::sort(others, {}, &Range::from);
  std::vector<Range> parts;
  for (const Range& other : others) {
    if (other.within(range).empty()) continue;
    if (other.from > range.from) parts.push_back({range.from, other.from});
    range.from = other.until;
  }
  if (!range.empty()) parts.push_back(range);
  return parts;
}

}  // namespace tributary::audit
