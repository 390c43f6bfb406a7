#include "controller/voter_watch.h"

#include <fmt/format.h>

namespace tributary::broker {
namespace {

// Longer than an ordinary election.
constexpr int64_t kSurveyPauseMs = 3000;
constexpr int64_t kSyncsOfFailover = 15;

std::string describe_log(const quorum::VoterStatus& status, const std::string& log_dir) {
  if (!status.loss.empty()) {
    return status.loss +
           ". This node fetches the log again when the other controllers have elected a leader; "
           "start all of them";
  }
  if (!status.is_copy) return "";
  return fmt::format(
      "{} is a copy of this controller's directory, and may be older than the original. The node votes again "
      "when it has compared its metadata with the other controllers; start all of them",
      log_dir);
}

}  // namespace

VoterWatch::VoterWatch(const net::Peers& controllers, const quorum::RaftOptions& self, QuorumHealth& health,
                       std::function<void(Status)> on_checked)
    : self_(self),
      health_(health),
      on_checked_(std::move(on_checked)),
      original_(controllers, self.cluster_id, self.self.id),
      peers_(controllers, self.cluster_id, self.self.id) {}

void VoterWatch::close() {
  original_.close();
  peers_.close();
}

bool VoterWatch::may_act(const quorum::RaftNode& raft) {
  if (original_.is_asking()) return false;
  const auto& voters = raft.voters();
  const auto listed = std::ranges::find(voters, self_.self.directory_id, &quorum::Voter::directory_id);
  if (listed == voters.end() || listed->endpoints.empty() || self_.self.endpoints.empty()) return true;
  const Endpoint& address = listed->endpoints.front();
  if (is_same_address(address, self_.self.endpoints.front())) {
    left_address_.reset();
    return true;
  }
  if (left_address_ == address) return true;
  left_address_ = address;
  original_.ask({address}, [this](const auto& answers) { on_checked_(check_original(answers)); });
  return false;
}

// The old address may be another name of this node.
Status VoterWatch::check_original(const std::vector<PeerAnswer>& answers) const {
  if (answers.empty()) return {};
  const quorum::Voter& other = answers.front().node;
  if (other.directory_id != self_.self.directory_id ||
      is_same_address(other.endpoints.front(), self_.self.endpoints.front())) {
    return {};
  }
  return fail(Errc::kUnsupported,
              fmt::format("another process runs as controller {} at {}, with the same directory id: {} is a "
                          "copy of its data. To add this machine to the cluster, empty its data directories "
                          "and change or remove its node.id",
                          raw(other.id), join_address(other.endpoints[0].host, other.endpoints[0].port),
                          self_.store.log_dir));
}

void VoterWatch::look(const quorum::RaftNode& raft, int64_t now_ms) {
  using Kind = QuorumHealth::Kind;
  const quorum::VoterStatus status = raft.status();
  health_.set(Kind::kShortLog, describe_log(status, self_.store.log_dir));
  health_.set(Kind::kSlowDisk,
              status.slow_sync_ms == 0
                  ? ""
                  : fmt::format("the disk of the metadata log in {} is slow: a sync took {} ms. Elections "
                                "and metadata changes take longer; check the disk and the CPU limits, or set "
                                "metadata.log.dir to a dedicated disk",
                                self_.store.log_dir, status.slow_sync_ms));
  if (!status.hears_leader) return look_for_leader(raft, status, now_ms);
  surveyed_ms_.reset();
  report({});
}

void VoterWatch::look_for_leader(const quorum::RaftNode& raft, const quorum::VoterStatus& status,
                                 int64_t now_ms) {
  if (!surveyed_ms_) surveyed_ms_ = now_ms;
  const int64_t pause_ms = kSurveyPauseMs + kSyncsOfFailover * status.slow_sync_ms;
  if (now_ms < *surveyed_ms_ + pause_ms || peers_.is_asking()) return;
  surveyed_ms_ = now_ms;
  const PeerAnswer own{{}, self_.self, !status.loss.empty(), ""};
  peers_.ask(addresses_of(raft.voters(), self_.bootstrap),
             [this, own, voters = raft.voters()](std::vector<PeerAnswer> answers) {
               answers.push_back(own);
               if (surveyed_ms_) report(judge_majority(voters, answers));
             });
}

void VoterWatch::report(const MajorityVerdict& verdict) {
  health_.set(QuorumHealth::Kind::kLostMajority, verdict.is_lost ? verdict.text : "");
  health_.set(QuorumHealth::Kind::kNoController, verdict.is_lost ? "" : verdict.text);
}

}  // namespace tributary::broker
