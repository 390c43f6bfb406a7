#include "tributary/ops/apply.h"

#include <fmt/format.h>

#include <ranges>
#include <set>

#include "access/lockouts.h"
#include "access/own_user.h"
#include "common/wording.h"
#include "topics/config_preview.h"
#include "topics/declared_facts.h"
#include "tributary/base/text.h"
#include "tributary/declared/requests.h"

namespace tributary::ops {
namespace {

using declared::Difference;
using AppliedSteps = std::map<const Difference*, declared::Outcome>;

// A dry run lets the controller check what it can. Requests for users and rules have no such option.
template <typename Call>
Result<declared::Outcomes> send_declared(Cluster& cluster, Call& call, bool dry_run) {
  declared::Outcomes unchecked;
  if constexpr (requires { call.request.validate_only; }) {
    call.request.validate_only = dry_run;
  } else if constexpr (requires { call.request.upsertions; }) {
    for (const auto& user : call.request.upsertions) unchecked.try_emplace(std::string(user.name));
    if (dry_run) return unchecked;
  } else {
    for (size_t i = 0; i < call.request.creations.size(); ++i) unchecked.try_emplace(std::to_string(i));
    if (dry_run) return unchecked;
  }
  const auto code_of = [](const auto& response) {
    const declared::Outcomes outcomes = declared::outcomes_of(response);
    return outcomes.empty() ? wire::ErrorCode::kNone : outcomes.begin()->second.error;
  };
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask_controller<typename Call::Response>(call.request, code_of));
  return declared::outcomes_of(*answer);
}

struct AppliedStatus {
  std::string status, reason;
};

AppliedStatus status_after(const Difference& one, const AppliedSteps& applied, const ApplyOptions& options) {
  using enum declared::Step;
  if (!one.reason.empty()) return {"LEFT", one.reason};
  if (one.step == kPassword && !options.passwords)
    return {"LEFT", "the user exists; --passwords adds this mechanism"};
  const auto found = applied.find(&one);
  if (found == applied.end()) return {"UNKNOWN", ""};
  if (!found->second.is_done()) return {"FAILED", found->second.text()};
  if (one.step == kCreate || one.step == kRecreate) return {options.dry_run ? "WOULD-CREATE" : "CREATED", ""};
  return {options.dry_run ? "WOULD-CHANGE" : "CHANGED", ""};
}

std::vector<AppliedDifference> report_applied(Report& report, const declared::Plan& plan,
                                              const AppliedSteps& applied, const ApplyOptions& options) {
  std::vector<AppliedDifference> differences;
  for (const Difference& one : plan.differences) {
    const auto [status, reason] = status_after(one, applied, options);
    differences.push_back({std::string(one.type()), one.name, one.field, one.actual, one.declared,
                           one.step == declared::Step::kRecreate, status, reason, one.where});
    if (!reason.empty()) report.failure(fmt::format("{}: {}", one.where, one.title()), reason);
  }
  return differences;
}

// Fails before anything is changed if the nodes would be locked out. Returns who else would be.
Result<std::vector<std::string>> foresee_applied_lockouts(Session& session,
                                                          const std::vector<const Difference*>& chosen,
                                                          const declared::Facts& facts,
                                                          const ApplyOptions& options) {
  RuleChange change{
      .before = {facts.rules.begin(), facts.rules.end()}, .dry_run = options.dry_run, .force = options.force};
  std::map<std::string, std::string> passwords;
  for (const Difference* one : chosen) {
    if (one->rule != nullptr) change.added.push_back(*one->rule);
    if (one->step == declared::Step::kPassword && one->user->password)
      passwords[one->name] = *one->user->password;
  }
  std::vector<std::string> sentences;
  if (change.added.empty() && passwords.empty()) return sentences;
  TRIBUTARY_ASSIGN(const auto brokers, read_broker_access(session.cluster(), OpenUses::kWith));
  if (!change.added.empty()) {
    TRIBUTARY_ASSIGN(Lockouts foreseen, foresee_lockouts(session, brokers, change));
    sentences = std::move(foreseen.sentences);
  }
  std::vector<std::string> users;
  for (const auto& [user, password] : passwords) {
    TRIBUTARY_TRY(guard_own_user(session, brokers, user, password, options.force));
    users.push_back(printable(user));
  }
  if (options.dry_run && !users.empty())
    sentences.push_back(
        fmt::format("clients of {} would be locked out if their password differs from the declared password",
                    in_words(std::move(users))));
  return sentences;
}

// The plan leaves such settings to the operator, who should know what they cost.
void note_cost_of_settings(Session& session, const declared::Plan& plan) {
  std::map<std::string, std::vector<ConfigChange>> by_topic;
  std::set<std::string> risky;
  for (const Difference& one : plan.differences) {
    if (one.subject != declared::Subject::kSetting) continue;
    by_topic[one.name].push_back({ConfigOperation::kSet, one.field, one.declared});
    if (one.step == declared::Step::kManual) risky.insert(one.name);
  }
  constexpr size_t kMostCounted = 20;
  for (const std::string& topic : risky | std::views::take(kMostCounted))
    note_lost_records(session, {{ConfigResource::Type::kTopic, topic}}, by_topic[topic]);
  if (risky.size() > kMostCounted)
    session.report.footnote(fmt::format(
        "cannot determine what {} more topics would lose; use 'topic alter-config --dry-run' to count it",
        risky.size() - kMostCounted));
}

}  // namespace

