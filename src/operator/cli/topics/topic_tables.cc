#include "topics/topic_tables.h"

#include "common/table_cells.h"

#include <fmt/format.h>

#include "topics/config_tables.h"
#include "tributary/base/text.h"
#include "tributary/config/units.h"

namespace tributary::cli {
namespace {

std::string dash_if_negative(int64_t number) { return number < 0 ? "-" : std::to_string(number); }

void print_topic_summary(Output& out, const DescribedTopic& topic) {
  out.section("SUMMARY");
  std::vector<std::pair<std::string, std::string>> facts = {{"NAME", topic.name}};
  if (!topic.id.is_zero()) facts.emplace_back("TOPIC-ID", topic.id.to_string());
  if (topic.internal) facts.emplace_back("INTERNAL", "true");
  facts.emplace_back("PARTITIONS", std::to_string(topic.partitions.size()));
  facts.emplace_back(
      "REPLICAS",
      std::to_string(topic.partitions.empty() ? 0 : topic.partitions.front().info.replicas.size()));
  out.print(to_lines(facts));
}

void print_topic_configs(Output& out, const ConfigEntries& configs) {
  out.section("CONFIGS");
  Table table({"KEY", "VALUE", "SOURCE"});
  for (const ConfigEntry& entry : configs)
    table.add({entry.name, shown_value(entry), std::string(source_name(entry.source))});
  out.print(table);
}

void print_topic_partitions(Output& out, const std::vector<DescribedPartition>& partitions) {
  out.section("PARTITIONS");
  const auto list = [](const std::vector<int32_t>& brokers) {
    return fmt::format("[{}]", join(brokers, " "));
  };
  Table table({"PARTITION", "LEADER", "EPOCH", "REPLICAS", "ISR", "OFFLINE", "START-OFFSET", "END-OFFSET"});
  for (const auto& [info, start, end, error] : partitions) {
    table.add({std::to_string(info.index), dash_if_negative(info.leader), dash_if_negative(info.epoch),
               list(info.replicas), list(info.isr), list(info.offline), dash_if_negative(start),
               dash_if_negative(end)});
  }
  out.print(table);
}

void print_topic_outcomes(Output& out, const std::vector<TopicOutcome>& outcomes, bool dry_run) {
  Table table({"TOPIC", "STATUS"});
  for (const TopicOutcome& outcome : outcomes) {
    if (outcome.error == wire::ErrorCode::kNone) table.add({outcome.name, dry_run ? "VALID" : "OK"});
  }
  print_rows(out, table);
}

}  // namespace

void print_created_topics(Output& out, const std::vector<CreatedTopic>& topics,
                          const TopicCreateOptions& options) {
  Table table({"TOPIC", "STATUS"});
  for (const CreatedTopic& topic : topics) {
    if (topic.error == wire::ErrorCode::kNone) table.add({topic.name, options.dry_run ? "VALID" : "OK"});
    if (topic.error == wire::ErrorCode::kTopicAlreadyExists && options.if_not_exists)
      table.add({topic.name, "EXISTS"});
  }
  print_rows(out, table);
}

void print_topic_list(Output& out, const std::vector<ListedTopic>& topics, const TopicListOptions&) {
  const bool has_sizes =
      std::ranges::any_of(topics, [](const ListedTopic& topic) { return topic.size_bytes.has_value(); });
  std::vector<std::string> columns{"NAME", "PARTITIONS", "REPLICAS"};
  if (has_sizes) columns.emplace_back("SIZE");
  Table table(std::move(columns));
  for (const ListedTopic& topic : topics) {
    std::vector<std::string> row{topic.name, std::to_string(topic.partitions),
                                 std::to_string(topic.replicas)};
    if (has_sizes)
      row.push_back(topic.size_bytes ? config::with_unit(*topic.size_bytes, config::Unit::kBytes) : "-");
    table.add(std::move(row));
  }
  print_rows(out, table);
}

void print_topic_clients(Output& out, const TopicClients& clients, const TopicClientsOptions&) {
  out.section("GROUPS");
  Table groups({"GROUP", "STATE", "LAG", "REASON"});
  for (const TopicConsumer& one : clients.groups)
    groups.add({one.group.name, cell_of(one.group.state), cell_of(one.lag), one.group.reason->text});
  out.print(groups);
  out.section("PRODUCERS");
  Table producers({"CLIENT-ID", "USER", "HOST", "RECORDS/S", "BYTES/S", "IDLE-SECONDS"});
  for (const TopicProducer& one : clients.producers)
    producers.add({cell_of(one.client_id), one.principal, one.host, fmt::format("{:.1f}", one.records_in),
                   fmt::format("{:.0f}", one.bytes_in), std::to_string(one.idle_ms / 1000)});
  out.print(producers);
  if (clients.metrics.empty()) return;
  out.section("METRICS");
  Table metrics({"CLIENT-ID", "INSTANCE", "NAME", "LABELS", "VALUE"});
  for (const reports::ClientMetric& one : clients.metrics)
    metrics.add({cell_of(one.client_id), one.instance.to_string(), one.name, cell_of(one.labels),
                 fmt::format("{:.10g}", one.value)});
  out.print(metrics);
}

void print_described_topics(Output& out, const std::vector<DescribedTopic>& topics,
                            const TopicDescribeOptions& options) {
  const bool all = !options.summary && !options.configs && !options.partitions;
  for (const DescribedTopic& topic : topics) {
    if (all || options.summary) print_topic_summary(out, topic);
    if (all || options.configs) print_topic_configs(out, topic.configs);
    if (all || options.partitions) print_topic_partitions(out, topic.partitions);
  }
}

void print_deleted_topics(Output& out, const std::vector<TopicOutcome>& outcomes,
                          const TopicDeleteOptions& options) {
  print_topic_outcomes(out, outcomes, options.dry_run);
}

void print_altered_topics(Output& out, const std::vector<ConfigOutcome>& outcomes,
                          const TopicAlterOptions& options) {
  print_config_outcomes(out, outcomes, options.dry_run);
}

void print_grown_topics(Output& out, const std::vector<TopicOutcome>& outcomes,
                        const TopicAddPartitionsOptions& options) {
  print_topic_outcomes(out, outcomes, options.dry_run);
}

void print_trimmed_partitions(Output& out, const std::vector<TrimmedPartition>& partitions,
                              const TopicTrimOptions&) {
  Table table({"TOPIC", "PARTITION", "NEW-START-OFFSET"});
  for (const auto& [id, start, error, deleted_offsets] : partitions) {
    if (error == wire::ErrorCode::kNone)
      table.add({id.first, std::to_string(id.second), std::to_string(start)});
  }
  print_rows(out, table);
}

}  // namespace tributary::cli
