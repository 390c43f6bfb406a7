#include "links/link_tables.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include "common/table_cells.h"

namespace tributary::cli {
namespace {

std::string seconds_cell(const std::optional<double>& seconds) {
  return seconds ? fmt::format("{:.3f}", *seconds) : "-";
}

std::string source_cell(const LinkStatus& link) {
  return cell_of(fmt::format("{}", fmt::join(link.source(), ",")));
}

void print_link_partitions(Output& out, const LinkStatus& link) {
  out.section("PARTITIONS");
  Table table(
      {"TOPIC", "PARTITION", "SOURCE", "BROKER", "STATE", "POSITION", "LAG", "LAG-SECONDS", "REASON"});
  for (const LinkPartition& partition : link.partitions) {
    table.add({partition.topic, std::to_string(partition.partition),
               fmt::format("{}-{}", partition.source_topic, partition.source_partition),
               std::to_string(partition.broker), partition.state, cell_of(partition.position),
               cell_of(partition.lag), seconds_cell(partition.lag_seconds), cell_of(partition.reason)});
  }
  out.print(table);
}

void print_link_topics(Output& out, std::string_view title, const std::vector<LinkTopic>& topics) {
  if (topics.empty()) return;
  out.section(title);
  Table table({"TOPIC", "REASON"});
  for (const LinkTopic& topic : topics) table.add({topic.name, topic.reason});
  out.print(table);
}

void print_link_failbacks(Output& out, const LinkStatus& link) {
  if (link.failbacks.empty()) return;
  out.section("FAILBACKS");
  Table table({"TOPIC", "STEP", "SAVED-IN", "OLDER-RECORDS-IN", "WAITS-FOR"});
  for (const reports::LinkFailback& one : link.failbacks)
    table.add(
        {one.topic, one.step, cell_of(one.saved_topic), cell_of(one.kept_topic), cell_of(one.waits_for)});
  out.print(table);
}

}  // namespace

void print_links(Output& out, const LinkList& list, const LinkListOptions&) {
  Table table({"NAME", "STATE", "SOURCE", "PARTITIONS", "FAILED", "LAG", "LAG-SECONDS", "REASON"});
  for (const LinkStatus& link : list.links) {
    table.add({link.name, link.state, source_cell(link), std::to_string(link.partitions.size()),
               std::to_string(link.failed()), cell_of(link.lag()), seconds_cell(link.lag_seconds()),
               cell_of(link.reason)});
  }
  print_rows(out, table);
}

void print_link(Output& out, const LinkStatus& link, const LinkDescribeOptions&) {
  out.section("LINK");
  out.print(to_lines({{"NAME", link.name},
                      {"STATE", link.state},
                      {"REASON", cell_of(link.reason)},
                      {"SOURCE", source_cell(link)},
                      {"CLUSTER", cell_of(link.cluster_id)},
                      {"DEFINITION", json_text(link.definition)}}));
  print_link_partitions(out, link);
  print_link_topics(out, "TOPICS THAT ARE NOT COPIED, OR NOT IN FULL", link.topics);
  print_link_failbacks(out, link);
  print_link_topics(out, "NOTES", link.notes);
}

void print_link_outcomes(Output& out, const LinkChanges& changes, bool dry_run) {
  Table links({"LINK", "STATUS"}), mirrors({"TOPIC", "STATE"});
  for (const LinkOutcome& link : changes.links) {
    if (link.error == wire::ErrorCode::kNone) links.add({link.name, dry_run ? "VALID" : "OK"});
  }
  for (const MirrorChange& mirror : changes.mirrors) mirrors.add({mirror.topic, mirror.state});
  print_rows(out, links);
  print_rows(out, mirrors);
}

void print_failback(Output& out, const std::vector<FailbackCut>& cuts, const LinkFailbackOptions&) {
  Table table(
      {"TOPIC", "PARTITION", "COMMON-END", "END", "CUT-OFFSETS", "CUT-RECORDS", "SAVED-RECORDS", "SAVED-IN"});
  for (const FailbackCut& cut : cuts) {
    const link::Tail& tail = cut.tail;
    table.add({cut.topic, std::to_string(tail.partition), std::to_string(tail.common),
               std::to_string(tail.end), std::to_string(tail.end - tail.common), std::to_string(tail.records),
               std::to_string(tail.saved_records()), cell_of(cut.saved_topic)});
  }
  print_rows(out, table);
}

void print_rewind(Output& out, const RewoundFlow& rewound, const LinkRewindOptions&) {
  Table table({"FLOW", "REWOUND-TO"});
  table.add({rewound.flow, rewound.place});
  out.print(table);
}

void print_replay(Output& out, const ReplayPlan& plan, const ReplayOptions&) {
  std::vector<std::string> columns{"PARTITION", "START", "END", "OFFSETS"};
  if (!plan.parts.empty() && plan.parts.front().matching) columns.emplace_back("MATCHING");
  Table table(std::move(columns));
  for (const ReplayPart& part : plan.parts) {
    std::vector<std::string> row{std::to_string(part.partition), std::to_string(part.start),
                                 std::to_string(part.end), std::to_string(part.end - part.start)};
    if (part.matching) row.push_back(std::to_string(*part.matching));
    table.add(std::move(row));
  }
  print_rows(out, table);
}

}  // namespace tributary::cli
