// What happens to the nodes of a QuorumRun: work, operators, faults.
#include <fmt/format.h>

#include <algorithm>

#include "sim/quorum/run.h"

namespace tributary::sim {

using quorum::RaftNode;

namespace {
// A leader still counts on a voter whose last messages are on their way, and for a fetch timeout after them.
constexpr int64_t kLossIsKnownAfter = 1000;
}  // namespace

// Also one that does not know yet that it was replaced.
QuorumNode* QuorumRun::any_leader() {
  std::vector<QuorumNode*> leaders;
  for (auto& node : nodes_) {
    if (node->leads() && !node->is_paused()) leaders.push_back(node.get());
  }
  return leaders.empty() ? nullptr : leaders[random_.below(leaders.size())];
}

void QuorumRun::produce() {
  QuorumNode* leader = any_leader();
  if (leader == nullptr) return;
  std::vector<std::string> values(1 + random_.below(3));
  for (std::string& value : values) value = fmt::format("{:0{}}", random_.below(1000), 1 + random_.below(80));
  leader->append(values);
}

void QuorumRun::play_faults() {
  if (happens(profile_.kill)) end(any_node(), QuorumNode::End::kKilled);
  if (happens(profile_.power_cut)) end(any_node(), QuorumNode::End::kPower);
  if (happens(profile_.power_of_all)) {
    for (auto& node : nodes_) end(*node, QuorumNode::End::kPower);
  }
  if (happens(profile_.cut_within_call)) {
    auto& disk = any_node().disk().memory();
    disk.crash_at(disk.operations() + random_.below(20));
  }
  if (happens(profile_.link_cut)) cut_link();
  if (happens(profile_.pause)) {
    seen(QuorumSeen::kPauses);
    any_node().pause_until(now() + 20 + static_cast<int64_t>(random_.below(400)));
  }
  if (happens(profile_.full_disk)) {
    QuorumNode& node = any_node();
    auto& disk = node.disk().memory();
    seen(QuorumSeen::kFullDisks);
    disk.limit_space(disk.used_space() + random_.below(1000));
    after(50 + static_cast<int64_t>(random_.below(300)),
          [&node] { node.disk().memory().limit_space(UINT64_MAX); });
  }
  if (happens(profile_.broken_disk)) {
    auto& disk = any_node().disk().memory();
    seen(QuorumSeen::kBrokenDisks);
    disk.fail_operations(disk.operations() + random_.below(12), 1 + random_.below(3), Errc::kIo);
  }
  if (happens(profile_.resign)) {
    if (QuorumNode* leader = any_leader()) {
      seen(QuorumSeen::kResignations);
      leader->resign();
    }
  }
  if (happens(profile_.voter_change)) change_voters();
  if (happens(profile_.disk_lost)) {
    if (QuorumNode& node = any_node(); may_lose_disk(node)) {
      seen(QuorumSeen::kDisksLost);
      trace(fmt::format("node {} loses its disk for ever", raw(node.id())));
      node.lose_disk();
      disk_lost_at_ = now();
      loss_seen_at_ = now() + (random_.one_in(2) ? 0 : kLossIsKnownAfter);
      restart(node);
    }
  }
  if (happens(profile_.log_lost)) lose_files();
  if (happens(profile_.backup)) any_node().back_up();
  if (happens(profile_.move)) {
    QuorumNode& node = any_node();
    if (!node.is_up()) return;
    end(node, QuorumNode::End::kKilled);
    node.move();
  }
}

void QuorumRun::lose_files() {
  QuorumNode& node = any_node();
  if (!may_lose_disk(node) || !node.raft().caught_up()) return;
  seen(QuorumSeen::kLogsLost);
  node.lose_files();
  restart(node);
}

void QuorumRun::before_start(QuorumNode& node) {
  if (node.has_backup() && !world_.healing && random_.one_in(2)) roll_back(node);
}

void QuorumRun::forget_backups() {
  for (auto& node : nodes_) node->forget_backup();
}

// The others may be down, cut off or behind.
void QuorumRun::roll_back(QuorumNode& node) {
  const auto others_are_whole = [&](const auto& one) {
    return (one->last_voters() == node.last_voters() || !one->was_voter()) &&
           !lost_voter(one->last_voters()) && (one.get() == &node || !one->lacks_records());
  };
  if (!node.has_backup() || node.last_voters().size() < 2 || !std::ranges::all_of(nodes_, others_are_whole))
    return;
  seen(QuorumSeen::kBackupsRestored);
  trace(fmt::format("the metadata of node {} is restored from a backup", raw(node.id())));
  node.restore_backup();
  // The node cannot remember these votes. Each epoch must still have one leader.
  std::erase_if(votes_, [&](const auto& vote) { return vote.first.second == node.directory_id(); });
}

bool QuorumRun::somebody_lacks_records() const {
  return std::ranges::any_of(nodes_, [](const auto& node) { return node->lacks_records(); });
}

void QuorumRun::end(QuorumNode& node, QuorumNode::End how) {
  if (!node.is_up()) return;
  seen(how == QuorumNode::End::kPower ? QuorumSeen::kPowerCuts : QuorumSeen::kKills);
  trace(fmt::format("node {} {}", raw(node.id()),
                    how == QuorumNode::End::kPower ? "loses power" : "is killed"));
  node.stop(how);
  restart(node);
}

void QuorumRun::restart(QuorumNode& node) {
  const int64_t pause = 5 + static_cast<int64_t>(random_.below(random_.one_in(4) ? 800 : 100));
  after(pause, [this, &node] {
    if (!node.is_up() && !has_failed()) node.start();
  });
}

void QuorumRun::cut_link() {
  const NodeId from = any_node().id(), to = any_node().id();
  seen(QuorumSeen::kLinksCut);
  cut_until_[{from, to}] = now() + 20 + static_cast<int64_t>(random_.below(500));
  if (random_.one_in(2)) cut_until_[{to, from}] = cut_until_[{from, to}];
}

// Mends all links, and cuts those between these nodes and the others.
void QuorumRun::split(const std::vector<NodeId>& side) {
  const int64_t until = now() + 200 + static_cast<int64_t>(random_.below(400));
  cut_until_.clear();
  for (const auto& other : nodes_) {
    if (std::ranges::find(side, other->id()) != side.end()) continue;
    for (const NodeId one : side) cut_until_[{one, other->id()}] = cut_until_[{other->id(), one}] = until;
  }
}

// Leaves the leader with one other node, and asks it for changes while it may have committed nothing yet.
void QuorumRun::disturb_new_leader(const QuorumNode& leader) {
  if (random_.one_in(2)) return;
  split({leader.id(), any_node().id()});
  for (int64_t delay = 5; delay < 50; delay += 5) {
    after(delay, [this] {
      if (!world_.healing) change_voters();
    });
  }
}

// The voter whose disk is gone, if there is one.
std::optional<quorum::Voter> QuorumRun::lost_voter(const std::vector<quorum::Voter>& voters) const {
  for (const quorum::Voter& voter : voters) {
    if (nodes_[static_cast<size_t>(raw(voter.id)) - 1]->directory_id() != voter.directory_id) return voter;
  }
  return std::nullopt;
}

// A quorum survives the loss of one disk at a time, while no change of the voters is under way.
bool QuorumRun::may_lose_disk(const QuorumNode& node) const {
  if (!node.is_up() || somebody_lacks_records()) return false;
  const auto voters = node.raft().describe(0).nodes;
  return voters.size() >= 3 && !lost_voter(voters) && std::ranges::all_of(nodes_, [&](const auto& one) {
           return one->is_up() && one->raft().describe(0).nodes == voters;
         });
}

// An operator, who often replaces a lost voter first. At other times, the leader has to refuse to remove a
// voter that the others need.
void QuorumRun::change_voters() {
  QuorumNode* leader = any_leader();
  if (leader == nullptr || now() < loss_seen_at_ || somebody_lacks_records()) return;
  const QuorumNode& changed = any_node();
  const auto voters = leader->raft().describe(0).nodes;
  const auto voter = std::ranges::find(voters, changed.id(), &quorum::Voter::id);
  const bool careful = now() < disk_lost_at_ + kLossIsKnownAfter || random_.one_in(2);
  const auto lost = careful ? lost_voter(voters) : std::nullopt;
  const bool removes = lost || voter != voters.end();
  const NodeId id = lost ? lost->id : changed.id();
  const Endpoint at = changed.endpoint();
  RaftNode::Request request;
  if (removes) {
    wire::RemoveRaftVoterRequest remove;
    remove.cluster_id = "cluster";
    remove.voter_id = raw(id);
    remove.voter_directory_id = lost ? lost->directory_id : voter->directory_id;
    request = remove;
  } else {
    wire::AddRaftVoterRequest add;
    add.cluster_id = "cluster";
    add.voter_id = raw(id);
    add.voter_directory_id = changed.directory_id();
    add.listeners.push_back({"CONTROLLER", at.host, at.port, {}});
    add.timeout_ms = 200;
    add.ack_when_committed = random_.one_in(2);
    request = add;
  }
  if (profile_.splits && random_.one_in(2))
    return send_lonely_change(*leader, quorum::pack(request), removes, id);
  send_change(*leader, quorum::pack(request), removes, id);
}

// If the leader writes the change, it is cut off before anybody fetches it.
void QuorumRun::send_lonely_change(QuorumNode& leader, const quorum::Frame& request, bool removes,
                                   NodeId id) {
  const auto cuts = cut_until_;
  const Offset end = leader.raft().end_offset();
  split({leader.id()});
  send_change(leader, request, removes, id);
  if (!leader.is_up() || leader.raft().end_offset() == end) cut_until_ = cuts;
}

void QuorumRun::send_change(QuorumNode& leader, const quorum::Frame& request, bool removes, NodeId id) {
  const bool itself = id == leader.id();
  trace(fmt::format("node {} is to {} voter {}", raw(leader.id()), removes ? "remove" : "add", raw(id)));
  leader.receive(request, [this, removes, itself](const quorum::Frame& frame) {
    const auto response = quorum::unpack<RaftNode::Response>(frame);
    const auto error = std::visit([](const auto& one) { return one.error_code; }, response);
    trace(fmt::format("the change ends with {}", wire::error_name(error)));
    if (removes && error == wire::ErrorCode::kInvalidRequest) seen(QuorumSeen::kRemovalsRefused);
    if (error != wire::ErrorCode::kNone) return;
    forget_backups();
    seen(removes ? QuorumSeen::kVotersRemoved : QuorumSeen::kVotersAdded);
    if (itself) seen(QuorumSeen::kLeadersRemoved);
  });
}

}  // namespace tributary::sim
