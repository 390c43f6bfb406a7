#include "security/login_watch.h"

#include <fmt/format.h>

#include "shard/health_report.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::seconds kLoginWatchInterval{5};

HealthProblem problem_of_listener(const std::string& listener, const sasl::Trouble& trouble) {
  using enum sasl::Trouble::Kind;
  if (trouble.kind == kAdmitsNobody)
    return {std::string(broker::kAdmitsNobody), listener,
            fmt::format("listener {} rejects all clients that use {}: {}", listener, trouble.mechanism,
                        trouble.text)};
  if (trouble.kind == kNoRestart)
    return {std::string(kStartCheck), listener,
            fmt::format("do not restart this node, or listener {} will reject all clients that use {}: {}",
                        listener, trouble.mechanism, trouble.text),
            HealthProblem::Severity::kWarning};
  return {"identity_provider", listener, fmt::format("listener {}: {}", listener, trouble.text),
          HealthProblem::Severity::kWarning};
}

}  // namespace

void LoginWatch::add(const std::string& listener, std::shared_ptr<const sasl::ListenerServer> server) {
  if (!server->can_have_troubles()) return;
  const Lock lock(mutex_);
  watched_.push_back({listener, std::move(server)});
  look_at(watched_.back());
  job_->run_after(kLoginWatchInterval);
}

std::function<void()> LoginWatch::waker() const {
  return [weak = std::weak_ptr(job_)] {
    if (const auto job = weak.lock()) job->run_now();
  };
}

void LoginWatch::run() {
  const Lock lock(mutex_);
  for (Watched& watched : watched_) look_at(watched);
  job_->run_after(kLoginWatchInterval);
}

// New problems come before old ones go, so that health is never green in between.
void LoginWatch::look_at(Watched& watched) {
  std::map<std::string, HealthProblem> found;
  for (const sasl::Trouble& trouble : watched.server->troubles()) {
    const HealthProblem problem = problem_of_listener(watched.listener, trouble);
    if (found.try_emplace(problem.kind, problem).second) problems_.raise(problem);
  }
  for (const auto& [kind, problem] : watched.raised)
    if (!found.contains(kind)) problems_.clear(kind, problem.subject);
  watched.raised = std::move(found);
}

}  // namespace tributary::broker
