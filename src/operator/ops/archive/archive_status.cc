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
                     "leaders have different archive settings; see 'tributary topic describe {}'",
                     topic.partitions - attended, topic.partitions, topic.name, topic.name)});
  }
  return faults;
}

Json fault_json(const std::string& fault) { return fault.empty() ? Json(nullptr) : Json(fault); }

Json lag_json(const ArchiveTopicLag& topic) {
  const TimestampMs complete = topic.hourly_complete.value_or(0);
  return {{"topic", topic.topic},
          {"partitions", topic.partitions},
          {"lag", topic.unknown == 0 ? Json(topic.lag) : Json(nullptr)},
          {"lag_bytes", topic.lag_bytes},
          {"lag_seconds", topic.lag_seconds},
          {"hourly_files_until", complete > 0 ? Json(to_rfc3339(complete)) : Json(nullptr)}};
}

// With the default interval, the files of an hour are complete 70 minutes after it has begun.
void note_late_hourly_files(Session& session, const ArchiveStatus& status) {
  constexpr TimestampMs kLateAfterMs = 80 * 60'000;
  for (const ArchiveTopicLag& topic : status.topics) {
    const TimestampMs complete = topic.hourly_complete.value_or(0);
    if (complete == 0 || session.now() - complete < kLateAfterMs) continue;
    session.report.warn_last(
        fmt::format("the hourly files of {} are known to be complete only until {}. Later records, and the "
                    "_SUCCESS markers of their hours, may wait until the current hour has ended",
                    topic.topic, to_rfc3339(complete)));
  }
}

}  // namespace

Json to_json(const ArchiveFault& fault) {
  return {{"broker", fault.broker}, {"reason", fault.reason}, {"kind", fault.kind}};
}

Json to_json(const ArchiveStatus& status) {
  Json topics = Json::array();
  for (const ArchiveTopicLag& topic : status.topics) topics.push_back(lag_json(topic));
  return {{"cluster_id", status.cluster_id}, {"topics", topics}, {"faults", to_json(status.faults)}};
}

Json to_json(const StoreCheck& check) {
  Json abilities = Json::array();
  for (const auto& [ability, fault] : check.abilities)
    abilities.push_back({{"ability", ability}, {"fault", fault_json(fault)}});
  return {{"broker", check.broker},
          {"store", check.store},
          {"fault", fault_json(check.fault)},
          {"abilities", abilities}};
}

Result<ArchiveStatus> read_whole_status(Session& session, std::optional<Error>* unreached) {
  const Deadline end = std::chrono::steady_clock::now() + kUsualElection;
  for (;;) {
    TRIBUTARY_ASSIGN(ArchiveStatus status, read_archive_status(session, unreached));
    if (unreached != nullptr && *unreached)
      return status;  // the partitions of that broker would look unattended
    // This fails if the brokers have no archive, which the status tells.
    const auto chosen = read_chosen_topics(session);
    if (!chosen && chosen.error().code != Errc::kUnsupported) return tl::unexpected<Error>(chosen.error());
    const auto unattended = find_unattended(status, chosen.value_or(std::vector<ChosenTopic>{}));
    if (!unattended.empty() && Cluster::pause(end)) continue;
    status.faults.insert(status.faults.end(), unattended.begin(), unattended.end());
    return status;
  }
}

Result<ArchiveStatus> archive_status(Session& session, const ArchiveStatusOptions&) {
  std::optional<Error> unreached;
  TRIBUTARY_ASSIGN(ArchiveStatus status, read_whole_status(session, &unreached));
  for (const ArchiveFault& fault : status.faults)
    session.report.failure(fault.broker < 0 ? "archive" : fmt::format("broker {}", fault.broker),
                           fault.reason);
  if (status.faults.empty()) note_late_hourly_files(session, status);
  if (unreached) {
    session.report.end_early(*unreached);
  } else if (status.topics.empty() && status.faults.empty()) {
    session.report.footnote(
        "no topic is archived; select topics with tributary.archive.topics or remote.storage.enable");
  }
  return status;
}

Result<std::vector<StoreCheck>> archive_check(Session& session, const ArchiveCheckOptions&) {
  TRIBUTARY_ASSIGN(const auto answers, ask_every_archive(session, reports::kCheckStore.key()));
  std::vector<StoreCheck> checks;
  std::map<int32_t, std::string> stores;
  for (const ArchiveAnswer& answer : answers) {
    TRIBUTARY_ASSIGN(const auto told, answer.as<reports::StoreCheck>());
    StoreCheck check{answer.broker, told.store, answer.fault, told.items};
    const std::string broker = fmt::format("broker {}", check.broker);
    if (!check.fault.empty()) session.report.failure(broker, check.fault);
    for (const auto& [ability, fault] : check.abilities) {
      if (!fault.empty()) session.report.failure(fmt::format("{} cannot {}", broker, ability), fault);
    }
    stores[check.broker] = check.store;
    checks.push_back(std::move(check));
  }
  session.report.begin_footnotes();
  if (const std::string fault = compare_stores(stores); !fault.empty())
    session.report.failure("archive", fault);
  return checks;
}

}  // namespace tributary::ops
