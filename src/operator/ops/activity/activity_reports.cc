#include "activity/activity_reports.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>

#include "tributary/client/kafka_error.h"
#include "tributary/ops/configs.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::ops {
namespace {

constexpr std::string_view kActivityReport = "tributary.activity/";
constexpr std::chrono::seconds kActivityPatience{3};
constexpr size_t kBrokersAtOnce = 32;

std::optional<int64_t> activity_number(const nlohmann::json& cell) {
  if (!cell.is_number_integer() || (cell.is_number_unsigned() && cell.get<uint64_t>() > INT64_MAX))
    return std::nullopt;
  const auto number = cell.get<int64_t>();
  return number < -1 ? std::nullopt : std::optional(number);
}

std::optional<ActivityRow> to_activity_row(const nlohmann::json& cells, size_t least_cells) {
  if (!cells.is_array()) return std::nullopt;
  ActivityRow row;
  row.cells.reserve(cells.size());
  for (size_t i = 0; i < cells.size(); ++i) {
    if (const auto number = activity_number(cells[i])) {
      row.cells.push_back(*number);
    } else if (i == 0 && cells[i].is_string()) {
      row.name = cells[i].get<std::string>();
    } else {
      return std::nullopt;
    }
  }
  return row.cells.size() < least_cells ? std::nullopt : std::optional(std::move(row));
}

void read_activity_head(const nlohmann::json& part, ActivityReport& report) {
  const auto number = [&](const char* name) {
    const auto found = part.find(name);
    return found == part.end() ? -1 : activity_number(*found).value_or(-1);
  };
  report.connections = std::max<int64_t>(number("connections"), 0);
  report.size_bytes = number("size_bytes");
  report.is_off = part.contains("is_off");
  report.has_archive = part.contains("has_archive");
}

// Returns null if the broker does not know the question.
Result<std::optional<ActivityReport>> ask_activity_of(Cluster& cluster, int32_t broker, const Json& question,
                                                      size_t least_cells) {
  const std::string name = std::to_string(broker), key = std::string(kActivityReport) + json_text(question);
  wire::DescribeConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<int8_t>(ConfigResource::Type::kBroker);
  resource.resource_name = name;
  resource.configuration_keys = std::vector<std::string_view>{key};
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::DescribeConfigsResponse>(broker, request));
  std::vector<std::string_view> parts;
  for (const auto& result : answer->results) {
    if (result.error_code != wire::ErrorCode::kNone)
      return fail(Errc::kUnsupported, describe(result.error_code, result.error_message.value_or("")));
    for (const auto& entry : result.configs) {
      if (entry.name == kActivityReport) parts.push_back(entry.value.value_or(""));
    }
  }
  if (parts.empty()) return std::nullopt;
  TRIBUTARY_ASSIGN(ActivityReport report, parse_activity_report(parts, least_cells));
  return report;
}

// Returns none if the broker does not know the questions.
Result<std::vector<ActivityReport>> ask_in_turn(Cluster cluster, int32_t broker,
                                                const std::vector<Json>& questions, size_t least_cells) {
  std::vector<ActivityReport> reports;
  for (const Json& question : questions) {
    TRIBUTARY_ASSIGN(auto report, ask_activity_of(cluster, broker, question, least_cells));
    if (!report) return std::vector<ActivityReport>{};
    reports.push_back(std::move(*report));
  }
  return reports;
}

constexpr size_t kCellsOfLeader = 10;

LeaderFacts to_leader_facts(const std::vector<int64_t>& cells) {
  const Offset start = std::max<Offset>(cells[2], 0);
  LeaderFacts facts{std::max<int64_t>(cells[1], 0),
                    start,
                    std::max(cells[3], start),
                    cells[4],
                    cells[5] == 1,
                    cells[6],
                    cells[7],
                    cells[8],
                    cells[9]};
  for (size_t i = kCellsOfLeader; i + 1 < cells.size(); i += 2)
    facts.found.push_back({cells[i], cells[i + 1]});
  return facts;
}

}  // namespace

