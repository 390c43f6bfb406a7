#include "shard/health_problems.h"

#include <spdlog/spdlog.h>

namespace tributary::broker {

void HealthProblems::raise(HealthProblem problem) {
  const Lock lock(mutex_);
  const auto [place, is_new] = problems_.try_emplace({problem.kind, problem.subject});
  if (is_new) spdlog::warn("{}", problem.text);
  place->second = std::move(problem);
}

void HealthProblems::clear(std::string_view kind, std::string_view subject) {
  const Lock lock(mutex_);
  const auto found = problems_.find({std::string(kind), std::string(subject)});
  if (found == problems_.end()) return;
  spdlog::info("this problem is resolved: {}", found->second.text);
  problems_.erase(found);
}

std::vector<HealthProblem> HealthProblems::list() const {
  const Lock lock(mutex_);
  std::vector<HealthProblem> all;
  all.reserve(problems_.size());
  for (const auto& [key, problem] : problems_) all.push_back(problem);
  return all;
}

}  // namespace tributary::broker
