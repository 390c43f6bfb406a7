#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "archive/replay_parts.h"
#include "tributary/ops/archive_watch.h"

namespace tributary::ops {
namespace {

constexpr std::chrono::seconds kProgressEvery{5};

std::string progress_of(const Result<std::vector<LinkStatus>>& links, const std::string& name) {
  if (!links) return links.error().message;
  const auto link = std::ranges::find(*links, name, &LinkStatus::name);
  if (link == links->end())
    return fmt::format("the brokers do not know link {}, or have not loaded it yet", name);
  if (link->state == "running")
    return "offsets left to read: " + (link->lag() ? std::to_string(*link->lag()) : "unknown");
  return fmt::format("link {} is {}: {}", name, link->state, link->reason);
}

// Names the partitions that have read all that they can, but have not come to their end.
void note_waits(Session& session, const Metadata& topic, const LinkStatus& link) {
  const auto stable =
      list_offsets(session.cluster(), topic, kLatest, Isolation::kReadCommitted).value_or(OffsetList{});
  auto ends = list_offsets(session.cluster(), topic, kLatest).value_or(OffsetList{});
  std::set<PartitionId> named;
  for (const LinkPartition& one : link.partitions) {
    const auto at = stable.find({one.source_topic, one.source_partition});
    if (at == stable.end() || one.position != at->second.offset || one.lag.value_or(0) == 0 ||
        !named.insert(at->first).second)
      continue;
    const Offset end = ends[at->first].offset;
    if (end > at->second.offset) note_open_transaction(session.report, at->first, at->second.offset);
    if (end == at->second.offset)
      session.report.note(
          fmt::format("partition {} has lost its records from offset {} onward; to stop waiting for them, "
                      "run 'link delete {}'",
                      one.source_partition, end, link.name));
  }
}

// Returns what the leaders say now about the archived records of each partition.
OffsetList ask_about_archive(Session& session, const Metadata& topic, Reach reach) {
  return list_offsets(session.cluster(), topic, kEarliest, Isolation::kReadUncommitted, reach)
      .value_or(OffsetList{});
}

// Fails if all partitions that are not done wait for something that only the operator can repair.
Status check_dead_end(const LinkStatus& link, const OffsetList& archive) {
  Status outcome;
  for (const LinkPartition& one : link.partitions) {
    const auto source = archive.find({one.source_topic, one.source_partition});
    if (one.state == "failed") {
      outcome = fail(Errc::kUnsupported,
                     fmt::format("partition {} was not copied completely: {}. Fix the cause, then run 'link "
                                 "pause' and 'link resume' to continue the replay",
                                 one.source_partition, one.reason));
    } else if (one.state == "stalled" && source != archive.end() && source->second.notes.is_damaged) {
      outcome = fail(Errc::kCorruption, source->second.notes.fault +
                                            ". The replay continues when you have put the object back, or "
                                            "have deleted it to skip its records");
    } else if (one.state != "done") {
      return {};
    }
  }
  return outcome;
}

// The copy goes on while brokers or the store fail, and so does this.
Result<LinkStatus> wait_until_replayed(Session& session, const ReplayPlan& plan) {
  Deadline next_note = std::chrono::steady_clock::now() + kProgressEvery;
  for (;; Cluster::pause(Deadline::max())) {
    const auto links = read_links(session);
    if (!links && is_final(links.error())) return tl::unexpected<Error>(links.error());
    LinkStatus own;
    for (const LinkStatus& link : links.value_or(std::vector<LinkStatus>{}))
      if (link.name == plan.link) own = link;
    if (is_replayed(own, plan.definition.copies())) return own;
    if (std::chrono::steady_clock::now() < next_note) continue;
    session.report.note(progress_of(links, *plan.link));
    note_waits(session, plan.source, own);
    const OffsetList archive = ask_about_archive(session, plan.source, plan.reach);
    TRIBUTARY_TRY(check_dead_end(own, archive));
    const auto failing =
        std::ranges::find_if(archive, [](const auto& one) { return !one.second.notes.fault.empty(); });
    if (failing != archive.end()) session.report.note("a broker " + failing->second.notes.fault);
    next_note = std::chrono::steady_clock::now() + kProgressEvery;
  }
}

// The link goes when it has done its work. The brokers may have found more gaps meanwhile.
Status finish_replay(Session& session, ReplayPlan& plan) {
  TRIBUTARY_ASSIGN(const LinkStatus link, wait_until_replayed(session, plan));
  std::map<int32_t, int64_t> skipped;  // by source partition, which several partitions may have read
  for (const LinkPartition& one : link.partitions)
    skipped[one.source_partition] = std::max(skipped[one.source_partition], one.lost);
  const OffsetList archive = ask_about_archive(session, plan.source, plan.reach);
  int64_t lost = 0;
  for (ReplayPart& part : plan.parts) {
    const PartitionId id{plan.topic, part.partition};
    if (const auto found = archive.find(id); found != archive.end())
      for (const auto& gap : add_gaps(part, found->second.notes)) report_gap(session.report, id, gap);
    int64_t missing = 0;
    for (const auto& gap : part.gaps) missing += gap.until - gap.from;
    lost += std::max(skipped[part.partition], missing);
  }
  const std::string unparsable = link.unparsable_text();
  if (!unparsable.empty()) session.report.failure(link.name, unparsable + ". Such records are not copied");
  if (lost > 0) {
    session.report.failure(
        link.name,
        fmt::format("{} offsets are neither in the topic nor in the archive; all others are copied", lost));
  } else if (!unparsable.empty() || plan.leaves_letters_out) {
    session.report.note("the other records are copied");
  } else if (has_matched_nothing(session, plan, link)) {
    session.report.warn("no record was copied, because none matches; check the filter and the time range");
  } else if (plan.is_complete) {
    session.report.note("all records are copied");
  } else {
    session.report.note(
        "the records at these offsets are copied; the archive may have more records in the time range");
  }
  TRIBUTARY_TRY(change_records(session, link.name, removal_of(link)));
  return {};
}

}  // namespace

Status await_replay(Session& session, ReplayPlan plan) {
  if (!plan.link) return {};
  const Status finished = finish_replay(session, plan);
  if (!finished)
    session.report.close_with(
        fmt::format("link {0} is kept; 'link describe {0}' shows its progress", *plan.link));
  return finished;
}

}  // namespace tributary::ops
