#include "links/link_health.h"

#include "shard/health_report.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::seconds kCheckLinksEvery{2};
constexpr const char* kLinkFailed = "link_failed";

}  // namespace

void LinkHealth::set_active(bool has_links) {
  has_links_ = has_links;
  if (has_links && !std::exchange(is_running_, true)) timer_.after(kCheckLinksEvery, [this] { check(); });
}

void LinkHealth::check() {
  ask_links(service_, while_alive_([this](const LinksReport& report) { take(report); }));
}

// A source that is down is the other cluster's problem, and the link continues by itself.
void LinkHealth::take(const LinksReport& report) {
  std::map<std::string, HealthProblem> found;
  const auto add = [&](const std::string& link, const std::string& what) {
    found.try_emplace(
        link, HealthProblem{kLinkFailed, link,
                            fmt::format("link {0} {1}; see 'tributary link describe {0}'", link, what),
                            HealthProblem::Severity::kAttention});
  };
  for (const LinkReport& link : report.links) {
    if (link.state == "refused") add(link.name, "copies nothing: " + link.reason);
    for (const auto& [topic, why] : link.stuck) add(link.name, fmt::format("cannot copy {}: {}", topic, why));
  }
  for (const CopyReport& copy : report.copies) {
    if (copy.state == "failed" && copy.link != link::kArchiveLink)
      add(copy.link,
          fmt::format("has stopped copying into {}-{}: {}", copy.topic, copy.partition, copy.reason));
  }
  std::vector<HealthProblem> problems;
  problems.reserve(found.size());
  for (auto& [link, problem] : found) problems.push_back(std::move(problem));
  replace_problems(service_.node.problems, kLinkFailed, std::move(problems));
  is_running_ = false;
  set_active(has_links_);
}

}  // namespace tributary::broker