Json to_json(const AppliedDifference& difference) {
  const auto field = [](const std::string& text) { return text.empty() ? Json() : Json(text); };
  return {{"type", difference.type},
          {"name", difference.name},
          {"field", field(difference.field)},
          {"actual", field(difference.actual)},
          {"declared", field(difference.declared)},
          {"deleted", difference.was_deleted},
          {"status", difference.status},
          {"reason", field(difference.reason)},
          {"where", difference.where}};
}

Result<std::vector<AppliedDifference>> apply_declarations(Session& session,
                                                          const config::Declarations& declarations,
                                                          const ApplyOptions& options) {
  TRIBUTARY_ASSIGN(declared::Facts facts, read_declared_facts(session, declarations));
  for (auto& [name, mechanisms] : facts.users) {
    for (auto& [mechanism, password] : mechanisms)
      if (options.passwords) password = declared::Facts::Password::kOther;
  }
  const declared::Plan plan = make_plan(declarations, facts);
  std::vector<const Difference*> chosen;
  for (const Difference& one : plan.differences)
    if (options.passwords || one.step != declared::Step::kPassword) chosen.push_back(&one);
  TRIBUTARY_ASSIGN(const auto lockouts, foresee_applied_lockouts(session, chosen, facts, options));
  AppliedSteps applied;
  const auto send = [&](auto& call) { return send_declared(session.cluster(), call, options.dry_run); };
  const Status sent = carry_out(
      chosen, [&](declared::AnyCall& call) { return std::visit(send, call); },
      [&](const Difference& one, const declared::Outcome& outcome) { applied[&one] = outcome; });
  auto differences = report_applied(session.report, plan, applied, options);
  if (sent) add_footnotes(session.report, lockouts);
  if (sent && options.dry_run) note_cost_of_settings(session, plan);
  if (options.hints && plan.differences.empty())
    session.report.footnote(fmt::format("the cluster matches all {} declarations", declarations.size()));
  if (options.hints && !options.passwords && !facts.users.empty())
    session.report.footnote(
        "only brokers can compare passwords: 'cluster health' lists the passwords that differ from the "
        "brokers' configuration files, and --passwords sets them");
  if (!sent) {
    session.report.end_early(sent.error());
    session.report.close_with("repeat the command to apply the rest");
  }
  return differences;
}

}  // namespace tributary::ops
