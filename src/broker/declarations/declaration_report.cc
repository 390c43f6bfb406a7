#include "declarations/declaration_report.h"

#include <fmt/format.h>

#include "shard/health_report.h"

namespace tributary::broker {
namespace {

using declared::Step;
using Severity = HealthProblem::Severity;

constexpr size_t kMostNamedDifferences = 9;

std::string_view advice_for(const declared::Difference& one) {
  if (one.step == Step::kRecreate)
    return "remove it from the file, or create it again with 'tributary apply'";
  if (one.step == Step::kPassword)
    return "correct the file, or set that password with 'tributary user passwd' or 'tributary apply "
           "--passwords'";
  if (one.step == Step::kChange) return "correct the file, or run 'tributary apply'";
  return one.reason;
}

void raise_first(HealthProblems& problems, const std::string& kind, Severity severity,
                 const std::vector<std::string>& texts) {
  std::vector<HealthProblem> found;
  for (const std::string& text : std::span(texts).first(std::min(texts.size(), kMostNamedDifferences)))
    found.push_back({kind, text, text, severity});
  if (texts.size() > found.size())
    found.push_back({kind, "~",
                     fmt::format("{} more declarations differ; 'tributary apply --dry-run' lists them",
                                 texts.size() - found.size()),
                     severity});
  replace_problems(problems, kind, std::move(found));
}

}  // namespace

void DeclarationReport::update(size_t declarations, const declared::Plan& plan, const Refusals& refusals) {
  std::vector<std::string> pending, blocked, differing, passwords;
  for (const declared::Difference& one : plan.differences) {
    const auto described = [&](std::string_view advice) {
      return fmt::format("{}: {} {}: {}", one.where, one.title(), one.text(), advice);
    };
    if (one.step == Step::kPassword && passwords.empty())
      passwords.push_back(
          fmt::format("clients that have the declared password of user {} are rejected", one.name));
    if (one.step != Step::kCreate) {
      (one.step == Step::kWait ? blocked : differing).push_back(described(advice_for(one)));
    } else if (const auto refusal = refusals.find(one.title()); refusal != refusals.end()) {
      blocked.push_back(described("the controller rejects it: " + refusal->second));
    } else {
      pending.push_back(one.title());
    }
  }
  declarations_ = declarations;
  missing_ = pending.size() + blocked.size();
  differing_ = differing.size();
  is_new_ = is_new_ && missing_ > 0;
  // In this order the node never looks healthy between two states that are not.
  constexpr const char* kPending = "declarations_pending";
  if (!pending.empty())
    problems_.raise({kPending, "",
                     fmt::format("{} declarations do not exist yet, such as {}; topics wait up to 10 s for "
                                 "more brokers and racks to join",
                                 pending.size(), pending.back())});
  raise_first(problems_, "declaration_blocked", is_new_ ? Severity::kUnhealthy : Severity::kWarning, blocked);
  raise_first(problems_, "declaration_differs", Severity::kWarning, differing);
  raise_first(problems_, "password_differs", Severity::kWarning, passwords);
  if (pending.empty()) problems_.clear(kPending);
}

void DeclarationReport::show(MetricSink& sink) const {
  sink.gauge("tributary_declarations",
             "Topics, users, ACLs and quotas declared in this broker's configuration files.", {},
             static_cast<double>(declarations_));
  sink.gauge("tributary_declarations_missing", "Declarations that have not been created yet.", {},
             static_cast<double>(missing_));
  sink.gauge("tributary_declarations_differing",
             "Differences between the declarations and the cluster that an operator must resolve.", {},
             static_cast<double>(differing_));
}

}  // namespace tributary::broker
