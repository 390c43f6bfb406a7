// What must hold of a LinkRun, at all times and once all faults are healed.
#include <fmt/format.h>

#include "link_agent.h"

namespace tributary::sim {

namespace {
constexpr int64_t kHealedWithin = 20'000;
}

void LinkRun::check() {
  if (profile_.gathers) return check_gathered();
  for (size_t at = 0; at < compared_.size() && !world_.failed; ++at) check_mirror(at);
}

// ---- mirrors

// Nothing is committed here that was not there, nor is anything left out that the source still had. What a
// leader with a broken disk has shown is known once another one shows it.
void LinkRun::check_mirror(size_t at) {
  const Content& committed = here_.history(at).committed();
  const ReplicationHistory& there = source_.history(at);
  for (auto next = committed.lower_bound(compared_[at]); next != committed.end(); ++next) {
    const auto& [base, print] = *next;
    // A crash there may bring back what had been deleted before anybody was shown it.
    const bool is_known = print.last < there.deleted_below() || there.was_committed(base, print);
    if (!is_known && there.committed_end() < print.last + 1) return;
    if (!is_known)
      return world_.fail(fmt::format("partition {} has at {} what its source never had there", at, base));
    if (base > compared_[at] && base > there.deleted_below())
      return world_.fail(fmt::format("partition {} lacks {} to {}", at, compared_[at], base - 1));
    compared_[at] = print.last + 1;
  }
}

bool LinkRun::is_mirrored(size_t at) {
  Node& there = source_.node(source_.newest().partitions[at].leader);
  Node& copy = here_.node(here_.newest().partitions[at].leader);
  const auto &theirs = there.find(at)->log(), &ours = copy.find(at)->log();
  if (theirs.end_offset() != ours.end_offset()) return false;
  const Offset start = std::max(theirs.start_offset(), ours.start_offset());
  return std::ranges::equal(copy.content(at, start, INT64_MAX), there.content(at, start, INT64_MAX),
                            [](const auto& is, const auto& was) {
                              return is.first == was.first && is.second.is_copy_of(was.second);
                            });
}

// ---- what is gathered

void LinkRun::check_gathered() {
  for (size_t from = 0; from < given_.size(); ++from) {
    auto& records = given_[from].records;
    const size_t known = records.all().size();
    records.follow(source_, from);
    for (size_t i = known; i < records.all().size(); ++i) origins_[records.all()[i].number] = {from, i};
  }
  gathered_.follow(here_, 0);
  while (checked_ < gathered_.all().size() && !world_.failed && check_gathered(gathered_.all()[checked_]))
    ++checked_;
}

// Once, in its source's order, and none is left out before it. False: the source has not shown it yet.
bool LinkRun::check_gathered(const CommittedRecords::One& record) {
  if (record.number >= kClientsHere) return true;
  const auto origin = origins_.find(record.number);
  if (origin == origins_.end()) return false;
  const auto [from, index] = origin->second;
  if (index < given_[from].next)
    world_.fail(fmt::format("record {} came once more, or too late, at {}", record.number, record.offset));
  pass(from, index);
  ++given_[from].next;
  return true;
}

void LinkRun::pass(size_t from, size_t upto) {
  Given& given = given_[from];
  for (; given.next < upto && !world_.failed; ++given.next) {
    const auto& passed = given.records.all()[given.next];
    if (!may_be_missing(from, passed))
      world_.fail(fmt::format("record {} of partition {} there is missing here", passed.number, from));
  }
}

// Dropped by the flow, or deleted at the source, maybe before it was read.
bool LinkRun::may_be_missing(size_t from, const CommittedRecords::One& record) const {
  return (profile_.filters && record.number % 2 == 1) ||
         record.offset < source_.history(from).deleted_below();
}

bool LinkRun::is_all_gathered(size_t from) const {
  if (checked_ < gathered_.all().size()) return false;
  const auto& [records, next] = given_[from];
  return std::all_of(records.all().begin() + static_cast<ptrdiff_t>(next), records.all().end(),
                     [&](const auto& record) { return may_be_missing(from, record); });
}

// ---- the end

void LinkRun::heal() {
  source_.end_faults();
  here_.end_faults();
  for (const int64_t end = world_.now + kHealedWithin; world_.now < end && !world_.failed; world_.turn()) {
    if (world_.now % 100 == 0 && has_caught_up()) return check_goes_on();
  }
  if (world_.failed) return;
  source_.describe();
  here_.describe();
  if (checked_ < gathered_.all().size()) {
    const auto& [offset, number] = gathered_.all()[checked_];
    return world_.fail(
        fmt::format("record {} is here at {}, and its source has never shown it", number, offset));
  }
  world_.fail("the copies do not come to the end of their sources though all faults are healed");
}

bool LinkRun::has_caught_up() {
  if (!source_.alike() || !here_.alike()) return false;
  for (size_t from = 0; from < profile_.source.partitions; ++from) {
    if (profile_.gathers ? !is_all_gathered(from) : !is_mirrored(from)) return false;
  }
  return true;
}

void LinkRun::check_goes_on() {
  for (size_t at = 0; at < profile_.source.partitions && !world_.failed; ++at)
    source_.check_takes_records(at);
  for (const int64_t end = world_.now + 3000; world_.now < end && !world_.failed; world_.turn()) {
    if (world_.now % 20 == 0 && has_caught_up()) return;
  }
  if (!world_.failed) world_.fail("a healed link does not copy what comes");
}

}  // namespace tributary::sim
