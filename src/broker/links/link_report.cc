#include "links/link_report.h"

#include <algorithm>
#include <ranges>
#include <set>

#include "links/links.h"
#include "shard/ask_shard.h"
#include "shard/shard.h"
#include "tributary/link/promotion.h"

namespace tributary::broker {

void ask_links(LinkService& service, std::function<void(const LinksReport&)> done, const std::string& only) {
  const auto report_of = [only](Shard& shard) {
    LinksReport own;
    shard.links().report(only, own.copies);
    if (only.empty()) own.counts = shard.links().counts();
    return own;
  };
  ask_shards(service.node, report_of,
             [&service, only, done = std::move(done)](std::vector<LinksReport>& by_shard) {
               LinksReport report;
               report.links = service.agents->report(only);
               for (LinksReport& own : by_shard) {
                 std::ranges::move(own.copies, std::back_inserter(report.copies));
                 for (const auto& [flow, some] : own.counts) report.counts[flow].add(some);
               }
               report.conclude();
               done(report);
             });
}

namespace {

constexpr size_t kShownWarnings = 10;

// What keeps a link from copying all its topics.
struct Gaps {
  std::map<std::string, std::string> stopped;  // topics here, and why they are not copied
  std::set<std::string> paused;                // topics here
};

std::string topics_are(size_t count) {
  return count == 1 ? "1 topic is" : fmt::format("{} topics are", count);
}

// Faults come before what somebody wanted.
std::vector<std::string> describe(const Gaps& gaps) {
  std::vector<std::string> reasons;
  if (!gaps.stopped.empty()) {
    const auto& [topic, why] = *gaps.stopped.begin();
    reasons.push_back(fmt::format("{} not copied, {}: {}", topics_are(gaps.stopped.size()), topic, why));
  }
  if (!gaps.paused.empty())
    reasons.push_back(fmt::format("{} paused, {}", topics_are(gaps.paused.size()), *gaps.paused.begin()));
  return reasons;
}

void await_groups(const GroupSyncReport& groups, CopyReport& copy) {
  if (!groups.before_promotion.contains({copy.source_topic, copy.source_partition})) return;
  copy.state = "promoting";
  if (!groups.reason.empty())
    copy.reason = "the final consumer group offsets are not copied: " + groups.reason;
}

std::string why_stopped(const LinkReport& link, const std::string& topic) {
  const auto refused = link.refused.find(topic);
  if (refused != link.refused.end()) return refused->second;
  if (link.state == "running") return {};  // the copy is about to begin
  const bool by_hand = link.state == "paused" || link.state == "deleted";
  return by_hand ? fmt::format("the link is {}", link.state) : link.reason;
}

}  // namespace

void LinksReport::conclude() {
  std::map<std::string, LinkReport*> by_name;
  for (LinkReport& link : links) by_name.emplace(link.name, &link);
  std::map<std::string, Gaps> gaps;  // by link
  for (CopyReport& copy : copies) {
    const auto link = by_name.find(copy.link);
    if (copy.state == kStopped && copy.reason.empty() && link != by_name.end())
      copy.reason = why_stopped(*link->second, copy.topic);
    if (copy.state == link::kCopied && link != by_name.end()) await_groups(link->second->groups, copy);
    if (copy.state == kStalled || copy.state == "failed")
      gaps[copy.link].stopped.emplace(copy.topic, copy.reason);
    if (copy.state == kPaused) gaps[copy.link].paused.insert(copy.topic);
    if (copy.is_promoting && !copy.reason.empty()) copy.reason.insert(0, "the promotion is waiting: ");
  }
  for (LinkReport& link : links) {
    if (link.state != "running") continue;
    gaps[link.name].stopped.insert(link.refused.begin(), link.refused.end());
    std::vector<std::string> reasons = describe(gaps[link.name]);
    std::ranges::copy(link.warnings | std::views::take(kShownWarnings), std::back_inserter(reasons));
    if (link.warnings.size() > kShownWarnings)
      reasons.push_back(
          fmt::format("see the broker logs for {} more", link.warnings.size() - kShownWarnings));
    if (reasons.empty()) continue;
    link.state = "degraded";
    if (!link.reason.empty()) reasons.push_back(link.reason);
    link.reason = fmt::format("{}", fmt::join(reasons, "; "));
  }
}

namespace {

std::optional<int64_t> known(Offset offset) { return offset < 0 ? std::nullopt : std::optional(offset); }

reports::LinkPartition to_told(const CopyReport& copy) {
  const bool knows_time = copy.lag() >= 0 || copy.lag_ms != 0;
  return {.flow = copy.flow,
          .mode = copy.gathers ? "gather" : "mirror",
          .topic = copy.topic,
          .source_topic = copy.source_topic,
          .partition = copy.partition,
          .source_partition = copy.source_partition,
          .state = copy.state,
          .reason = copy.reason.empty() ? copy.last_gap : copy.reason,
          .is_promoting = copy.is_promoting,
          .position = known(copy.position),
          .source_end = known(copy.source_end),
          .lag = known(copy.lag()),
          .lag_seconds = knows_time ? std::optional(static_cast<double>(copy.lag_ms) / 1000) : std::nullopt,
          .records = copy.scanned,
          .kept = copy.kept,
          .dropped = copy.scanned - copy.kept,
          .bytes = copy.bytes,
          .lost = static_cast<int64_t>(copy.lost_offsets),
          .fork = copy.fork,
          .unparsable = static_cast<int64_t>(copy.unparsable),
          .unparsable_example = copy.unparsable_example};
}

reports::LinkReturn to_told(const LinkReport& link, const std::string& topic,
                            Result<link::MirrorTopic> offered) {
  constexpr size_t kMostTrims = 750;  // they must fit into one part together with the record
  reports::LinkReturn told{topic, offered ? std::exchange(offered->reason, {}) : offered.error().message};
  told.is_writable = link.counterparts.contains(topic);
  told.is_mirrored = told.is_writable && link.counterparts.at(topic);
  // kBusy: this is not the cluster or the time for a failback.
  told.is_blocked = !offered && offered.error().code != Errc::kBusy;
  if (!offered) return told;
  told.record = {link::to_json(*offered)};
  if (const auto trims = link.trims.find(topic); trims != link.trims.end()) {
    told.obstacle = trims->second.obstacle;
    if (link.trims_age) told.trimmed_age_ms = link.trims_age->count();
    if (trims->second.trimmed.size() + trims->second.lacking.size() > kMostTrims) return told;
    told.trimmed = trims->second.trimmed;
    told.lacking = trims->second.lacking;
  }
  return told;
}

// The parts of the report on one link.
class LinkParts {
 public:
  LinkParts(const LinkReport& link, NodeId broker, reports::Parts& parts)
      : broker_(broker),
        parts_(parts),
        link_{link.name,         link.state,       link.reason,           link.cluster_id,
              {link.definition}, link.coordinator, link.groups.committed, link.groups.errors} {
    link_.waived_ms = link.waiver.time_ms;
    link_.has_source = link.has_source;
    if (!link.returns.empty()) link_.no_failbacks = link.no_failbacks;
    link_.is_waived = link.waiver.covers_source;
    if (to_text(link_).size() > kMostOfText) link_.definition = {};
    size_ = to_text(link_).size();
  }

