#include <fmt/format.h>

#include "archive_verbs.h"
#include "archives.h"
#include "tributary/base/time_text.h"

namespace tributary::cli {

Status archive_status(Session& session, const ArchiveStatusOptions&) {
  TRIBUTARY_ASSIGN(const ArchiveStatus status, read_archive_status(session));
  Table table({"TOPIC", "PARTITIONS", "LAG", "LAG-BYTES", "LAG-SECONDS", "HOURLY-FILES-UNTIL"});
  Json topics = Json::array(), faults = Json::array();
  for (const ArchiveTopicLag& topic : status.topics) {
    const bool is_known = topic.unknown == 0;
    const TimestampMs complete = topic.hourly_complete.value_or(0);
    const std::string hourly = complete > 0 ? to_rfc3339(complete) : "";
    table.add({topic.topic, std::to_string(topic.partitions), is_known ? std::to_string(topic.lag) : "-",
               std::to_string(topic.lag_bytes), fmt::format("{:.1f}", topic.lag_seconds),
               hourly.empty() ? "-" : hourly});
    topics.push_back({{"topic", topic.topic},
                      {"partitions", topic.partitions},
                      {"lag", is_known ? Json(topic.lag) : Json(nullptr)},
                      {"lag_bytes", topic.lag_bytes},
                      {"lag_seconds", topic.lag_seconds},
                      {"hourly_files_until", hourly.empty() ? Json(nullptr) : Json(hourly)}});
  }
  for (const auto& [broker, fault] : status.faults) {
    session.out.failure(fmt::format("broker {}", broker), fault);
    faults.push_back({{"broker", broker}, {"reason", fault}});
  }
  session.out.show(table, Json{{"cluster_id", status.cluster_id}, {"topics", topics}, {"faults", faults}});
  return {};
}

Status archive_list(Session& session, const ArchiveListOptions& options) {
  std::string path;
  if (!options.clusters) {
    TRIBUTARY_ASSIGN(const std::string cluster, archiving_cluster(session, options.cluster));
    path = cluster + "/";
  }
  TRIBUTARY_ASSIGN(const Json names, read_archive_contents(session, path));
  Table table({options.clusters ? "CLUSTER" : "TOPIC"});
  for (const Json& name : names) table.add({name.get<std::string>()});
  session.out.show(table, names);
  return {};
}

Status archive_settings(Session& session, const ArchiveSettingsOptions& options) {
  TRIBUTARY_ASSIGN(const std::string cluster, archiving_cluster(session, options.cluster));
  TRIBUTARY_ASSIGN(const Json items, read_archived_settings(session, cluster));
  Table table({"TYPE", "DETAILS"});
  for (Json item : items) {
    const std::string type = item.value("type", "");
    item.erase("type");
    table.add({type, json_text(item)});
  }
  session.out.show(table, items);
  return {};
}

}  // namespace tributary::cli
