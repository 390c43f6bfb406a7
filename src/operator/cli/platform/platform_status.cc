#include <fmt/format.h>

#include "platform/platform_state.h"
#include "platform/platform_verbs.h"
#include "tributary/base/text.h"
#include "tributary/base/time_text.h"
#include "tributary/client/interrupt.h"
#include "tributary/ops/wait_notes.h"
#include "tributary/platform/folders.h"

namespace tributary::cli {
namespace {

constexpr size_t kMostWarnings = 10;  // of one cluster, in the table

// Returns the differences that are no faults, and what running links leave undone.
std::vector<std::string> mild_differences(const ClusterState& state) {
  std::vector<std::string> texts;
  for (const Deviation& deviation : state.comparison.deviations) {
    if (deviation.weight != Deviation::Weight::kFault) texts.push_back(deviation.text());
  }
  for (const LinkStatus& link : state.links) {
    if (link.state == "running" && !link.reason.empty())
      texts.push_back(fmt::format("link {}: {}", link.name, link.reason));
  }
  return texts;
}

// Returns pairs of a subject and its fault.
std::vector<std::pair<std::string, std::string>> platform_faults(const std::vector<ClusterState>& states,
                                                                 bool strict) {
  std::vector<std::pair<std::string, std::string>> faults;
  for (const ClusterState& state : states) {
    for (const std::string& fault : state.faults) faults.emplace_back(state.described->title, fault);
    if (strict) {
      std::vector<std::string> texts = mild_differences(state);
      if (state.health) std::ranges::copy(state.health->differing_passwords, std::back_inserter(texts));
      for (const std::string& text : texts) faults.emplace_back(state.described->title, text);
    }
    for (const LinkStatus& link : state.links) {
      const std::string subject = fmt::format("link {} -> {}", link.name, state.described->title);
      const auto stuck = std::ranges::find_if(link.partitions, [](const LinkPartition& partition) {
        return partition.state == "failed" || partition.state == "stalled";
      });
      if (link.state != "running" && link.state != "unknown") {
        faults.emplace_back(subject, link.reason.empty() ? link.state : link.reason);
      } else if (stuck != link.partitions.end()) {
        faults.emplace_back(subject, fmt::format("{}-{}: {}", stuck->topic, stuck->partition, stuck->reason));
      }
    }
  }
  return faults;
}

Json cluster_state_json(const ClusterState& state) {
  Json json = {{"name", state.described->title},
               {"state", state.word()},
               {"brokers", nullptr},
               {"described_brokers", state.described->size.brokers},
               {"topics", nullptr},
               {"spare_racks", nullptr},
               {"archive", nullptr},
               {"faults", state.faults},
               {"warnings", Json::array()},
               {"differences", nullptr}};
  if (!state.health) return json;
  json["brokers"] = state.health->metadata.brokers.size();
  json["topics"] = std::ranges::count(state.health->metadata.topics, false, &TopicInfo::internal);
  if (state.health->spare_racks) json["spare_racks"] = *state.health->spare_racks;
  json["archive"] = state.archive;
  json["warnings"] = state.health->warnings;
  if (state.comparison.mirrors) json["differences"] = to_json(state.comparison.deviations);
  return json;
}

std::string platform_cell(const Json& value) {
  if (value.is_null()) return "-";
  return value.is_number_float() ? fmt::format("{:.3f}", value.get<double>()) : json_text(value);
}

std::string warning_lines(const ClusterState& state) {
  std::string lines;
  const auto add = [&](const std::vector<std::string>& texts, size_t most) {
    for (size_t i = 0; i < std::min(most, texts.size()); ++i) {
      const size_t more = i + 1 == most ? texts.size() - most : 0;
      lines += fmt::format("WARNING  {}: {}{}\n", state.described->title, printable(texts[i]),
                           more > 0 ? fmt::format(" (and {} more)", more) : "");
    }
  };
  if (state.health) add(state.health->warnings, 1);
  add(mild_differences(state), kMostWarnings);
  return lines;
}

void show_platform(Output& out, const std::vector<ClusterState>& states, bool is_healthy) {
  Table clusters({"CLUSTER", "STATE", "BROKERS", "TOPICS", "SPARE-RACKS", "ARCHIVE"});
  Table links({"FROM", "TO", "STATE", "PARTITIONS", "LAG", "LAG-SECONDS"});
  Json json = {{"healthy", is_healthy}, {"clusters", Json::array()}, {"links", Json::array()}};
  std::string warnings;
  for (const ClusterState& state : states) {
    const std::string& name = state.described->title;
    const Json& row = json["clusters"].emplace_back(cluster_state_json(state));
    clusters.add({name, state.word(),
                  fmt::format("{} of {}", platform_cell(row["brokers"]), state.described->size.brokers),
                  platform_cell(row["topics"]), platform_cell(row["spare_racks"]), state.archive});
    warnings += warning_lines(state);
    for (const LinkStatus& link : state.links) {
      const bool only_waits_for_failback =
          !state.described->copies_from.contains(link.name) && link.definition.contains("failback");
      if (only_waits_for_failback && link.state == "running" && link.lag().value_or(0) == 0) continue;
      Json& line = json["links"].emplace_back(summary_json(link));
      line["to"] = name;
      links.add({link.name, name, link.state, platform_cell(line["partitions"]), platform_cell(line["lag"]),
                 platform_cell(line["lag_seconds"])});
    }
  }
  if (out.json()) return out.print_json(json);
  out.print(clusters);
  if (!links.empty()) out.print("\n" + links.to_string());
  if (!warnings.empty()) out.print("\n" + warnings);
}

// Each cluster can match its own secrets although a rotation has changed only one of two copies.
void report_copied_secrets(Report& report, const platform::Description& description,
                           const PlatformStatusOptions& options) {
  if (options.secrets.empty()) return;
  for (const auto& [path, fault] : platform::check_copied_secrets(options.secrets, description))
    options.strict ? report.failure(path, fault) : report.warn_last(fmt::format("{}: {}", path, fault));
}

}  // namespace

Status platform_status(Session& session, const PlatformStatusOptions& options) {
  TRIBUTARY_ASSIGN(const auto wait, parse_duration(options.wait.empty() ? "0s" : options.wait));
  TRIBUTARY_ASSIGN(const auto description, read_description(session, options));
  TRIBUTARY_ASSIGN(const auto logins, platform_logins(session, description, options.secrets));
  report_copied_secrets(session.report, description, options);
  const Deadline end = std::chrono::steady_clock::now() + wait;
  for (WaitNotes notes(session.report);;) {
    const auto states = read_platform(session.options, description, logins);
    if (Interrupt::signal() != 0) return fail(Errc::kCancelled, "interrupted");
    const auto faults = platform_faults(states, options.strict);
    if (faults.empty() || !Cluster::pause(end)) {
      show_platform(session.out, states, faults.empty() && !session.report.failed());
      for (const auto& [subject, fault] : faults) session.report.failure(subject, fault);
      return {};
    }
    notes.say(printable(fmt::format("waiting: {}: {}", faults.front().first, faults.front().second)));
  }
}

}  // namespace tributary::cli
