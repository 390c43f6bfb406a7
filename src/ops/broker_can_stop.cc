#include <fmt/format.h>

#include <algorithm>

#include "problems.h"
#include "stop_check.h"
#include "tributary/base/time_text.h"
#include "tributary/ops/broker_verbs.h"
#include "tributary/ops/wait_notes.h"

namespace tributary::ops {
namespace {

void show_stop_check(Output& out, Report& remarks, int32_t broker, const Survey& survey,
                     const StopCheck& check) {
  Json json = {{"broker", broker},
               {"can_stop", check.reasons.empty()},
               {"reasons", check.reasons},
               {"partitions", Json::array()},
               {"voters", Json::array()}};
  Table table({"TOPIC", "PARTITION", "WOULD-BE"});
  for (const PartitionHealth& partition : check.partitions) {
    const std::string state(name_of(partition.state));
    table.add({partition.topic, std::to_string(partition.partition), state});
    json["partitions"].push_back(
        {{"topic", partition.topic}, {"partition", partition.partition}, {"state", state}});
  }
  for (const Voter& voter : check.voters)
    json["voters"].push_back({{"id", voter.id}, {"reason", fault_of(voter, survey)}});
  if (!out.json()) out.print(check.reasons.empty() ? "yes\n" : table.empty() ? "no\n" : "no\n\n");
  out.show(table, json);
  const std::string name = fmt::format("{} {}", survey.find_broker(broker) ? "broker" : "controller", broker);
  for (const std::string& reason : check.reasons) remarks.failure(name, reason);
}

}  // namespace

Status broker_can_stop(Session& session, const BrokerCanStopOptions& options) {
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
    const StopCheck check = check_stop(*survey, id);
    if (check.reasons.empty() || !Cluster::pause(end)) {
      show_stop_check(session.out, session.report, id, *survey, check);
      return {};
    }
    notes.say("waiting: " + check.reasons.front());
  }
}

}  // namespace tributary::ops
