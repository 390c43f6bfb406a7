#include "sim/quorum/run.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/quorum/digest.h"

namespace tributary::sim {

using quorum::Frame;

namespace {
constexpr int64_t kHealedWithin = 20'000;
}

QuorumRun::QuorumRun(SimWorld& world, const QuorumProfile& profile)
    : world_(world), random_(world.random), profile_(profile) {
  for (size_t i = 1; i <= profile_.founders + profile_.others; ++i)
    nodes_.push_back(std::make_unique<QuorumNode>(*this, NodeId{static_cast<int32_t>(i)}, random_.next()));
  world.add(*this);
}

std::vector<quorum::Voter> QuorumRun::founders_for(const QuorumNode& node) const {
  std::vector<quorum::Voter> founders;
  const bool joins = raw(node.id()) > static_cast<int32_t>(profile_.founders);
  if (joins || node.directory_id() != node.first_directory_id()) return founders;
  for (size_t i = 0; i < profile_.founders; ++i) {
    const QuorumNode& one = *nodes_[i];
    founders.push_back(
        {one.id(), one.first_directory_id(), {{"CONTROLLER", fmt::format("node-{}", i + 1), 1}}});
  }
  return founders;
}

// Names that lead to wherever the node is.
std::vector<Endpoint> QuorumRun::bootstrap_for(const QuorumNode& node) const {
  std::vector<Endpoint> servers;
  for (const auto& other : nodes_) {
    if (other.get() != &node) servers.push_back({{}, other->endpoint().host, 0});
  }
  return servers;
}

std::unique_ptr<StateMachine> QuorumRun::make_state(QuorumNode&) { return std::make_unique<QuorumDigest>(); }

bool QuorumRun::run(int milliseconds) {
  trace(fmt::format("{} founders, {} others", profile_.founders, profile_.others));
  for (auto& node : nodes_) after(static_cast<int64_t>(random_.below(50)), [&node] { node->start(); });
  const int64_t end = now() + milliseconds;
  while (now() < end && !has_failed()) world_.turn();
  if (!has_failed()) heal();
  counts_.hit(QuorumSeen::kMilliseconds, static_cast<uint64_t>(now()));
  return !has_failed();
}

void QuorumRun::live() {
  for (auto& node : nodes_) node->live();
  if (world_.healing) return;
  if (random_.one_in(4)) produce();
  play_faults();
}

// ---- the network

QuorumNode* QuorumRun::find(const Endpoint& at) {
  for (auto& node : nodes_) {
    const Endpoint own = node->endpoint();
    if (own.host == at.host && (at.port == 0 || at.port == own.port)) return node.get();
  }
  return nullptr;
}

int64_t QuorumRun::latency() {
  const bool late = !world_.healing && profile_.late > 0 && random_.one_in(profile_.late);
  return 1 + static_cast<int64_t>(random_.below(late ? 200 : 4));
}

bool QuorumRun::is_cut(NodeId from, NodeId to) const {
  const auto until = cut_until_.find({from, to});
  return until != cut_until_.end() && until->second > now();
}

bool QuorumRun::is_lost(const QuorumNode& from, const QuorumNode& to) {
  const bool lost =
      is_cut(from.id(), to.id()) || (!world_.healing && profile_.lost > 0 && random_.one_in(profile_.lost));
  if (lost) seen(QuorumSeen::kMessagesLost);
  return lost;
}

void QuorumRun::send(QuorumNode& from, uint64_t id, const Endpoint& to, const Frame& request) {
  QuorumNode* target = find(to);
  if (target == nullptr || is_lost(from, *target)) return;
  deliver(from, from.incarnation(), id, *target, request);
  if (world_.healing || profile_.repeated == 0 || !random_.one_in(profile_.repeated)) return;
  seen(QuorumSeen::kMessagesRepeated);
  deliver(from, from.incarnation(), id, *target, request);
}

// A process that is paused finds what came meanwhile when it goes on.
void QuorumRun::deliver(QuorumNode& from, uint64_t incarnation, uint64_t id, QuorumNode& to,
                        const Frame& request) {
  after(latency(), [this, &from, &to, id, request, mine = incarnation] {
    seen(QuorumSeen::kMessages);
    if (!to.is_up()) return;
    if (to.is_paused()) return deliver(from, mine, id, to, request);
    to.receive(request, [this, &from, &to, id, mine](const Frame& response) {
      if (is_lost(to, from)) return;
      after(latency(), [&from, id, response, mine] {
        if (from.is_up() && from.incarnation() == mine && !from.is_paused())
          from.receive_response(id, response);
      });
    });
  });
}

// ---- the end

void QuorumRun::heal() {
  world_.healing = true;
  cut_until_.clear();
  for (auto& node : nodes_) {
    node->pause_until(0);
    node->disk().memory().limit_space(UINT64_MAX);
    node->disk().memory().fail_operations(0, 0, Errc::kIo);
    node->disk().memory().crash_at(UINT64_MAX);
  }
  const int64_t end = now() + kHealedWithin;
  while (now() < end && !has_failed()) {
    world_.turn();
    if (now() % 50 == 0 && is_healed()) return;
  }
  if (has_failed()) return;
  describe();
  fail("the quorum does not recover");
}

QuorumNode* QuorumRun::leader_of_equals() {
  QuorumNode* leader = any_leader();
  if (leader == nullptr || !std::ranges::all_of(nodes_, [](const auto& node) { return node->is_up(); }))
    return nullptr;
  const Offset end = leader->raft().end_offset();
  const bool alike = std::ranges::all_of(
      nodes_, [&](const auto& node) { return node->applied() == end && node->digest() == leader->digest(); });
  return alike ? leader : nullptr;
}

// All have the same and a new record comes to all of them.
bool QuorumRun::is_healed() {
  QuorumNode* leader = leader_of_equals();
  if (leader == nullptr || committed_.empty()) return false;
  if (committed_.rbegin()->first >= healed_at_ && healed_at_ > 0) return true;
  leader->append({"healed"});
  if (healed_at_ == 0 && leader->is_up()) healed_at_ = leader->raft().end_offset();
  return false;
}

void QuorumRun::describe() {
  for (const auto& node : nodes_) {
    if (!node->is_up()) {
      fmt::print(stderr, "node {} is down\n", raw(node->id()));
      continue;
    }
    const auto& raft = node->raft();
    fmt::print(stderr, "node {} follows {} in epoch {}, applied {} of {}, high watermark {}{}{}: {} {}\n",
               raw(node->id()), raw(raft.leader().leader), raw(raft.leader().epoch), node->applied(),
               raft.end_offset(), raft.high_watermark(), raft.is_voter() ? ", voter" : "",
               raft.status().is_copy ? ", a copy" : "", raft.status().loss, node->raft().take_fault());
  }
}

}  // namespace tributary::sim
