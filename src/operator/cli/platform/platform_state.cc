#include "platform/platform_state.h"

#include <fmt/format.h>

#include <future>

#include "tributary/ops/archives.h"

namespace tributary::cli {
namespace {

// One region that is cut off must not hold up the whole screen.
constexpr std::chrono::seconds kRegionTimeout{5};
constexpr size_t kMostTopicFaults = 5;  // of one link

void add_archive_state(Session& session, ClusterState& state) {
  const auto status = read_whole_status(session);
  if (!status) return state.faults.push_back("archive: " + status.error().message);
  const bool has_store = !status->cluster_id.empty();
  state.archive = has_store && !status->topics.empty() ? "on" : "off";
  if (!has_store || status->faults.empty()) return;
  state.archive = "failing";
  state.faults.push_back("archive: " + status->faults.front().reason);
}

std::string first_of(const std::vector<std::string>& texts) {
  return texts.front() + (texts.size() > 1 ? fmt::format(" (and {} more)", texts.size() - 1) : "");
}

void compare_topics(ClusterState& state) {
  std::vector<std::string> missing;
  for (const platform::Declaration& topic : state.described->topics) {
    if (state.health->metadata.find(topic.name) == nullptr) missing.push_back(topic.name);
  }
  if (!missing.empty())
    state.faults.push_back(fmt::format(
        "missing topic {}; {}run 'tributary platform apply'", first_of(missing),
        state.archive == "on" ? "if it was deleted, 'tributary restore' restores it; otherwise " : ""));
}

// A link that does not run, and a cluster that could not be compared, have their faults already.
void compare_copies(const ClusterState& source, ClusterState& target) {
  const auto described =
      std::ranges::find(target.comparison.links, source.described->name, &link::LinkDefinition::name);
  if (described == target.comparison.links.end() || !source.comparison.mirrors) return;
  const auto found = std::ranges::find(target.links, described->name, &LinkStatus::name);
  if (found == target.links.end()) return;
  const LinkStatus& link = *found;
  if (link.state != "running" && link.state != "degraded") return;
  const auto end_of = [](const ClusterState& state) {
    return LinkEnd{*state.described, state.health->metadata, *state.comparison.mirrors};
  };
  std::vector<std::string> faults = missing_copies(*described, link, end_of(source), end_of(target));
  if (faults.size() > kMostTopicFaults) faults = {first_of(faults)};
  if (!link.cluster_id.empty() && link.cluster_id != source.described->id)
    faults.push_back(fmt::format("reads the cluster {}, not {}", link.cluster_id, source.described->id));
  for (const std::string& fault : faults)
    target.faults.push_back(fmt::format("its link from {} {}", source.described->title, fault));
}

void add_comparison(Session& session, const platform::Description& description, ClusterState& state) {
  auto comparison = compare_cluster(session, expected_of(description, *state.described));
  if (!comparison)
    return state.faults.push_back("cannot compare the cluster with the platform file: " +
                                  comparison.error().message);
  state.comparison = *std::move(comparison);
  std::vector<Deviation>& deviations = state.comparison.deviations;
  for (const LinkStatus& link : std::span(state.links).subspan(state.described->links.size())) {
    if (!link.is_replay && link.name != link::kArchiveLink)
      deviations.push_back(
          {Deviation::Weight::kRemark, "link", link.name, "", link.state, "",
           fmt::format("add it to the platform file, or run 'tributary link delete {}'", link.name)});
  }
  // Everything is copied without a link that only waits for a failback.
  const auto only_waits = [&](const std::string& link) {
    return !state.described->copies_from.contains(link);
  };
  std::erase_if(state.links,
                [&](const LinkStatus& link) { return link.state == "missing" && only_waits(link.name); });
  for (Deviation& deviation : deviations) {
    if (deviation.type == "link" && deviation.actual.empty() && only_waits(deviation.name))
      deviation.weight = std::min(deviation.weight, Deviation::Weight::kDiffers);
    if (deviation.weight == Deviation::Weight::kFault) state.faults.push_back(deviation.text());
  }
}

void add_link_states(Session& session, ClusterState& state) {
  auto links = read_links(session);
  if (!links) return state.faults.push_back("links: " + links.error().message);
  for (LinkStatus& link : state.links) {
    link.state = "missing";
    link.reason =
        "the cluster does not have this link; deploy the rendered configuration files to its brokers";
  }
  for (LinkStatus& link : *links) {
    const auto described = std::ranges::find(state.links, link.name, &LinkStatus::name);
    (described == state.links.end() ? state.links.emplace_back() : *described) = std::move(link);
  }
}

Status fill_cluster_state(Session& session, const platform::Description& description, ClusterState& state) {
  TRIBUTARY_TRY(session.open());
  session.cluster() = session.cluster().with_timeout(kRegionTimeout);
  TRIBUTARY_ASSIGN(state.health, summarize_health(session));
  const Metadata& metadata = state.health->metadata;
  TRIBUTARY_TRY(check_cluster_id(metadata, *state.described));
  if (std::ssize(metadata.brokers) < state.described->size.brokers)
    state.faults.push_back(fmt::format("{} of its {} brokers are running", metadata.brokers.size(),
                                       state.described->size.brokers));
  if (!state.health->fault.empty()) state.faults.push_back(state.health->fault);
  add_link_states(session, state);
  add_archive_state(session, state);
  compare_topics(state);
  add_comparison(session, description, state);
  return {};
}

ClusterState read_cluster_state(const GlobalOptions& options, const platform::Description& description,
                                const platform::Cluster& cluster, const Login& login) {
  Session session;
  session.report.pass_to(nullptr);
  aim_at(session, options, cluster, login);
  ClusterState state{&cluster};
  for (const platform::Declaration& described : cluster.links) {
    LinkStatus& link = state.links.emplace_back();
    link.name = described.name;
    link.state = "unknown";
  }
  if (const Status read = fill_cluster_state(session, description, state); !read)
    state.faults.push_back(read.error().message);
  if (!session.report.failed() || !state.faults.empty()) return state;
  for (const Remark& remark : session.report.remarks()) state.faults.push_back(remark.text);
  return state;
}

}  // namespace

std::vector<ClusterState> read_platform(const GlobalOptions& options,
                                        const platform::Description& description,
                                        const std::vector<Login>& logins) {
  std::vector<std::future<ClusterState>> asked(logins.size());
  for (size_t i = 0; i < logins.size(); ++i)
    asked[i] = std::async(std::launch::async, [&, i] {
      return read_cluster_state(options, description, description.clusters[i], logins[i]);
    });
  std::vector<ClusterState> states;
  std::ranges::transform(asked, std::back_inserter(states), [](auto& answer) { return answer.get(); });
  for (ClusterState& target : states) {
    for (const ClusterState& source : states) compare_copies(source, target);
  }
  return states;
}

}  // namespace tributary::cli
