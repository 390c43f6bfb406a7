#include <fmt/format.h>
#include <fmt/ranges.h>

#include <future>

#include "platform_sessions.h"
#include "platform_verbs.h"
#include "tributary/base/text.h"
#include "tributary/base/time_text.h"
#include "tributary/client/interrupt.h"
#include "tributary/ops/archives.h"
#include "tributary/ops/cluster_verbs.h"
#include "tributary/ops/links.h"
#include "tributary/ops/wait_notes.h"

namespace tributary::cli {
namespace {

// One region that is cut off must not hold up the whole screen.
constexpr std::chrono::seconds kRegionTimeout{5};

struct ClusterState {
  const platform::Cluster* described;
  std::optional<HealthSummary> health = {};  // null if the cluster is out of reach
  std::string archive = "-";
  std::vector<LinkStatus> links = {};
  std::vector<std::string> faults = {};

  std::string word() const {
    if (!health) return "unreachable";
    return faults.empty() ? "healthy" : "unhealthy";
  }
};

void add_archive_state(Session& session, ClusterState& state) {
  const auto status = read_whole_status(session);
  if (!status) return state.faults.push_back("archive: " + status.error().message);
  const bool has_store = !status->cluster_id.empty();
  state.archive = has_store && !status->topics.empty() ? "on" : "off";
  if (!has_store || status->faults.empty()) return;
  state.archive = "failing";
  state.faults.push_back("archive: " + status->faults.front().reason);
}

void add_missing_topics(ClusterState& state, std::string_view verb, const std::vector<std::string>& topics) {
  if (topics.empty()) return;
  state.faults.push_back(
      fmt::format("{} {}{}; deploy the rendered files, or run 'tributary apply' with them", verb,
                  topics.front(), topics.size() > 1 ? fmt::format(" and {} more", topics.size() - 1) : ""));
}

void compare_topics(ClusterState& state) {
  std::vector<std::string> missing;
  for (const platform::Declaration& topic : state.described->topics) {
    if (state.health->metadata.find(topic.name) == nullptr) missing.push_back(topic.name);
  }
  add_missing_topics(state, "it lacks the topic", missing);
}

// A link is `running` before all brokers have begun to copy, and without the topics that it may not read.
void compare_copies(const ClusterState& source, ClusterState& target) {
  const auto link = std::ranges::find(target.links, source.described->name, &LinkStatus::name);
  const auto wanted = target.described->copied_topics.find(source.described->name);
  if (wanted == target.described->copied_topics.end() || link->state != "running") return;
  std::map<std::string_view, std::set<int32_t>> copied;
  for (const LinkPartition& one : link->partitions) copied[one.source_topic].insert(one.source_partition);
  std::vector<std::string> missing;
  for (const auto& [name, takes_all] : wanted->second) {
    const TopicInfo* topic = source.health ? source.health->metadata.find(name) : nullptr;
    const size_t count = copied[name].size();
    if (count == 0) {
      missing.push_back(name);
    } else if (takes_all && topic != nullptr && count < topic->partitions.size()) {
      target.faults.push_back(fmt::format(
          "its link from {0} copies {1} of the {2} partitions of {3}; see 'tributary link describe {0}'",
          link->name, count, topic->partitions.size(), name));
    }
  }
  add_missing_topics(target, fmt::format("its link from {} does not copy", link->name), missing);
}

void add_link_states(Session& session, ClusterState& state) {
  auto links = read_links(session);
  if (!links) return state.faults.push_back("links: " + links.error().message);
  for (LinkStatus& link : state.links) {
    link.state = "missing";
    link.reason = "the cluster does not have this link; give its brokers the rendered files";
  }
  for (LinkStatus& link : *links) {
    const auto described = std::ranges::find(state.links, link.name, &LinkStatus::name);
    (described == state.links.end() ? state.links.emplace_back() : *described) = std::move(link);
  }
}

Status fill_cluster_state(Session& session, ClusterState& state) {
  TRIBUTARY_TRY(session.open());
  session.cluster() = session.cluster().with_timeout(kRegionTimeout);
  TRIBUTARY_ASSIGN(state.health, summarize_health(session));
  const Metadata& metadata = state.health->metadata;
  if (metadata.cluster_id != state.described->id)
    return fail(Errc::kExists,
                fmt::format("the cluster at its address has the id {}, but the description says {}",
                            metadata.cluster_id, state.described->id));
  if (std::ssize(metadata.brokers) < state.described->size.brokers)
    state.faults.push_back(
        fmt::format("{} of its {} brokers run", metadata.brokers.size(), state.described->size.brokers));
  if (!state.health->fault.empty()) state.faults.push_back(state.health->fault);
  add_link_states(session, state);
  compare_topics(state);
  add_archive_state(session, state);
  return {};
}

ClusterState read_cluster_state(const GlobalOptions& options, const platform::Cluster& cluster,
                                const Login& login) {
  Session session;
  session.report.pass_to(nullptr);
  aim_at(session, options, cluster, login);
  ClusterState state{&cluster};
  for (const platform::Declaration& described : cluster.links) {
    LinkStatus& link = state.links.emplace_back();
    link.name = described.name;
    link.state = "unknown";
  }
  if (const Status read = fill_cluster_state(session, state); !read)
    state.faults.push_back(read.error().message);
  if (!session.report.failed() || !state.faults.empty()) return state;
  for (const Remark& remark : session.report.remarks()) state.faults.push_back(remark.text);
  return state;
}

std::vector<ClusterState> read_platform(const GlobalOptions& options,
                                        const platform::Description& description,
                                        const std::vector<Login>& logins) {
  std::vector<std::future<ClusterState>> asked(logins.size());
  for (size_t i = 0; i < logins.size(); ++i)
    asked[i] = std::async(std::launch::async,
                          [&, i] { return read_cluster_state(options, description.clusters[i], logins[i]); });
  std::vector<ClusterState> states;
  std::ranges::transform(asked, std::back_inserter(states), [](auto& answer) { return answer.get(); });
  for (ClusterState& target : states) {
    for (const ClusterState& source : states) compare_copies(source, target);
  }
  return states;
}

// Returns pairs of a subject and its fault.
std::vector<std::pair<std::string, std::string>> platform_faults(const std::vector<ClusterState>& states) {
  std::vector<std::pair<std::string, std::string>> faults;
  for (const ClusterState& state : states) {
    for (const std::string& fault : state.faults) faults.emplace_back(state.described->name, fault);
    for (const LinkStatus& link : state.links) {
      const std::string subject = fmt::format("link {} -> {}", link.name, state.described->name);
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
  Json json = {{"name", state.described->name},
               {"state", state.word()},
               {"brokers", nullptr},
               {"described_brokers", state.described->size.brokers},
               {"topics", nullptr},
               {"spare_racks", nullptr},
               {"archive", nullptr},
               {"faults", state.faults},
               {"warnings", Json::array()}};
  if (!state.health) return json;
  json["brokers"] = state.health->metadata.brokers.size();
  json["topics"] = std::ranges::count(state.health->metadata.topics, false, &TopicInfo::internal);
  if (state.health->spare_racks) json["spare_racks"] = *state.health->spare_racks;
  json["archive"] = state.archive;
  json["warnings"] = state.health->warnings;
  return json;
}

std::string platform_cell(const Json& value) {
  if (value.is_null()) return "-";
  return value.is_number_float() ? fmt::format("{:.3f}", value.get<double>()) : json_text(value);
}

void show_platform(Output& out, const std::vector<ClusterState>& states) {
  Table clusters({"CLUSTER", "STATE", "BROKERS", "TOPICS", "SPARE-RACKS", "ARCHIVE"});
  Table links({"FROM", "TO", "STATE", "PARTITIONS", "LAG", "LAG-SECONDS"});
  Json json = {
      {"healthy", platform_faults(states).empty()}, {"clusters", Json::array()}, {"links", Json::array()}};
  std::string warnings;
  for (const ClusterState& state : states) {
    const std::string& name = state.described->name;
    const Json& row = json["clusters"].emplace_back(cluster_state_json(state));
    clusters.add({name, state.word(),
                  fmt::format("{} of {}", platform_cell(row["brokers"]), state.described->size.brokers),
                  platform_cell(row["topics"]), platform_cell(row["spare_racks"]), state.archive});
    if (const size_t count = row["warnings"].size(); count > 0)
      warnings += fmt::format("WARNING  {}: {}{}\n", name, printable(row["warnings"][0]),
                              count > 1 ? fmt::format(" (and {} more)", count - 1) : "");
    for (const LinkStatus& link : state.links) {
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

}  // namespace

Status platform_status(Session& session, const PlatformStatusOptions& options) {
  TRIBUTARY_ASSIGN(const auto wait, parse_duration(options.wait.empty() ? "0s" : options.wait));
  TRIBUTARY_ASSIGN(const auto description, read_description(session, options));
  TRIBUTARY_ASSIGN(const auto logins, platform_logins(session, description, options.secrets));
  const Deadline end = std::chrono::steady_clock::now() + wait;
  for (WaitNotes notes(session.report);;) {
    const auto states = read_platform(session.options, description, logins);
    if (Interrupt::signal() != 0) return fail(Errc::kCancelled, "interrupted");
    const auto faults = platform_faults(states);
    if (faults.empty() || !Cluster::pause(end)) {
      show_platform(session.out, states);
      for (const auto& [subject, fault] : faults) session.report.failure(subject, fault);
      return {};
    }
    notes.say(printable(fmt::format("waiting: {}: {}", faults.front().first, faults.front().second)));
  }
}

}  // namespace tributary::cli
