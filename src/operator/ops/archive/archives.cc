#include "tributary/ops/archives.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "archive/archived_topics.h"
#include "tributary/base/parse_number.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/links.h"

namespace tributary::ops {
namespace {

int32_t id_of(const ConfigResource& broker) { return parse_number<int32_t>(broker.name).value_or(-1); }

// Returns null if the broker does not know the key.
Result<std::optional<ArchiveAnswer>> read_report(Session& session, const ConfigResource& broker,
                                                 std::string_view key) {
  TRIBUTARY_ASSIGN(const auto lists, describe_configs(session, {broker}, {std::string(key)}));
  if (lists.front().empty()) return std::nullopt;
  reports::Parts parts;
  for (const ConfigEntry& entry : lists.front()) parts.push_back(entry.value.value_or(""));
  const auto told = reports::understood<reports::Fault>(parts.front());
  return ArchiveAnswer{id_of(broker), std::move(parts), told.fault, told.may_pass};
}

tl::unexpected<Error> no_archive() {
  return fail(Errc::kUnsupported,
              "no broker in this cluster supports this request; it requires a current version of Tributary");
}

// A broker that does not answer in time, but tells its status, waits for the store.
Error blame_store(Session& session, const ConfigResource& broker, Error error) {
  if (error.code != Errc::kIo) return error;
  const auto answer = read_report(session, broker, reports::kArchiveStatus);
  if (!answer || !*answer) return error;
  const auto status = reports::understood<reports::ArchiveStatus>((*answer)->parts.front());
  return {Errc::kUnsupported, fmt::format("{} did not respond to broker {} within --timeout{}{}",
                                          status.store.empty() ? "the object store" : status.store,
                                          broker.name, status.fault.empty() ? "" : ": ", status.fault)};
}

Result<std::optional<ArchiveAnswer>> read_answer(Session& session, const ConfigResource& broker,
                                                 const std::string& key) {
  return read_report(session, broker, key).map_error([&](const Error& error) {
    return blame_store(session, broker, error);
  });
}

// A broker tells of a passing fault of the store after some seconds. This asks again until --timeout is near.
Result<std::optional<ArchiveAnswer>> await_answer(Session& session, const ConfigResource& broker,
                                                  const std::string& key) {
  using Steady = std::chrono::steady_clock;
  for (const auto deadline = Steady::now() + session.cluster().options().timeout;;) {
    const auto asked = Steady::now();
    auto answer = read_answer(session, broker, key);
    const bool may_pass = answer && *answer && (*answer)->may_pass;
    if (!may_pass || Steady::now() + (Steady::now() - asked) >= deadline) return answer;
  }
}

void add_lag(const ArchiveTopicLag& one, std::map<std::string, ArchiveTopicLag>& topics) {
  ArchiveTopicLag& topic = topics[one.topic];
  topic.topic = one.topic;
  topic.partitions += one.partitions;
  topic.unknown += one.unknown;
  topic.lag += one.lag;
  topic.lag_bytes += one.lag_bytes;
  topic.lag_seconds = std::max(topic.lag_seconds, one.lag_seconds);
  if (one.hourly_complete)
    topic.hourly_complete = std::min(topic.hourly_complete.value_or(INT64_MAX), *one.hourly_complete);
}

}  // namespace

// Each zone may have an endpoint of its own for the same bucket.
std::string compare_stores(const std::map<int32_t, std::string>& stores) {
  const auto place_of = [](std::string_view store) { return store.substr(0, store.rfind(" at ")); };
  const auto first = std::ranges::find_if(stores, [](const auto& one) { return !one.second.empty(); });
  for (const auto& [broker, store] : stores) {
    if (!store.empty() && place_of(store) != place_of(first->second))
      return fmt::format(
          "broker {} uses {}, but broker {} uses {}, so each has only a part of the archive; give all "
          "brokers the same bucket and prefix",
          first->first, place_of(first->second), broker, place_of(store));
  }
  return {};
}

Result<ArchiveStatus> read_archive_status(Session& session, std::optional<Error>* unreached) {
  TRIBUTARY_ASSIGN(const auto brokers, every_broker(session));
  ArchiveStatus status;
  std::map<std::string, ArchiveTopicLag> topics;
  std::map<int32_t, std::string> stores;
  for (const ConfigResource& broker : brokers) {
    auto report = read_report(session, broker, reports::kArchiveStatus);
    if (!report && goes_on_without_broker(report.error(), unreached)) continue;
    TRIBUTARY_ASSIGN(const auto answer, std::move(report));
    if (!answer) continue;
    TRIBUTARY_ASSIGN(const auto told, answer->as<reports::ArchiveStatus>());
    if (!told.cluster_id.empty()) status.cluster_id = told.cluster_id;
    stores[answer->broker] = told.store;
    status.last_uploads += static_cast<int64_t>(told.last_uploads);
    for (const auto& problem : told.problems)
      status.faults.push_back({answer->broker, problem.kind, problem.reason});
    for (const ArchiveTopicLag& topic : told.topics) add_lag(topic, topics);
  }
  if (stores.empty() && unreached != nullptr && *unreached) return tl::unexpected(**unreached);
  if (stores.empty())
    return fail(Errc::kUnsupported,
                "no broker in this cluster has an archive; the archive requires Tributary brokers");
  if (std::string fault = compare_stores(stores); !fault.empty())
    status.faults.push_back({-1, "stores", std::move(fault)});
  for (auto& [name, topic] : topics) status.topics.push_back(std::move(topic));
  return status;
}

Error ArchiveAnswer::malformed(const Error& cause) const {
  return {Errc::kCorruption, fmt::format("broker {} returned a malformed report: {}", broker, cause.message)};
}

Result<std::vector<ArchiveAnswer>> ask_every_archive(Session& session, const std::string& key) {
  TRIBUTARY_ASSIGN(const auto brokers, every_broker(session));
  std::vector<ArchiveAnswer> answers;
  for (const ConfigResource& broker : brokers) {
    auto answer = read_answer(session, broker, key);
    if (!answer) answers.push_back({id_of(broker), {}, answer.error().message});
    if (answer && *answer) answers.push_back(std::move(**answer));
  }
  if (answers.empty()) return no_archive();
  return answers;
}

Result<ArchiveAnswer> ask_first_archive(Session& session, const std::string& key) {
  TRIBUTARY_ASSIGN(const auto brokers, every_broker(session));
  for (const ConfigResource& broker : brokers) {
    TRIBUTARY_ASSIGN(auto answer, await_answer(session, broker, key));
    if (!answer) continue;
    if (answer->fault.empty()) return std::move(*answer);
    return fail(Errc::kUnsupported, fmt::format("{} (as broker {} reports)", answer->fault, answer->broker));
  }
  return no_archive();
}

Result<archive::Listing> list_archive(Session& session, const archive::ListRequest& request) {
  TRIBUTARY_ASSIGN(auto page, ask_archive(session, reports::kListObjects, {request.prefix, request.after}));
  archive::Listing listing{{}, {}, page.next};
  for (auto& [key, size] : page.items) listing.objects.push_back({std::move(key), size});
  return listing;
}

Result<archive::RecordedEnds> read_recorded_ends(Session& session, const std::string& cluster) {
  TRIBUTARY_ASSIGN(const auto told, ask_archive(session, reports::kRecordedEnds, {cluster}));
  archive::RecordedEnds ends;
  for (const reports::RecordedEnd& one : told.items)
    ends[{one.topic_id, one.partition}] = {.end = {one.offset, LeaderEpoch{one.epoch}},
                                           .has_start_mark = one.has_start_mark};
  return ends;
}

Result<std::vector<ChosenTopic>> read_chosen_topics(Session& session) {
  TRIBUTARY_ASSIGN(auto chosen, ask_archive(session, reports::kChosenTopics));
  std::ranges::sort(chosen.items, {}, &ChosenTopic::name);
  return std::move(chosen.items);
}

Result<std::string> archiving_cluster(Session& session, const std::string& named) {
  if (!named.empty()) return check_archiving_cluster(session, named).map([&] { return named; });
  return read_archive_status(session).map([](const ArchiveStatus& status) { return status.cluster_id; });
}

Result<Json> read_archived_settings(Session& session, const std::string& cluster) {
  const std::string path = fmt::format("{}/{}", cluster, reports::kArchivedSettings);
  TRIBUTARY_ASSIGN(const auto texts, read_archive_contents<reports::RawJson>(session, path));
  Json items = read_json<Json>(reports::to_text(texts));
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

}  // namespace tributary::ops
