#include "tributary/ops/in_flight.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/activity_reports.h"

namespace tributary::ops {

Result<GroupInFlight> read_in_flight(Session& session, const std::string& group) {
  TRIBUTARY_ASSIGN(const Metadata brokers, session.cluster().metadata(std::vector<std::string>{}));
  ActivityInquiry inquiry(session);
  const auto keys = ActivityInquiry::for_all(brokers, {reports::kRecordsInFlight.key({group})});
  TRIBUTARY_ASSIGN(const auto answers, inquiry.ask<reports::RecordsInFlight>(keys));
  for (const int32_t broker : inquiry.unknowing())
    session.report.failure(fmt::format("broker {}", broker), "its version does not report records in flight");
  GroupInFlight found;
  for (const auto& [broker, told] : answers)
    std::ranges::copy(told.front().items, std::back_inserter(found.partitions));
  std::ranges::sort(found.partitions, {}, [](const auto& one) { return std::tie(one.topic, one.partition); });
  return found;
}

Json to_json(const GroupInFlight& group) {
  Json rows = Json::array();
  for (const reports::RecordsInFlight& one : group.partitions)
    rows.push_back({{"topic", one.topic},
                    {"partition", one.partition},
                    {"locked", one.locked},
                    {"awaiting_redelivery", one.awaiting_redelivery},
                    {"awaiting_dead_letter", one.awaiting_dead_letter},
                    {"max_delivery_count", one.most_deliveries},
                    {"max_delivery_offset", one.most_delivered < 0 ? Json() : Json(one.most_delivered)}});
  return rows;
}

}  // namespace tributary::ops