Result<ActivityReport> parse_activity_report(const std::vector<std::string_view>& parts, size_t least_cells) {
  const auto malformed = [] { return fail(Errc::kCorruption, "its report is malformed; check its version"); };
  ActivityReport report;
  for (const std::string_view text : parts) {
    const nlohmann::json part = read_json(text);
    if (!part.is_object()) return malformed();
    if (const auto fault = part.find("fault"); fault != part.end() && fault->is_string())
      return fail(Errc::kUnsupported, fault->get<std::string>());
    const auto items = part.find("items");
    if (items == part.end() || !items->is_array()) return malformed();
    read_activity_head(part, report);
    for (const nlohmann::json& cells : *items) {
      auto row = to_activity_row(cells, least_cells);
      if (!row) return malformed();
      report.rows.push_back(std::move(*row));
    }
  }
  return report;
}

int64_t capped_sum(int64_t one, int64_t other) {
  one = std::max<int64_t>(one, 0);
  return one + std::clamp<int64_t>(other, 0, INT64_MAX - one);
}

std::vector<Json> split_for_questions(const Json& list) {
  constexpr size_t kFullPiece = 24'000;
  std::vector<Json> pieces;
  size_t bytes = kFullPiece;
  for (const Json& item : list) {
    if (bytes >= kFullPiece) {
      pieces.push_back(Json::array());
      bytes = 0;
    }
    pieces.back().push_back(item);
    bytes += json_text(item).size() + 1;
  }
  return pieces;
}

Result<ActivityInquiry::Reports> ActivityInquiry::ask(const Questions& questions, size_t least_cells) {
  Reports reports;
  for (auto next = questions.begin(); next != questions.end();) {
    std::map<int32_t, std::future<Result<std::vector<ActivityReport>>>> answers;
    for (; next != questions.end() && answers.size() < kBrokersAtOnce; ++next) {
      if (next->second.empty() || failed_.contains(next->first) || unknowing_.contains(next->first)) continue;
      answers[next->first] =
          std::async(std::launch::async, ask_in_turn, session_.cluster().with_timeout(kActivityPatience),
                     next->first, std::cref(next->second), least_cells);
    }
    for (auto& [broker, answer] : answers) {
      auto told = answer.get();
      if (!told && told.error().code == Errc::kCancelled) return tl::unexpected(told.error());
      if (!told) {
        failed_.insert(broker);
        session_.report.failure(fmt::format("the numbers of broker {} are missing", broker),
                                told.error().message);
      } else if (told->empty()) {
        unknowing_.insert(broker);
      } else {
        reports[broker] = std::move(*told);
      }
    }
  }
  return reports;
}

Result<ActivityInquiry::Reports> ActivityInquiry::ask_all(const Metadata& metadata,
                                                          const std::vector<Json>& questions,
                                                          size_t least_cells) {
  Questions by_broker;
  for (const BrokerInfo& broker : metadata.brokers) by_broker[broker.id] = questions;
  return ask(by_broker, least_cells);
}

Result<std::map<int32_t, LeaderFacts>> ask_leader_facts(ActivityInquiry& inquiry, const TopicInfo& topic,
                                                        const std::vector<TimestampMs>& times) {
  std::map<int32_t, Json> led;
  std::set<int64_t> asked;
  for (const PartitionInfo& partition : topic.partitions) {
    if (partition.leader < 0) continue;
    led[partition.leader].push_back(partition.index);
    asked.insert(partition.index);
  }
  ActivityInquiry::Questions questions;
  for (const auto& [leader, partitions] : led) {
    for (const Json& piece : split_for_questions(partitions))
      questions[leader].push_back(
          {{"ask", "partitions"}, {"topic", topic.name}, {"partitions", piece}, {"times", times}});
  }
  TRIBUTARY_ASSIGN(const auto answers, inquiry.ask(questions, kCellsOfLeader + 2 * times.size()));
  std::map<int32_t, LeaderFacts> facts;
  for (const auto& [broker, reports] : answers) {
    for (const ActivityReport& report : reports) {
      for (const ActivityRow& row : report.rows) {
        if (asked.contains(row.cells[0]))
          facts[static_cast<int32_t>(row.cells[0])] = to_leader_facts(row.cells);
      }
    }
  }
  return facts;
}

}  // namespace tributary::ops
