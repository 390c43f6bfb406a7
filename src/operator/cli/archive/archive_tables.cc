#include "archive/archive_tables.h"

#include <fmt/format.h>
#include "common/table_cells.h"
#include "tributary/base/time_text.h"

namespace tributary::cli {

void print_archive_status(Output& out, const ArchiveStatus& status, const ArchiveStatusOptions&) {
  Table table({"TOPIC", "PARTITIONS", "LAG", "LAG-BYTES", "LAG-SECONDS", "HOURLY-FILES-UNTIL"});
  for (const ArchiveTopicLag& topic : status.topics) {
    const TimestampMs complete = topic.hourly_complete.value_or(0);
    table.add({topic.topic, std::to_string(topic.partitions),
               topic.unknown == 0 ? std::to_string(topic.lag) : "-", std::to_string(topic.lag_bytes),
               fmt::format("{:.1f}", topic.lag_seconds), complete > 0 ? to_rfc3339(complete) : "-"});
  }
  print_rows(out, table);
}

void print_store_checks(Output& out, const std::vector<StoreCheck>& checks, const ArchiveCheckOptions&) {
  Table table({"BROKER", "STORE", "ABILITY", "STATUS"});
  for (const StoreCheck& check : checks) {
    for (const auto& [ability, fault] : check.abilities)
      table.add({std::to_string(check.broker), check.store, ability, fault.empty() ? "OK" : "FAILED"});
  }
  print_rows(out, table);
}

void print_verified(Output& out, const VerifiedArchive& archive, const ArchiveVerifyOptions&) {
  Table table({"TOPIC", "ID", "OBJECTS", "BYTES", "WAITING", "STATUS"});
  for (const VerifiedTopic& topic : archive.topics) {
    table.add({topic.name, topic.id.to_string(), std::to_string(topic.objects), std::to_string(topic.bytes),
               cell_of(topic.waiting), topic.status});
  }
  print_rows(out, table);
}

void print_archived_names(Output& out, const ArchivedNames& list, const ArchiveListOptions& options) {
  Table table({options.clusters ? "CLUSTER" : "TOPIC"});
  for (const std::string& name : list.names) table.add({name});
  print_rows(out, table);
}

void print_archived_settings(Output& out, const ArchivedSettings& settings, const ArchiveSettingsOptions&) {
  Table table({"TYPE", "DETAILS"});
  for (Json item : settings.items) {
    const std::string type = item.value("type", "");
    item.erase("type");
    table.add({type, json_text(item)});
  }
  print_rows(out, table);
}

void print_restored_topics(Output& out, const std::vector<RestoredTopic>& topics, const RestoreOptions&) {
  std::vector<std::string> columns{"TOPIC", "PARTITIONS", "FROM", "RECORDS-UNTIL", "DELETED", "STATUS"};
  if (!topics.empty() && topics.front().records) columns.emplace_back("RECORDS");
  Table table(std::move(columns));
  for (const RestoredTopic& topic : topics) {
    std::vector<std::string> row{topic.name,
                                 std::to_string(topic.partitions),
                                 fmt::format("{}/{}", topic.cluster, topic.source_topic),
                                 cell_of(topic.records_until),
                                 cell_of(topic.deleted),
                                 topic.status};
    if (topic.records)
      row.push_back(fmt::format("{}{}", topic.records->is_exact ? "" : "<=", topic.records->count));
    table.add(std::move(row));
  }
  print_rows(out, table);
}

void print_restored_offsets(Output& out, const std::vector<RestoredOffset>& offsets,
                            const GroupRestoreOptions&) {
  Table table({"GROUP", "TOPIC", "PARTITION", "OFFSET"});
  for (const auto& [group, partition, offset, error] : offsets) {
    if (error == wire::ErrorCode::kNone)
      table.add({group, partition.first, std::to_string(partition.second), std::to_string(offset)});
  }
  print_rows(out, table);
}

}  // namespace tributary::cli
