#include "health/start_check.h"

#include <ranges>

#include "security/node_security.h"
#include "shard/health_report.h"
#include "tributary/config/resolve.h"
#include "tributary/control/access_rules.h"
#include "tributary/control/readiness.h"
#include "tributary/security/rule_text.h"

namespace tributary::broker {
namespace {

constexpr std::string_view kStartNotChecked = "start_not_checked";
constexpr const char* kLateCheck = "late";
constexpr int kMostReads = 2;  // one may have begun before the last change

}  // namespace

StartCheck::StartCheck(ClusterService& cluster, NextStartReader::Files files, const PeerProbes& running,
                       std::function<void()> on_progress)
    : cluster_(cluster),
      running_(running),
      on_progress_(std::move(on_progress)),
      has_files_(files.load != nullptr),
      reader_(std::move(files), cluster.node.values) {}

void StartCheck::read_files(std::chrono::milliseconds most_age) {
  if (!has_files_ || reads_ == kMostReads) return;
  ++reads_;
  const int64_t now_ns = node_.clock.monotonic_ns();
  const bool is_forced = std::chrono::nanoseconds(now_ns - loaded_ns_) >= most_age;
  if (is_forced) loaded_ns_ = now_ns;
  net::post(reader_thread_, [this, is_forced, has_moved_on = node_.security->tls().changes() > 0] {
    net::post(node_.control, [this, next = reader_.read(is_forced, has_moved_on)]() mutable {
      --reads_;
      const bool is_new = next.has_value();
      if (is_new) take(*std::move(next));
      const control::ImagePtr image = cluster_.metadata_source->follower().image();
      const uint64_t rules = image ? image->rules().fingerprint() : 0;
      if (std::exchange(rules_, rules) != rules || is_new) {
        for (auto& [id, visitor] : visitors_) judge(visitor);
      }
      on_progress_();
    });
  });
}

void StartCheck::take(NextStart next) {
  if (!next.values) {
    rehearsal_.reset();
  } else if (!rehearsal_ || next.stamp != next_.stamp) {
    rehearsal_ = std::make_shared<PeerProbes>(cluster_, next.routes, true, on_progress_);
    rehearsal_->follow_cluster();
    rehearsal_->run();
  }
  next_ = std::move(next);
}

void StartCheck::note_visitor(PeerId id, Visitor visitor) { judge(visitors_[id] = {std::move(visitor)}); }

void StartCheck::judge(JudgedVisitor& visitor) const {
  const control::ImagePtr image = cluster_.metadata_source->follower().image();
  visitor.why_shut_out =
      next_.values ? why_shut_out(visitor, *next_.values, image ? &image->rules() : nullptr) : StartFault{};
}

std::string StartCheck::identity_fault(const config::Values& next) const {
  const std::string cluster = next.get_string("cluster.id");
  if (!cluster.empty() && cluster != node_.cluster_id)
    return fmt::format("cluster.id is {}, but the data belongs to cluster {}", cluster, node_.cluster_id);
  if (next.is_set("node.id") && next.get_int("node.id") >= 0 && next.get_int("node.id") != raw(node_.node_id))
    return fmt::format("node.id is {}, but the data belongs to node {}", next.get_int("node.id"),
                       raw(node_.node_id));
  const control::ImagePtr image = cluster_.metadata_source->follower().image();
  if (image && image->rules().size() > 0 && !control::accepts_rules(next))
    return "the cluster has ACLs, but authorizer.class.name is not set";
  return "";
}

std::string StartCheck::role_fault(const config::Values& next) const {
  const auto drops = [&](const char* role) {
    return config::has_role(*node_.values, role) && !config::has_role(next, role);
  };
  if (node_.is_single_node || config::is_single_node(next)) return "";
  if (drops("controller") &&
      std::ranges::count(cluster_.metadata_source->quorum().describe(node_.clock.wall_ms()).nodes,
                         node_.node_id, &quorum::Voter::id) > 0)
    return "it is a voter, but process.roles does not include controller; see: tributary quorum remove";
  const control::ImagePtr image = cluster_.metadata_source->follower().image();
  if (drops("broker") && image && control::has_own_replica(*image, node_.node_id))
    return "it has replicas, but process.roles does not include broker; see: tributary broker decommission";
  return "";
}

// A peer that does not answer says something about the files only if it answers the present credentials. Of
// the seeds, one is enough.
StartFault StartCheck::rehearsal_fault() const {
  using enum ProbedPeer::Outcome;
  const auto is_seed = [](const auto& peer) { return peer.first.is_seed(); };
  auto seeds = rehearsal_->peers() | std::views::filter(is_seed);
  const bool finds_none = !seeds.empty() && std::ranges::all_of(seeds, [](const auto& seed) {
    return seed.second.outcome == kUnanswered;
  });
  for (const auto& [id, peer] : rehearsal_->peers()) {
    const auto now = running_.peers().find(id);
    const bool answers = now != running_.peers().end() && now->second.outcome == kAdmitted;
    if (peer.outcome == kRefused || (peer.outcome == kUnanswered && answers && !id.is_seed()))
      return {fmt::format("it would fail to connect to {} {}: {}", id.role(),
                          id.is_seed() ? peer.address.host : std::to_string(raw(id.node)), peer.cause),
              peer.failed_authentication};
    if (finds_none && answers && !id.is_broker)
      return {"no address in controller.quorum.bootstrap.servers leads to a controller: " +
                  seeds.front().second.cause,
              seeds.front().second.failed_authentication};
  }
  return {};
}

bool StartCheck::is_member(NodeId node) const {
  const control::ImagePtr image = cluster_.metadata_source->follower().image();
  const auto broker = image ? image->find_broker(node) : nullptr;
  return (broker && !broker->fenced) || running_.peers().contains({false, node});
}

StartFault StartCheck::visitor_fault(const config::Values& next) const {
  for (const auto& [id, visitor] : visitors_) {
    if (!visitor.why_shut_out.text.empty() && is_member(id.node) && config::has_role(next, id.role()))
      return {fmt::format("it would reject connections from node {}: {}", raw(id.node),
                          visitor.why_shut_out.text),
              visitor.why_shut_out.is_of_credentials};
  }
  return {};
}

// Another password is allowed: nodes that share one have to get it one after the other.
std::string StartCheck::lockout_by(const config::Values& reloaded) const {
  for (const auto& [id, visitor] : visitors_) {
    if (is_member(id.node) && loses_its_user(visitor, reloaded))
      return fmt::format(
          "node {} authenticates on listener {} as {}, but that user is no longer in the configuration",
          raw(id.node), visitor.listener, security::shown(visitor.caller.principal.text));
  }
  return "";
}

StartFault StartCheck::find_fault() const {
  if (!next_.values) return {next_.fault};
  StartFault fault{identity_fault(*next_.values)};
  if (fault.text.empty()) fault = {role_fault(*next_.values)};
  if (fault.text.empty()) fault = rehearsal_fault();
  return fault.text.empty() ? visitor_fault(*next_.values) : fault;
}

void StartCheck::publish() {
  HealthProblems& problems = node_.problems;
  const StartFault found = find_fault();
  const std::string& fault = found.text;
  has_fault_ = !fault.empty();
  if (is_settled()) problems.clear(kStartNotChecked, kLateCheck);
  const bool is_unsure = next_.is_unsure || (next_.has_login_from_variable && found.is_of_credentials);
  if (has_fault_ && is_unsure) {
    problems.raise({std::string(kStartNotChecked), "",
                    fmt::format("cannot verify that this node would restart: {}. If this is intended, run "
                                "tributaryd --check-config in the service's environment, and pass "
                                "--no-start-check to tributary broker can-stop",
                                fault),
                    HealthProblem::Severity::kWarning});
  } else {
    problems.clear(kStartNotChecked);
  }
  if (has_fault_ && !is_unsure) {
    problems.raise({std::string(kStartCheck), "",
                    fmt::format("this node would fail to restart with its current configuration and files: "
                                "{}; fix this before you stop the node",
                                fault)});
  } else if (is_settled()) {
    problems.clear(kStartCheck);
  }
}

void StartCheck::note_delay() {
  const auto is_open = [&](const auto& peer) {
    const auto now = running_.peers().find(peer.first);
    return peer.second.outcome == ProbedPeer::Outcome::kUntried &&
           (now == running_.peers().end() || now->second.is_settled());
  };
  if (reads_ == 0 && (!rehearsal_ || std::ranges::none_of(rehearsal_->peers(), is_open))) return;
  node_.problems.raise({std::string(kStartNotChecked), kLateCheck,
                        "this node has not finished checking that it can restart. If this persists, check "
                        "the disk that holds its configuration files, DNS, and the CPU load",
                        HealthProblem::Severity::kWarning});
}

}  // namespace tributary::broker
