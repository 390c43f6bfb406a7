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

constexpr std::string_view kArchiveStatus = "tributary.archive.status";
constexpr std::string_view kArchiveContents = "tributary.archive.contents/";
constexpr std::string_view kArchiveQuestion = "tributary.archive.ask/";

// A long report has several parts. A broker that does not know the key has none.
Result<std::vector<Json>> read_report(Session& session, const ConfigResource& broker,
                                      const std::string& key) {
  TRIBUTARY_ASSIGN(const auto lists, describe_configs(session, {broker}, {key}));
  std::vector<Json> parts;
  for (const ConfigEntry& entry : lists.front()) {
    auto part = parse_object(entry.value.value_or(""));
    if (!part)
      return fail(Errc::kCorruption, fmt::format("broker {} returned a malformed report: {}", broker.name,
                                                 part.error().message));
    parts.push_back(std::move(*part));
  }
  return parts;
}

int32_t id_of(const ConfigResource& broker) { return parse_number<int32_t>(broker.name).value_or(-1); }

tl::unexpected<Error> no_archive() {
  return fail(Errc::kUnsupported,
              "no broker of this cluster knows this request; it needs a current Tributary");
}

// A broker that does not answer in time, but tells its status, waits for the store.
Error blame_store(Session& session, const ConfigResource& broker, Error error) {
  if (error.code != Errc::kIo) return error;
  const auto status = read_report(session, broker, std::string(kArchiveStatus));
  if (!status || status->empty()) return error;
  const std::string fault = status->front().value("fault", "");
  return {Errc::kUnsupported, fmt::format("{} has not answered broker {} within --timeout{}{}",
                                          status->front().value("store", "the store"), broker.name,
                                          fault.empty() ? "" : ": ", fault)};
}

Result<std::optional<ArchiveAnswer>> read_answer(Session& session, const ConfigResource& broker,
                                                 const std::string& key) {
  auto parts = read_report(session, broker, key);
  if (!parts) return tl::unexpected<Error>(blame_store(session, broker, parts.error()));
  if (parts->empty()) return std::nullopt;
  ArchiveAnswer answer{id_of(broker), parts->front().value("fault", ""), parts->front(), Json::array()};
  for (const Json& part : *parts) {
    const Json rows = part.value("items", Json::array());
    answer.rows.insert(answer.rows.end(), rows.begin(), rows.end());
  }
  return answer;
}

// A broker tells of a passing fault of the store after some seconds. This asks again until --timeout is near.
Result<std::optional<ArchiveAnswer>> await_answer(Session& session, const ConfigResource& broker,
                                                  const std::string& key) {
  using Steady = std::chrono::steady_clock;
  for (const auto deadline = Steady::now() + session.cluster().options().timeout;;) {
    const auto asked = Steady::now();
    auto answer = read_answer(session, broker, key);
    const bool may_pass = answer && *answer && (*answer)->head.value("may_pass", false);
    if (!may_pass || Steady::now() + (Steady::now() - asked) >= deadline) return answer;
  }
}

Result<ArchiveAnswer> read_first_answer(Session& session, const std::string& key) {
  TRIBUTARY_ASSIGN(const auto brokers, every_broker(session));
  for (const ConfigResource& broker : brokers) {
    TRIBUTARY_ASSIGN(auto answer, await_answer(session, broker, key));
    if (!answer) continue;
    if (answer->fault.empty()) return std::move(*answer);
    return fail(Errc::kUnsupported, fmt::format("{} (as broker {} reports)", answer->fault, answer->broker));
  }
  return no_archive();
}

void add_faults(int32_t broker, const std::vector<Json>& parts, std::vector<ArchiveFault>& faults) {
  const size_t before = faults.size();
  for (const Json& part : parts) {
    for (const Json& problem : part.value("problems", Json::array()))
      faults.push_back({broker, problem.value("kind", ""), problem.value("reason", "")});
  }
  const std::string fault = parts.front().value("fault", "");
  if (faults.size() == before && !fault.empty()) faults.push_back({broker, "", fault});
}

void add_lags(const Json& part, std::map<std::string, ArchiveTopicLag>& topics) {
  for (const Json& one : part.value("topics", Json::array())) {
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
  bool is_known = false;
  std::map<int32_t, std::string> stores;
  for (const ConfigResource& broker : brokers) {
    auto report = read_report(session, broker, std::string(kArchiveStatus));
    if (!report && goes_on_without_broker(report.error(), unreached)) continue;
    TRIBUTARY_ASSIGN(const auto parts, std::move(report));
    if (parts.empty()) continue;
    is_known = true;
    status.cluster_id = parts.front().value("cluster_id", status.cluster_id);
    stores[id_of(broker)] = parts.front().value("store", "");
    status.last_uploads += parts.front().value("last_uploads", int64_t{0});
    add_faults(id_of(broker), parts, status.faults);
    for (const Json& part : parts) add_lags(part, topics);
  }
  if (!is_known && unreached != nullptr && *unreached) return tl::unexpected(**unreached);
  if (!is_known)
    return fail(Errc::kUnsupported, "no broker of this cluster has an archive; it needs Tributary");
  if (std::string fault = compare_stores(stores); !fault.empty())
    status.faults.push_back({-1, "stores", std::move(fault)});
  for (auto& [name, topic] : topics) status.topics.push_back(std::move(topic));
  return status;
}

Result<std::vector<ArchiveAnswer>> ask_every_archive(Session& session, const Json& question) {
  TRIBUTARY_ASSIGN(const auto brokers, every_broker(session));
  std::vector<ArchiveAnswer> answers;
  for (const ConfigResource& broker : brokers) {
    auto answer = read_answer(session, broker, std::string(kArchiveQuestion) + json_text(question));
    if (!answer) answers.push_back({id_of(broker), answer.error().message});
    if (answer && *answer) answers.push_back(std::move(**answer));
  }
  if (answers.empty()) return no_archive();
  return answers;
}

Result<ArchiveAnswer> ask_archive(Session& session, const Json& question) {
  return read_first_answer(session, std::string(kArchiveQuestion) + json_text(question));
}

Result<std::vector<ChosenTopic>> read_chosen_topics(Session& session) {
  TRIBUTARY_ASSIGN(const ArchiveAnswer answer, ask_archive(session, {{"ask", "chosen"}}));
  std::vector<ChosenTopic> topics;
  for (const Json& row : answer.rows) topics.push_back({row.at(0), row.at(1), row.at(2)});
  std::ranges::sort(topics, {}, &ChosenTopic::name);
  return topics;
}

Result<std::string> archiving_cluster(Session& session, const std::string& named) {
  if (!named.empty()) return check_archiving_cluster(session, named).map([&] { return named; });
  return read_archive_status(session).map([](const ArchiveStatus& status) { return status.cluster_id; });
}

Result<Json> read_archive_contents(Session& session, const std::string& path) {
  TRIBUTARY_ASSIGN(ArchiveAnswer answer, read_first_answer(session, std::string(kArchiveContents) + path));
  return std::move(answer.rows);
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

}  // namespace tributary::ops
