#include "archives.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "archived_topics.h"
#include "configs.h"
#include "links.h"
#include "tributary/base/parse_number.h"

namespace tributary::cli {
namespace {

constexpr std::string_view kArchiveStatus = "tributary.archive.status";
constexpr std::string_view kArchiveContents = "tributary.archive.contents/";

// What brokers say there, as JSON, with the id of each. A long report takes several entries.
Result<std::vector<std::pair<int32_t, Json>>> ask_brokers(Session& session,
                                                          const std::vector<ConfigResource>& brokers,
                                                          const std::string& key) {
  TRIBUTARY_ASSIGN(const auto lists, describe_configs(session, brokers, {key}));
  std::vector<std::pair<int32_t, Json>> reports;
  for (size_t i = 0; i < lists.size(); ++i) {
    for (const ConfigEntry& entry : lists[i]) {
      auto report = parse_object(entry.value.value_or(""));
      if (!report)
        return fail(Errc::kCorruption, fmt::format("broker {} returned a malformed report: {}",
                                                   brokers[i].name, report.error().message));
      reports.emplace_back(parse_number<int32_t>(brokers[i].name).value_or(-1), std::move(*report));
    }
  }
  if (reports.empty())
    return fail(Errc::kUnsupported, "no broker of this cluster has an archive; it needs Tributary");
  return reports;
}

}  // namespace

Result<ArchiveStatus> read_archive_status(Session& session) {
  TRIBUTARY_ASSIGN(const auto brokers, every_broker(session));
  TRIBUTARY_ASSIGN(const auto reports, ask_brokers(session, brokers, std::string(kArchiveStatus)));
  ArchiveStatus status;
  std::map<std::string, ArchiveTopicLag> topics;
  for (const auto& [broker, report] : reports) {
    status.cluster_id = report.value("cluster_id", status.cluster_id);
    const std::string fault = report.value("fault", "");
    const std::pair<int32_t, std::string> said{broker, fault};
    if (!fault.empty() && std::ranges::find(status.faults, said) == status.faults.end())
      status.faults.push_back(said);
    const Json part = report.value("topics", Json::array());
    for (const Json& one : part) {
      ArchiveTopicLag& topic = topics[one.value("topic", "")];
      topic.topic = one.value("topic", "");
      topic.partitions += one.value("partitions", 0);
      topic.unknown += one.value("unknown", 0);
      topic.lag += one.value("lag", int64_t{0});
      topic.lag_bytes += one.value("lag_bytes", int64_t{0});
      topic.lag_seconds = std::max(topic.lag_seconds, one.value("lag_seconds", 0.0));
      if (const auto complete = one.find("hourly_complete_ms"); complete != one.end())
        topic.hourly_complete =
            std::min(topic.hourly_complete.value_or(INT64_MAX), complete->get<TimestampMs>());
    }
  }
  for (auto& [name, topic] : topics) status.topics.push_back(std::move(topic));
  return status;
}

Result<std::string> archiving_cluster(Session& session, const std::string& named) {
  if (!named.empty()) return check_archiving_cluster(session, named).map([&] { return named; });
  return read_archive_status(session).map([](const ArchiveStatus& status) { return status.cluster_id; });
}

Result<Json> read_archive_contents(Session& session, const std::string& path) {
  TRIBUTARY_ASSIGN(auto brokers, every_broker(session));
  brokers.resize(std::min<size_t>(brokers.size(), 1));
  TRIBUTARY_ASSIGN(const auto reports, ask_brokers(session, brokers, std::string(kArchiveContents) + path));
  Json items = Json::array();
  for (const auto& [broker, report] : reports) {
    if (const std::string fault = report.value("fault", ""); !fault.empty())
      return fail(Errc::kUnsupported, fmt::format("broker {}: {}", broker, fault));
    const Json part = report.value("items", Json::array());
    items.insert(items.end(), part.begin(), part.end());
  }
  return items;
}

Result<Json> read_archived_settings(Session& session, const std::string& cluster) {
  TRIBUTARY_ASSIGN(Json items, read_archive_contents(session, cluster + "/@settings"));
  const auto is_item = [](const Json& item) {
    return item.is_object() && item.value("type", Json()).is_string();
  };
  if (std::ranges::all_of(items, is_item)) return items;
  return fail(Errc::kCorruption, fmt::format("the archived settings of cluster {} are malformed", cluster));
}

std::string_view text_in(const Json& item, const char* field) {
  const auto value = item.find(field);
  if (value == item.end() || !value->is_string()) return {};
  return value->get_ref<const std::string&>();
}

}  // namespace tributary::cli