  template <typename Item>
  void add(std::vector<Item> reports::Link::* list, Item item) {
    const size_t size = to_text(item).size() + 1;
    if (size_ + size > kMostOfText) close();
    (link_.*list).push_back(std::move(item));
    size_ += size;
  }

  void close() {
    parts_.push_back(to_text(reports::Links{raw(broker_), {std::exchange(link_, {link_.name})}}));
    size_ = to_text(link_).size();
  }

 private:
  static constexpr size_t kMostOfText = 30'000;  // close() adds some text, and INT16_MAX is the limit

  const NodeId broker_;
  reports::Parts& parts_;
  reports::Link link_;
  size_t size_ = 0;
};

}  // namespace

std::vector<std::string> to_json(const LinksReport& report, NodeId broker) {
  std::map<std::string_view, std::vector<const CopyReport*>> copies;  // by link
  for (const CopyReport& copy : report.copies) copies[copy.link].push_back(&copy);
  reports::Parts all;
  for (const LinkReport& link : report.links) {
    LinkParts parts(link, broker, all);
    for (const auto& [topic, why] : link.refused) parts.add(&reports::Link::topics, {topic, why});
    for (const auto& [topic, text] : link.notes) parts.add(&reports::Link::notes, {topic, text});
    for (const auto& [topic, offered] : link.returns)
      parts.add(&reports::Link::returns, to_told(link, topic, offered));
    for (const CopyReport* copy : copies[link.name]) parts.add(&reports::Link::flows, to_told(*copy));
    for (const reports::LinkFailback& one : link.failbacks) parts.add(&reports::Link::failbacks, one);
    parts.close();
  }
  return all;
}

namespace {

// The totals of all partitions of a topic into which a flow copies.
struct FlowNumbers {
  Offset lag = 0;
  int64_t lag_ms = 0;
  size_t partitions = 0, failed = 0, stalled = 0, unknown = 0;

