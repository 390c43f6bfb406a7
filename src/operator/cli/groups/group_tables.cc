#include "groups/group_tables.h"

#include "common/table_cells.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tributary/base/text.h"

namespace tributary::cli {
namespace {

constexpr int32_t kEpochOfStoppedStaticMember = -2;

std::string lag_cell(const std::optional<int64_t>& lag) { return lag ? std::to_string(*lag) : "unknown"; }

void print_group_summary(Output& out, const DescribedGroup& d) {
  std::vector<std::pair<std::string, std::string>> lines{
      {"GROUP", d.group.name},
      {"COORDINATOR", std::to_string(d.group.coordinator)},
      {"STATE", d.group.state},
      {"TYPE", d.group.type},
      {"ASSIGNOR", d.group.assignor.empty() ? "-" : d.group.assignor},
      {"MEMBERS", std::to_string(d.group.members.size())},
      {"TOTAL-LAG", lag_cell(d.total.lag)}};
  if (d.total.deleted_unread > 0) lines.emplace_back("DELETED-UNREAD", lag_cell(d.total.deleted_unread));
  if (d.total.lag > 0 || d.reason.kind == LagReason::Kind::kDeadLettersBlocked)
    lines.emplace_back("REASON", d.reason.text);
  out.print(to_lines(lines));
}

void print_group_members(Output& out, const DescribedGroup& d) {
  Table table({"MEMBER-ID", "INSTANCE-ID", "CLIENT-ID", "HOST", "ASSIGNMENT"});
  for (const GroupMember& member : d.group.members) {
    std::string assignment;
    for (const TopicPartitions& topic : member.assignment) {
      assignment +=
          fmt::format("{}{}:{}", assignment.empty() ? "" : " ", topic.topic, join(topic.partitions, ","));
    }
    if (!member.active_tasks.empty())
      assignment += fmt::format(" (tasks {})", fmt::join(member.active_tasks, ","));
    if (!member.standby_tasks.empty())
      assignment += fmt::format(" (standby {})", fmt::join(member.standby_tasks, ","));
    if (member.epoch == kEpochOfStoppedStaticMember)
      assignment += " (stopped; kept until its session times out)";
    table.add({member.id, member.instance_id.value_or("-"), member.client_id, member.host,
               assignment.empty() ? "-" : assignment});
  }
  out.print(table);
}

// Several members share a partition.
void print_start_offsets(Output& out, const DescribedGroup& d) {
  std::map<PartitionId, size_t> members;
  for (const GroupMember& member : d.group.members) {
    for (const TopicPartitions& topic : member.assignment)
      for (const int32_t partition : topic.partitions) ++members[{topic.topic, partition}];
  }
  Table table({"TOPIC", "PARTITION", "START-OFFSET", "END-OFFSET", "LAG", "MEMBERS"});
  for (const GroupPartition& row : d.partitions) {
    table.add({row.id.first, std::to_string(row.id.second), cell_of(row.committed), cell_of(row.end),
               lag_cell(row.lag), std::to_string(members[row.id])});
  }
  print_rows(out, table);
}

void print_group_offsets(Output& out, const DescribedGroup& d) {
  if (offset_kind_of(d.group.type) == OffsetKind::kShareStart) return print_start_offsets(out, d);
  Table table(
      {"TOPIC", "PARTITION", "CURRENT-OFFSET", "END-OFFSET", "LAG", "MEMBER-ID", "CLIENT-ID", "HOST"});
  const GroupMember nobody{};
  for (const GroupPartition& row : d.partitions) {
    const GroupMember& member = row.member ? d.group.members[*row.member] : nobody;
    table.add({row.id.first, std::to_string(row.id.second), cell_of(row.committed), cell_of(row.end),
               lag_cell(row.lag), member.id, member.client_id, member.host});
  }
  print_rows(out, table);
}

}  // namespace

void print_group_list(Output& out, const std::vector<ListedGroup>& groups, const GroupListOptions& options) {
  std::vector<std::string> columns{"COORDINATOR", "GROUP", "STATE", "TYPE", "PROTOCOL"};
  if (options.lag) columns.insert(columns.end(), {"LAG", "DELETED-UNREAD", "REASON"});
  Table table(std::move(columns));
  for (const ListedGroup& group : groups) {
    std::vector<std::string> row{std::to_string(group.broker), group.name, cell_of(group.state),
                                 cell_of(group.type), cell_of(group.protocol_type)};
    if (group.total)
      row.insert(row.end(),
                 {lag_cell(group.total->lag), lag_cell(group.total->deleted_unread), group.reason->text});
    table.add(std::move(row));
  }
  print_rows(out, table);
}

void print_described_groups(Output& out, const std::vector<DescribedGroup>& groups,
                            const GroupDescribeOptions& options) {
  const bool chosen = options.summary || options.members || options.offsets;
  for (const DescribedGroup& group : groups) {
    if (&group != &groups.front()) out.print("\n");
    if (!chosen || options.summary) print_group_summary(out, group);
    if (options.members) print_group_members(out, group);
    if (!chosen && !group.partitions.empty()) out.print("\n");
    if (!chosen || options.offsets) print_group_offsets(out, group);
  }
}

void print_deleted_groups(Output& out, const std::vector<DeletedGroup>& groups,
                          const GroupDeleteOptions& options) {
  Table table({"GROUP", "STATUS"});
  for (const DeletedGroup& group : groups) {
    if (group.error == wire::ErrorCode::kNone) table.add({group.name, options.dry_run ? "VALID" : "OK"});
  }
  print_rows(out, table);
}

void print_deleted_offsets(Output& out, const std::vector<DeletedOffset>& offsets,
                           const GroupOffsetDeleteOptions& options) {
  Table table({"TOPIC", "PARTITION", "STATUS"});
  for (const auto& [id, error] : offsets) {
    if (error == wire::ErrorCode::kNone)
      table.add({id.first, std::to_string(id.second), options.dry_run ? "VALID" : "OK"});
  }
  print_rows(out, table);
}

void print_moved_offsets(Output& out, const std::vector<MovedOffset>& moves, const GroupSeekOptions&) {
  Table table({"TOPIC", "PARTITION", "PRIOR-OFFSET", "NEW-OFFSET"});
  for (const auto& [id, prior, next, error] : moves) {
    if (error == wire::ErrorCode::kNone)
      table.add({id.first, std::to_string(id.second), cell_of(prior), std::to_string(next)});
  }
  print_rows(out, table);
}

}  // namespace tributary::cli
