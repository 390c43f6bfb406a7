#include "recovered_links.h"

#include <algorithm>

#include "tributary/ops/links.h"
#include "tributary/ops/wait_notes.h"

namespace tributary::ops {
namespace {

struct AwaitedLink {
  std::string from, to;
  Session *source, *target;

  std::string subject() const { return fmt::format("link {} -> {}", from, to); }
};

std::vector<AwaitedLink> links_around(Session& session, const RecoverOptions& options) {
  std::vector<AwaitedLink> links;
  for (const Neighbour& other : options.neighbours) {
    if (other.is_source) links.push_back({other.name, options.name, other.session, &session});
    if (other.is_target) links.push_back({options.name, other.name, &session, other.session});
  }
  return links;
}

// Returns why the link does not run yet; empty if it does. Only a source that has answered tells a lag.
std::string why_not_running(const Result<LinkStatus>& link) {
  if (!link) return link.error().message;
  if (link->state != "running") return link->reason.empty() ? link->state : link->reason;
  if (link->partitions.empty()) return "it copies no partition";
  for (const LinkPartition& one : link->partitions) {
    const bool has_fault = one.state == "failed" || one.state == "stalled" || one.state == "stopped";
    const bool is_at_rest = one.state == "promoted" || one.state == "paused" || one.state == "done";
    if (has_fault || (!is_at_rest && !one.lag))
      return fmt::format("{}-{}: {}", one.topic, one.partition,
                         one.reason.empty() ? "its source has not answered" : one.reason);
  }
  return {};
}

// A partition either stops before such offsets, or has counted them.
void report_missed(Session& session, const AwaitedLink& awaited, const LinkStatus& link) {
  std::set<std::string> names;
  for (const LinkPartition& one : link.partitions)
    if (one.state == "failed") names.insert(one.source_topic);
  Cluster& source = awaited.source->cluster();
  OffsetList starts;
  if (!names.empty())
    starts = source.metadata(std::vector(names.begin(), names.end()))
                 .and_then([&](const Metadata& topics) { return list_offsets(source, topics, kEarliest); })
                 .value_or(OffsetList{});
  for (const LinkPartition& one : link.partitions) {
    const std::string what = fmt::format("{} partition {}", one.source_topic, one.source_partition);
    const Offset start = starts[{one.source_topic, one.source_partition}].offset;
    if (one.position && start > *one.position) {
      session.report.failure(
          one.topic,
          fmt::format("{} no longer has offsets {} to {} of {}, and the archive had no copy of them",
                      awaited.from, *one.position, start - 1, what));
    } else if (one.lost > 0) {
      session.report.failure(
          one.topic, fmt::format("{} no longer had {} offsets of {}, and the archive had no copy of them",
                                 awaited.from, one.lost, what));
    }
  }
}

}  // namespace

Status await_links(Session& session, const RecoverOptions& options) {
  const Deadline end = session.cluster().deadline();
  WaitNotes notes(session.report);
  for (const AwaitedLink& awaited : links_around(session, options)) {
    auto link = find_link(*awaited.target, awaited.from);
    while (!why_not_running(link).empty() && (link || !is_final(link.error())) && Cluster::pause(end)) {
      notes.say(fmt::format("waiting for the {}: {}", awaited.subject(), why_not_running(link)));
      link = find_link(*awaited.target, awaited.from);
    }
    if (!link && link.error().code == Errc::kCancelled) return tl::unexpected(link.error());
    if (link && awaited.target == &session) report_missed(session, awaited, *link);
    if (const std::string why = why_not_running(link); why.empty()) {
      session.report.note(fmt::format("the {} runs", awaited.subject()));
    } else {
      session.report.failure(awaited.subject(),
                             why + ". It goes on by itself when the cause is gone; see 'platform status'");
    }
  }
  return {};
}

}  // namespace tributary::ops