  void add(const CopyReport& copy) {
    lag += std::max<Offset>(copy.lag(), 0);
    lag_ms = std::max(lag_ms, copy.lag_ms);
    partitions += copy.state != kStopped && copy.state != kPaused;
    failed += copy.state == "failed";
    stalled += copy.state == kStalled;
    unknown += copy.lag() < 0;
  }
};

void show_flow_numbers(MetricSink& sink, const FlowName& name, const FlowNumbers& numbers) {
  const auto& [link, flow, topic] = name;
  const Labels labels = {{"link", link}, {"flow", flow}, {"topic", topic}};
  const auto show = [&](std::string_view metric, std::string_view help, auto value) {
    sink.gauge(metric, help, labels, static_cast<double>(value));
  };
  if (numbers.lag > 0 || numbers.unknown == 0)
    show("tributary_link_lag_offsets", "Offsets of the source that are not copied yet.", numbers.lag);
  if (numbers.lag_ms > 0 || numbers.unknown == 0)
    show("tributary_link_lag_seconds",
         "Replication lag in seconds: time since the link first saw the oldest source end offset that it has "
         "not reached yet.",
         static_cast<double>(numbers.lag_ms) / 1000);
  show("tributary_link_lag_unknown_partitions",
       "Partitions excluded from the lag because their end offset at the source is unknown.",
       numbers.unknown);
  show("tributary_link_partitions", "Source partitions that this broker copies.", numbers.partitions);
  show("tributary_link_failed_partitions",
       "Source partitions whose replication has failed and needs operator action.", numbers.failed);
  show("tributary_link_stalled_partitions",
       "Source partitions whose replication is being retried without success.", numbers.stalled);
}

void show_flow_counts(MetricSink& sink, const FlowName& name, const FlowCounts& counts) {
  const auto& [link, flow, topic] = name;
  const Labels labels = {{"link", link}, {"flow", flow}, {"topic", topic}};
  const auto count = [&](std::string_view metric, std::string_view help, uint64_t value) {
    sink.counter(metric, help, labels, static_cast<double>(value));
  };
  count("tributary_link_records_scanned_total", "Records read from the source.", counts.scanned);
  count("tributary_link_records_kept_total", "Records written to this cluster.", counts.kept);
  count("tributary_link_records_dropped_total", "Records that a filter dropped.",
        counts.scanned - counts.kept);
  count("tributary_link_records_unparsable_total",
        "Records whose value a filter could not read. The flow's `unparsable` setting determines how they "
        "are handled.",
        counts.unparsable);
  count("tributary_link_bytes_total", "Bytes fetched from the source.", counts.bytes);
  count("tributary_link_lost_offsets_total", "Offsets that the source deleted before they were copied.",
        counts.lost);
}

}  // namespace

void collect_links(MetricSink& sink, const LinksReport& report) {
  for (const LinkReport& link : report.links) {
    if (link.state == "deleted") continue;
    sink.gauge("tributary_link_up", "1 while the link copies all its topics, else 0.", {{"link", link.name}},
               link.state == "running" ? 1 : 0);
    sink.gauge("tributary_link_refused_topics", "Topics of which a link cannot copy some or all partitions.",
               {{"link", link.name}}, static_cast<double>(link.refused.size()));
    sink.counter("tributary_link_group_offsets_total", "Consumer group offsets that a link has copied.",
                 {{"link", link.name}}, static_cast<double>(link.groups.committed));
    sink.counter("tributary_link_group_errors_total", "Errors while a link copied consumer group offsets.",
                 {{"link", link.name}}, static_cast<double>(link.groups.errors));
  }
  std::map<FlowName, FlowNumbers> flows;
  CountsByFlow counts = report.counts;
  for (const CopyReport& copy : report.copies) {
    if (copy.state == link::kPromoted) continue;
    const FlowName name{copy.link, copy.flow, copy.topic};
    flows[name].add(copy);
    // A restore knows all its gaps at once, and counts nothing.
    counts[name].lost += copy.link == link::kArchiveLink ? copy.lost_offsets : 0;
  }
  for (const LinkReport& link : report.links) {  // it has its counters before it knows a topic
    const auto first = counts.lower_bound({link.name, "", ""});
    if (first == counts.end() || std::get<0>(first->first) != link.name)
      counts.try_emplace({link.name, "", ""});
  }
  for (const auto& [name, numbers] : flows) show_flow_numbers(sink, name, numbers);
  for (const auto& [name, some] : counts) show_flow_counts(sink, name, some);
}

}  // namespace tributary::broker
