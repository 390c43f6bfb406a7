// The audit of one source partition in one flow. Mirrors and gatherings tell in their own ways how far they
// are, and which records they have. All offsets are those of the source, unless their name says "here".
#pragma once
#include <memory>

#include "gathered_log.h"
#include "ledger.h"
#include "tributary/link/account.h"
#include "tributary/link/definition.h"
#include "tributary/ops/links.h"

namespace tributary::audit {

// What the copies of a link share.
struct Route {
  Side source, target;
  const Scope& scope;
  Audit& audit;
  ops::LinkStatus status = {};
  link::LinkAccounts accounts = {};
  bool source_has_archive = false;
  Logs here = {};  // the partitions that the link writes to, when it was last looked at
  std::map<PartitionId, GatheredLog> gathered = {};
  std::map<std::pair<PartitionId, TimestampMs>, Offset> found_here = {};  // the first record of that time
};

class Copy {
 public:
  Copy(Route& route, const link::FlowDefinition& flow, Subject subject, Log log);
  Copy(const Copy&) = delete;
  Copy& operator=(const Copy&) = delete;
  virtual ~Copy() = default;

  // Finds out how far the link is, by what the route knows of the target.
  void look();
  bool is_waited_for() const;
  bool has_moved() const { return progress_ > first_progress_; }
  // Adds the times that check() looks for in the target.
  void add_times(std::map<PartitionId, std::set<TimestampMs>>& times) const;
  // Adds the findings and the tallies to the audit.
  void check();

 protected:
  struct Progress {
    Offset reached = -1;    // the target shows what became of all earlier offsets; -1: the link has not begun
    int64_t steps = 0;      // grows while the link works
    bool is_final = false;  // the link is to copy no more
    Offset began = INT64_MAX;  // the link has begun here, or earlier
  };
  virtual Result<Progress> find_progress() = 0;
  // Checks what needs no records. Returns the offsets before the start of the target's log.
  virtual Result<Range> check_offsets() = 0;
  virtual Status owe_deleted(Range range, Ledger& ledger) = 0;
  virtual Status compare(Ledger& ledger) = 0;  // the records of its window
  virtual Status compare_deletions() { return {}; }

  void report(Kind kind, Stage stage, Range offsets, std::string reason);
  // Names the records in a range that the target cannot have. `owe` reads a part of it.
  Status examine(Range range, const std::function<Status(Ledger&)>& owe, Finding rest);
  Status owe_all(Range range, Debt debt, Ledger& ledger);
  const ops::LinkPartition* status() const;
  PartitionId id_here() const {
    return {subject_.into, status() != nullptr ? status()->partition : id_.second};
  }
  std::optional<Offset> beginning_here(const Log::Hour& hour) const;
  RecordReader read_source() { return {route_.source, id_, log_.stable}; }
  Range judged() const { return log_.span.within({0, reached_}); }
  // The span, and the earlier offsets if the source has no record that proves them to be older.
  Range reach() const { return {log_.span.from > log_.start ? log_.span.from : 0, log_.span.until}; }
  void note_missed(Range offsets);
  link::AccountName account_name() const { return {subject_.link, subject_.into, subject_.topic}; }
  // Returns up to where the source has the records of a topic with this lineage; -1: they have none in
  // common.
  Offset common_end(const link::Lineage& lineage) const;
  Offset began() const { return began_; }
  const link::Generation* generation() const;  // null if the source's topic has no account

  Route& route_;
  const link::FlowDefinition& flow_;
  const Subject subject_;
  const PartitionId id_;
  const Log log_;
  Cleanup cleanup_;  // of the target
  std::vector<Tally> tallies_;
  std::vector<Range> read_again_;  // a later copy may have made up for deleted ones

 private:
  std::string standstill() const;
  Offset first_owed() const;
  void check_late_start();
  Status check_source_is_the_same();
  void check_rest();
  Result<Range> not_expired(Range deleted);
  Status check_passed();
  void add(const Ledger& ledger);

  Offset reached_ = -1, began_ = INT64_MAX;
  int64_t progress_ = 0, first_progress_ = INT64_MAX;
  bool is_final_ = false;
  std::string obstacle_;  // why the progress is not known
};

std::unique_ptr<Copy> make_mirror_copy(Route& route, const link::FlowDefinition& flow, Subject subject,
                                       Log log);
std::unique_ptr<Copy> make_gathered_copy(Route& route, const link::FlowDefinition& flow, Subject subject,
                                         Log log);

}  // namespace tributary::audit
