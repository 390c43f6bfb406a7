#include "tributary/ops/stop_turn.h"

#include <fmt/format.h>

#include <algorithm>

#include "cluster/stop_check.h"
#include "tributary/ops/session.h"

namespace tributary::ops {
namespace {

bool shows_intent(const Survey& survey, int32_t node, std::string_view kind) {
  return std::ranges::count(survey.report_of(node).problems, kind, &Problem::kind) > 0;
}

// Without an active controller, the metadata still lists brokers that have ended.
bool means_to_stay(const Survey& survey, const RegisteredBroker& broker) {
  if (!survey.reports.contains(broker.id)) return broker.alive && survey.controller_fault.empty();
  return !survey.report_of(broker.id).is_other_node && !shows_intent(survey, broker.id, kStopsNext) &&
         !shows_intent(survey, broker.id, kWaitsToStop);
}

// No wait helps partitions and quorums that need all their members.
void drop_what_has_no_spare(Survey& survey) {
  for (TopicInfo& topic : survey.metadata.topics) {
    const size_t needed = needed_by(topic, survey.needed);
    std::erase_if(topic.partitions, [&](const auto& one) { return one.replicas.size() <= needed; });
  }
  if (survey.voters.size() < 3) survey.voters.clear();
}

void count_as_stopped(Survey& survey, int32_t node) {
  survey.silent_brokers[node] = "it is stopping";
  for (Voter& voter : survey.voters) {
    if (voter.id == node) voter.state = Voter::State::kSilent;
  }
}

Result<Survey> survey_as_node(ClusterOptions options) {
  options.timeout = std::chrono::seconds(10);
  Cluster cluster(std::move(options));
  return take_survey(cluster);
}

}  // namespace

StopTurn decide_stop_turn(Survey survey, int32_t broker) {
  using enum StopTurn::Step;
  const auto stays = [&](const auto& other) { return other.id != broker && means_to_stay(survey, other); };
  if (std::ranges::none_of(survey.brokers, stays)) return {kStop};
  if (!survey.reports.contains(broker)) return {kWait, "it does not respond at its own address", false};
  drop_what_has_no_spare(survey);
  if (const StopCheck check = check_stop(survey, broker); !check.reasons.empty())
    return {kWait, check.reasons.front()};
  for (const auto& [other, report] : survey.reports) {
    if (other == broker || !shows_intent(survey, other, kStopsNext)) continue;
    count_as_stopped(survey, other);
    if (check_stop(survey, broker).reasons.empty()) continue;
    return other < broker ? StopTurn{kWait, fmt::format("broker {} stops first", other)} : StopTurn{kClaim};
  }
  return {shows_intent(survey, broker, kStopsNext) ? kStop : kClaim};
}

StopTurn ask_stop_turn(ClusterOptions cluster, int32_t broker) {
  auto survey = survey_as_node(std::move(cluster));
  if (survey) return decide_stop_turn(std::move(*survey), broker);
  return {StopTurn::Step::kWait, "it cannot query the cluster: " + survey.error().message, false};
}

}  // namespace tributary::ops
