// The state of links on this broker, for operators and metrics. It is collected from the control thread,
// which knows the links, and from the shards, which know the partitions.
#pragma once
#include <functional>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "links/link_service.h"
#include "tributary/base/metrics.h"
#include "tributary/link/account.h"
#include "tributary/link/plan.h"
#include "tributary/reports/links.h"

namespace tributary::broker {

// More states of a partition, besides those of link/mirror.h, link/gather_source.h and link/promotion.h.
inline constexpr std::string_view kDone = "done";        // has come to the end of its flow
inline constexpr std::string_view kStalled = "stalled";  // is retried without success
inline constexpr std::string_view kStopped = "stopped";  // a mirror that its link does not copy at the moment
inline constexpr std::string_view kRestoring = "restoring";  // from the archive
inline constexpr std::string_view kPaused = "paused";        // a mirror that an operator has paused

// A partition of another cluster that is copied into one that is led here.
struct CopyReport {
  std::string link, flow;
  bool gathers = false;
  std::string topic, source_topic;
  int32_t partition = 0, source_partition = 0;
  std::string state, reason;
  bool is_promoting = false;              // also while the copy is stalled or stopped
  std::string last_gap;                   // as in link::SourceTarget
  Offset position = -1, source_end = -1;  // at the source; -1: unknown
  int64_t lag_ms = 0;
  std::optional<Offset> fork;                                   // as in reports::LinkPartition
  uint64_t scanned = 0, kept = 0, bytes = 0, lost_offsets = 0;  // since it is led here
  uint64_t unparsable = 0;                                      // the same
  std::string unparsable_example;
  Uuid topic_id;

  // -1: unknown. The last end that the source has told proves a lag, but only a source that still answers
  // proves that there is none.
  Offset lag() const {
    if (position < 0 || source_end < 0) return state == kDone ? 0 : -1;
    if (source_end > position) return source_end - position;
    return lag_ms > 0 || state == kStalled || state == "failed" ? -1 : 0;
  }
};

// What a flow has copied into a topic since this broker started.
struct FlowCounts {
  uint64_t scanned = 0, kept = 0, bytes = 0, lost = 0, unparsable = 0;

  void add(const FlowCounts& other) {
    scanned += other.scanned;
    kept += other.kept;
    bytes += other.bytes;
    lost += other.lost;
    unparsable += other.unparsable;
  }
};
using FlowName = std::tuple<std::string, std::string, std::string>;  // link, flow and topic
using CountsByFlow = std::map<FlowName, FlowCounts>;

using SourcePartition = std::pair<std::string, int32_t>;

// The consumer group offsets that a link copies.
struct GroupSyncReport {
  uint64_t committed = 0, errors = 0;
  std::string reason;                               // why some were not copied in the last round
  std::set<SourcePartition> before_promotion = {};  // their offsets have to be copied a last time
};

struct LinkReport {
  std::string name;
  std::string state,
      reason;              // running, degraded, paused, held, unreachable, refused; deleted: has mirrors left
  std::string cluster_id;  // of the source; empty: it has not answered yet
  std::string definition;  // JSON
  bool coordinator = false;
  std::vector<std::string> warnings;                         // as in link::Plan
  std::multimap<std::string, std::string> notes;             // on topics here; they do not degrade it
  std::map<std::string, std::string> refused;                // topics here that are not copied, and why
  std::map<std::string, std::string> stuck;                  // those of them that wait for an operator
  std::map<std::string, Result<link::MirrorTopic>> returns;  // as in link::Plan
  std::map<std::string, link::Plan::Trims> trims;            // as in link::Plan
  std::map<std::string, bool> counterparts;                  // as in link::Plan
  std::optional<std::chrono::milliseconds> trims_age;
  GroupSyncReport groups;
  link::Waiver waiver;
  bool has_source = false;  // as in reports::Link, like the next two
  std::vector<reports::LinkFailback> failbacks;
  std::optional<std::string> no_failbacks;
};

struct LinksReport {
  std::vector<LinkReport> links;
  std::vector<CopyReport> copies;
  CountsByFlow counts;

  // To be called when everything has been collected. Says why mirrors are stopped, and whether each link
  // copies everything that it should.
  void conclude();
};

// `done` is called once, when all shards have answered, on one of their threads. Any thread. A report
// on `only` one link has no counts.
void ask_links(LinkService& service, std::function<void(const LinksReport&)> done,
               const std::string& only = {});
// Returns the JSON that `tributary link` reads. Each text is a complete object, and short enough for a string
// in a response.
std::vector<std::string> to_json(const LinksReport& report, NodeId broker);
void collect_links(MetricSink& sink, const LinksReport& report);

}  // namespace tributary::broker
