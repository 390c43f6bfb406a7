#include "controller/auto_join.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>

namespace tributary::broker {
namespace {

constexpr int64_t kPauseMs = 500;
constexpr int64_t kTimeoutMs = 5000;

JoinPlan::Racks racks_of(const control::ImagePtr& image) {
  JoinPlan::Racks racks;
  if (!image) return racks;
  for (const auto& [id, broker] : image->brokers()) {
    if (broker->rack) racks[raw(id)] = *broker->rack;
  }
  return racks;
}

NodeId voter_at(const wire::DescribeQuorumResponse& response, const std::vector<Endpoint>& addresses) {
  for (const auto& node : response.nodes) {
    for (const auto& listener : node.listeners) {
      const Endpoint listed{std::string(listener.name), std::string(listener.host), listener.port};
      if (std::ranges::find(addresses, listed) != addresses.end()) return NodeId{node.node_id};
    }
  }
  return kNoNode;
}

}  // namespace

AutoJoin::AutoJoin(const net::Peers& controllers, JoinOptions options, std::string cluster_id, int64_t now_ms)
    : options_(std::move(options)),
      cluster_id_(std::move(cluster_id)),
      plan_(options_, now_ms),
      channel_(controllers.channel("voter")) {
  auto& topic = describe_.topics.emplace_back();
  topic.topic_name = "__cluster_metadata";
  topic.partitions.emplace_back();
}

void AutoJoin::close() { channel_->close(); }

void AutoJoin::claim(const std::optional<Endpoint>& leader, const Quorum& quorum,
                     const control::ImagePtr& image, int64_t now_ms) {
  if (std::exchange(quorum_, quorum) != quorum) next_ms_ = now_ms;
  if (!leader || asking_ || now_ms < next_ms_) return;
  now_ms_ = now_ms;
  next_ms_ = INT64_MAX;
  asking_ = true;
  leader_ = *leader;
  image_ = image;
  channel_->call<wire::DescribeQuorumResponse>(
      leader_, describe_, kTimeoutMs,
      [this](const wire::DescribeQuorumResponse* response) { take(response); });
}

// The quorum may have changed in the meantime. Then the leader is asked again at once.
void AutoJoin::end(int64_t again_ms) {
  asking_ = false;
  next_ms_ = std::min(next_ms_, again_ms);
}

void AutoJoin::take(const wire::DescribeQuorumResponse* response) {
  const control::ImagePtr image = std::exchange(image_, nullptr);
  const bool whole =
      response != nullptr && !response->topics.empty() && !response->topics[0].partitions.empty();
  if (!whole || response->topics[0].partitions[0].error_code != wire::ErrorCode::kNone)
    return end(now_ms_ + kPauseMs);
  const JoinPlan::Quorum& quorum = response->topics[0].partitions[0];
  step_ = plan_.decide(quorum, racks_of(image), now_ms_, voter_at(*response, options_.self.endpoints));
  if (!missing_voter_.empty()) note_missing_voter(plan_.unheard_voter(quorum));
  if (!step_.note.empty()) tell(step_.note);
  step_.changes.empty() ? end(step_.again_ms) : change_next();
}

void AutoJoin::note_missing_voter(NodeId unheard) {
  missing_voter_.clear();
  if (unheard == kNoNode) return;
  missing_voter_ = fmt::format(
      "this node is not a voter yet, and voter {0} is unresponsive. Start node {0}, or wait until this node "
      "replaces it (lost.broker.replacement.delay.ms), or run: tributary quorum remove {0}",
      raw(unheard));
  step_.again_ms = std::min(step_.again_ms, now_ms_ + kPauseMs);
}

std::string AutoJoin::obstacle() const {
  return told_.empty() ? "it is asking to join; do not stop any other controller until it has joined" : told_;
}

void AutoJoin::change_next() {
  if (step_.changes.empty()) return end(now_ms_ + kPauseMs);
  const JoinPlan::Change next = step_.changes.front();
  step_.changes.erase(step_.changes.begin());
  next == JoinPlan::Change::kAdd ? add() : remove();
}

void AutoJoin::remove() {
  remove_.cluster_id = cluster_id_;
  remove_.voter_id = step_.old->replica_id;
  remove_.voter_directory_id = step_.old->replica_directory_id;
  channel_->call<wire::RemoveRaftVoterResponse>(
      leader_, remove_, kTimeoutMs, [this](const wire::RemoveRaftVoterResponse* response) {
        finish(fmt::format("removed lost node {} from the controller quorum", remove_.voter_id),
               fmt::format("cannot remove node {} from the controller quorum yet", remove_.voter_id),
               response);
      });
}

void AutoJoin::add() {
  add_.cluster_id = cluster_id_;
  add_.timeout_ms = kTimeoutMs;
  add_.voter_id = raw(options_.self.id);
  add_.voter_directory_id = options_.self.directory_id;
  add_.listeners.clear();
  for (const Endpoint& endpoint : options_.self.endpoints)
    add_.listeners.push_back({endpoint.name, endpoint.host, endpoint.port, {}});
  channel_->call<wire::AddRaftVoterResponse>(
      leader_, add_, kTimeoutMs + kPauseMs, [this](const wire::AddRaftVoterResponse* response) {
        finish("this node has joined the controller quorum",
               "this node cannot join the controller quorum yet", response);
      });
}

template <typename Response>
void AutoJoin::finish(const std::string& done, const std::string& not_yet, const Response* response) {
  if (response == nullptr) return end(now_ms_ + kPauseMs);
  if (response->error_code == wire::ErrorCode::kNone) {
    tell(done);
    return change_next();
  }
  // Such errors are temporary, for example while another node is being added.
  tell(fmt::format("{}: {}", not_yet, response->error_message.value_or("")));
  end(now_ms_ + kPauseMs);
}

void AutoJoin::tell(std::string note) {
  if (note == told_) return;
  spdlog::info("{}", note);
  told_ = std::move(note);
}

}  // namespace tributary::broker
