#include "links/closed_topics.h"

#include <fmt/format.h>

#include "tributary/link/recovery_order.h"

namespace tributary::broker {

void report_closed_topics(const control::Image& image, const link::MirrorTopics& mirrors,
                          const link::Failbacks& failbacks, HealthProblems& problems) {
  link::RecoveryState state = link::read_recovery_state(image);
  mirrors.for_each_unsettled([&](const std::string& name, const link::MirrorTopic& record) {
    const bool is_unbegun = record.is_restoring() && record.state == link::MirrorTopicState::kPaused;
    if (is_unbegun && !name.starts_with(link::kSideTopicPrefix) && image.find_topic(name))
      state.abandoned.insert(name);
  });
  const auto report = [&](const char* kind, const std::set<std::string>& topics, std::string_view text,
                          HealthProblem::Severity severity) {
    if (topics.empty()) return problems.clear(kind);
    const std::string others = topics.size() > 1 ? fmt::format(" and {} more", topics.size() - 1) : "";
    problems.raise({kind, "", fmt::format("topic {}{}: {}", *topics.begin(), others, text), severity});
  };
  report("recovery_running", state.ordered,
         "writes are rejected until the recovery has restored it; 'tributary link describe @archive' shows "
         "the progress",
         HealthProblem::Severity::kUnhealthy);
  report("restore_abandoned", state.abandoned,
         "writes are rejected, because a restore or recovery has not finished; if its command is no longer "
         "running, run it again",
         HealthProblem::Severity::kUnhealthy);
  std::set<std::string> blocked, replaced;
  for (const auto& [topic, order] : failbacks.orders)
    if (order->blocks_writes()) (order->is_running() ? blocked : replaced).insert(topic);
  report(
      "failback_unfinished", blocked,
      fmt::format("writes are rejected, because a failback is in progress; 'tributary link describe' shows "
                  "what it waits for, and 'tributary config unset --broker-defaults {}' cancels it",
                  link::failback_key(blocked.size() == 1 ? *blocked.begin() : "TOPIC")),
      HealthProblem::Severity::kAttention);
  report("topic_replaced", replaced,
         "writes are rejected, because another cluster has taken over; run 'tributary platform failback' or "
         "'tributary link failback'",
         HealthProblem::Severity::kAttention);
  report(
      "records_aside", state.kept,
      fmt::format("records from before its recovery are in the topic {}TOPIC; save what you need, and delete "
                  "that topic",
                  link::kAsidePrefix),
      HealthProblem::Severity::kWarning);
}

}  // namespace tributary::broker
