#include <fmt/format.h>

#include <algorithm>

#include "tributary/base/time_text.h"
#include "tributary/ops/archive_verbs.h"
#include "tributary/ops/archives.h"

namespace tributary::ops {
namespace {

constexpr std::chrono::seconds kUsualElection{2};

// No broker reports a partition that has no leader, or whose leader has no archive.
std::vector<ArchiveFault> find_unattended(const ArchiveStatus& status,
                                          const std::vector<ChosenTopic>& chosen) {
  std::vector<ArchiveFault> faults;
  for (const ChosenTopic& topic : chosen) {
    const auto told = std::ranges::lower_bound(status.topics, topic.name, {}, &ArchiveTopicLag::topic);
    const int64_t attended = told != status.topics.end() && told->topic == topic.name ? told->partitions : 0;
    if (attended >= topic.partitions) continue;
    faults.push_back(
        {-1, "leader",
         fmt::format("no broker archives {} of the {} partitions of {}: they have no leader, or their "
                     "leaders have other archive settings; see 'tributary topic describe {}'",
                     topic.partitions - attended, topic.partitions, topic.name, topic.name)});
  }
  return faults;
}

}  // namespace

Result<ArchiveStatus> read_whole_status(Session& session) {
  const Deadline end = std::chrono::steady_clock::now() + kUsualElection;
  for (;;) {
    TRIBUTARY_ASSIGN(ArchiveStatus status, read_archive_status(session));
    // This fails if the brokers are of an earlier version, or have no archive, which the status tells.
    const auto chosen = read_chosen_topics(session);
    if (!chosen && chosen.error().code != Errc::kUnsupported) return tl::unexpected<Error>(chosen.error());
    const auto unattended = find_unattended(status, chosen.value_or(std::vector<ChosenTopic>{}));
    if (!unattended.empty() && Cluster::pause(end)) continue;
    status.faults.insert(status.faults.end(), unattended.begin(), unattended.end());
    return status;
  }
}

Status archive_status(Session& session, const ArchiveStatusOptions&) {
  TRIBUTARY_ASSIGN(const ArchiveStatus status, read_whole_status(session));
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
  for (const ArchiveFault& fault : status.faults) {
    session.report.failure(fault.broker < 0 ? "archive" : fmt::format("broker {}", fault.broker),
                           fault.reason);
    faults.push_back({{"broker", fault.broker}, {"reason", fault.reason}, {"kind", fault.kind}});
  }
  session.out.show(table, Json{{"cluster_id", status.cluster_id}, {"topics", topics}, {"faults", faults}});
  if (status.topics.empty() && status.faults.empty())
    session.report.note(
        "no topic is archived; tributary.archive.topics and remote.storage.enable choose them");
  return {};
}

Status archive_check(Session& session, const ArchiveCheckOptions&) {
  TRIBUTARY_ASSIGN(const auto answers, ask_every_archive(session, {{"ask", "check"}}));
  Table table({"BROKER", "STORE", "ABILITY", "STATUS"});
  Json json = Json::array();
  std::map<int32_t, std::string> stores;
  for (const ArchiveAnswer& answer : answers) {
    const std::string broker = fmt::format("broker {}", answer.broker),
                      store = answer.head.value("store", "");
    if (!answer.fault.empty()) session.report.failure(broker, answer.fault);
    stores[answer.broker] = store;
    Json abilities = Json::array();
    for (const Json& row : answer.rows) {
      const std::string ability = row.at(0), fault = row.at(1);
      if (!fault.empty()) session.report.failure(fmt::format("{} cannot {}", broker, ability), fault);
      table.add({std::to_string(answer.broker), store, ability, fault.empty() ? "OK" : "FAILED"});
      abilities.push_back({{"ability", ability}, {"fault", fault.empty() ? Json(nullptr) : Json(fault)}});
    }
    json.push_back({{"broker", answer.broker},
                    {"store", store},
                    {"fault", answer.fault.empty() ? Json(nullptr) : Json(answer.fault)},
                    {"abilities", abilities}});
  }
  session.out.show(table, json);
  if (const std::string fault = compare_stores(stores); !fault.empty())
    session.report.failure("archive", fault);
  return {};
}

}  // namespace tributary::ops
