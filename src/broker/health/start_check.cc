#include "health/start_check.h"

#include "cluster/metadata_source.h"
#include "shard/health_report.h"
#include "tributary/config/resolve.h"
#include "tributary/control/access_rules.h"

namespace tributary::broker {
namespace {

constexpr std::string_view kStartNotChecked = "start_not_checked";
constexpr const char* kLateCheck = "late";
constexpr int kMostReads = 2;  // one may have begun before the last change

}  // namespace

StartCheck::StartCheck(ClusterContext& context, NextStartReader::Load load, const PeerProbes& running,
                       std::function<void()> on_progress)
    : context_(context),
      running_(running),
      on_progress_(std::move(on_progress)),
      has_files_(load != nullptr),
      reader_(std::move(load), context.values) {}

void StartCheck::read_files(std::chrono::milliseconds most_age) {
  if (!has_files_ || reads_ == kMostReads) return;
  ++reads_;
  const int64_t now_ns = context_.clock.monotonic_ns();
  const bool is_forced = std::chrono::nanoseconds(now_ns - loaded_ns_) >= most_age;
  if (is_forced) loaded_ns_ = now_ns;
  net::post(reader_thread_, [this, is_forced] {
    net::post(context_.control, [this, next = reader_.read(is_forced)]() mutable {
      --reads_;
      if (next) take(*std::move(next));
      on_progress_();
    });
  });
}

void StartCheck::take(NextStart next) {
  if (!next.values) {
    rehearsal_.reset();
  } else if (!rehearsal_ || next.stamp != next_.stamp) {
    rehearsal_ = std::make_shared<PeerProbes>(context_, next.routes, true, on_progress_);
    rehearsal_->follow_cluster();
    rehearsal_->run();
  }
  next_ = std::move(next);
}

void StartCheck::note_visitor(PeerId id, Visitor visitor) { visitors_[id] = std::move(visitor); }

std::string StartCheck::identity_fault(const config::Values& next) const {
  const std::string cluster = next.get_string("cluster.id");
  if (!cluster.empty() && cluster != context_.cluster_id)
    return fmt::format("cluster.id is {}, but the data belongs to cluster {}", cluster, context_.cluster_id);
  if (next.is_set("node.id") && next.get_int("node.id") >= 0 &&
      next.get_int("node.id") != raw(context_.node_id))
    return fmt::format("node.id is {}, but the data belongs to node {}", next.get_int("node.id"),
                       raw(context_.node_id));
  const control::ImagePtr image = context_.metadata_source->follower().image();
  if (image && image->rules().size() > 0 && !control::accepts_rules(next))
    return "the cluster has ACLs, but authorizer.class.name is not set";
  return "";
}

// A peer that does not answer says something about the files only if it answers the present credentials.
std::string StartCheck::rehearsal_fault() const {
  using enum ProbedPeer::Outcome;
  for (const auto& [id, peer] : rehearsal_->peers()) {
    const auto now = running_.peers().find(id);
    const bool answers = now != running_.peers().end() && now->second.outcome == kAdmitted;
    if (peer.outcome == kRefused || (peer.outcome == kUnanswered && answers))
      return fmt::format("it could not work with {} {}: {}", id.role(), raw(id.node), peer.cause);
  }
  return "";
}

std::string StartCheck::visitor_fault(const config::Values& next) const {
  const control::ImagePtr image = context_.metadata_source->follower().image();
  for (const auto& [id, visitor] : visitors_) {
    const auto broker = image ? image->find_broker(id.node) : nullptr;
    const bool is_member = (broker && !broker->fenced) || running_.peers().contains({false, id.node});
    if (!is_member || !config::has_role(next, id.role())) continue;
    const std::string why = why_shut_out(visitor, *context_.values, next, image ? &image->rules() : nullptr);
    if (!why.empty()) return fmt::format("it would shut out node {}: {}", raw(id.node), why);
  }
  return "";
}

std::string StartCheck::find_fault() const {
  if (!next_.values) return next_.fault;
  std::string fault = identity_fault(*next_.values);
  if (fault.empty()) fault = rehearsal_fault();
  return fault.empty() ? visitor_fault(*next_.values) : fault;
}

void StartCheck::publish() {
  HealthProblems& problems = context_.problems;
  const std::string fault = find_fault();
  has_fault_ = !fault.empty();
  if (is_settled()) problems.clear(kStartNotChecked, kLateCheck);
  if (has_fault_ && next_.is_unsure) {
    problems.raise(
        {std::string(kStartNotChecked), "",
         fmt::format("this process cannot tell whether the node would start again: {}. A new program or "
                     "a new variable may mend that; run tributaryd --check-config as the service would",
                     fault),
         HealthProblem::Severity::kWarning});
  } else {
    problems.clear(kStartNotChecked);
  }
  if (has_fault_ && !next_.is_unsure) {
    problems.raise(
        {std::string(kStartCheck), "",
         fmt::format("this node would not come back with its files as they are now: {}. Correct them "
                     "before it stops",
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
  context_.problems.raise(
      {std::string(kStartNotChecked), kLateCheck,
       "this node has not finished the check of its files. If that lasts, look at the disk "
       "that has them, and at DNS",
       HealthProblem::Severity::kWarning});
}

}  // namespace tributary::broker
