#include <fmt/format.h>

#include <algorithm>

#include "cluster/problems.h"
#include "cluster/stop_check.h"
#include "tributary/base/time_text.h"
#include "tributary/ops/broker_verbs.h"
#include "tributary/ops/wait_notes.h"

namespace tributary::ops {
namespace {

StopVerdict report_verdict(Report& report, int32_t broker, const Survey& survey, const StopCheck& check) {
  StopVerdict verdict{broker, check.reasons, check.partitions, {}};
  for (const Voter& voter : check.voters) verdict.voters.push_back({voter.id, fault_of(voter, survey)});
  const std::string name = fmt::format("{} {}", survey.find_broker(broker) ? "broker" : "controller", broker);
  report.begin_footnotes();
  for (const std::string& reason : check.reasons) report.failure(name, reason);
  return verdict;
}

}  // namespace

Json to_json(const StopVerdict& verdict) {
  Json json = {{"broker", verdict.broker},
               {"can_stop", verdict.reasons.empty()},
               {"reasons", verdict.reasons},
               {"partitions", Json::array()},
               {"voters", Json::array()}};
  for (const PartitionHealth& partition : verdict.partitions) {
    json["partitions"].push_back({{"topic", partition.topic},
                                  {"partition", partition.partition},
                                  {"state", name_of(partition.state)}});
  }
  for (const VoterFault& voter : verdict.voters)
    json["voters"].push_back({{"id", voter.id}, {"reason", voter.reason}});
  return json;
}

Result<StopVerdict> broker_can_stop(Session& session, const BrokerCanStopOptions& options) {
  std::chrono::milliseconds wait{0};
  if (!options.wait.empty()) {
    TRIBUTARY_ASSIGN(wait, parse_duration(options.wait));
  }
  const Deadline end = std::chrono::steady_clock::now() + wait;
  const int32_t id = options.broker;
  for (WaitNotes notes(session.report);;) {
    const auto survey = take_survey(session.cluster());
    if (!survey) {
      if (is_final(survey.error()) || !Cluster::pause(end)) return tl::unexpected(survey.error());
      notes.say("waiting: " + survey.error().message);
      continue;
    }
    if (survey->find_broker(id) == nullptr && survey->controller_fault.empty() &&
        std::ranges::count(survey->voters, id, &Voter::id) == 0)
      return fail(Errc::kNotFound,
                  fmt::format("there is no broker or voter {}; see: tributary broker list", id));
    const StopCheck check = options.no_start_check ? check_stop(*survey, id) : check_restart(*survey, id);
    if (check.reasons.empty() || !Cluster::pause(end))
      return report_verdict(session.report, id, *survey, check);
    notes.say("waiting: " + check.reasons.front());
  }
}

}  // namespace tributary::ops
