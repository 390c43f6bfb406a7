// Notes for each offset of a window whether its record must be somewhere, and how often it is there. It takes
// a byte for each offset. The order of the calls does not matter.
#pragma once
#include "tributary/audit/audit.h"

namespace tributary::audit {

// Without --deep, at most so many offsets are read to examine a suspicion.
inline constexpr int64_t kQuickOffsets = 100'000;

// Why a record would be missing.
enum class Debt : uint8_t { kNone, kNotKept, kNotCopied, kAbsent, kDiffers, kDeleted, kReplaced, kNoRow };

class Ledger {
 public:
  explicit Ledger(Range window) : window_(window), cells_(static_cast<size_t>(window.size())) {}

  const Range& window() const { return window_; }
  void note(Offset offset) { at(offset).is_record = true; }
  bool is_record(Offset offset) const { return window_.contains(offset) && at(offset).is_record; }
  bool is_seen(Offset offset) const { return at(offset).copies > 0; }
  void owe(Offset offset, Debt debt);
  void see(Offset offset);
  void forgive(Range range);
  bool has_debts() const { return debts_ > 0; }

  // Adds the records of the window to `records` and `found`.
  void add_to(Tally& tally) const;
  // A range ends before the next record that is there once. Doubles get `stage` and `reason`.
  std::vector<Finding> findings(const Subject& subject, Stage stage, const std::string& reason) const;

 private:
  struct Cell {
    bool is_record : 1 = false;
    Debt debt : 3 = Debt::kNone;
    uint8_t copies : 2 = 0;  // 2: or more
  };
  Cell& at(Offset offset) { return cells_.at(static_cast<size_t>(offset - window_.from)); }
  const Cell& at(Offset offset) const { return cells_.at(static_cast<size_t>(offset - window_.from)); }

  const Range window_;
  std::vector<Cell> cells_;
  int64_t debts_ = 0;
};

Finding finding_of(Debt debt, const Subject& subject, Range offsets);

// Returns the parts of `range` that none of `others` has.
std::vector<Range> without(Range range, std::vector<Range> others);

}  // namespace tributary::audit
