#include "leader_search.h"

#include "tributary/base/backoff.h"
#include "tributary/wire/own_tags.h"

#include <fmt/format.h>

#include <algorithm>

namespace tributary::quorum {
namespace {

constexpr int64_t kFirstBackoffMs = 20;  // controller.quorum.retry.backoff.ms
constexpr int64_t kLongestBackoffMs = 1000;
constexpr int kDoublings = 6;
constexpr int kFailuresOfAnAddress = 7;

}  // namespace

std::optional<Endpoint> endpoint_on(const std::string& listener, const std::vector<Endpoint>& endpoints) {
  const auto at = std::ranges::find(endpoints, listener, &Endpoint::name);
  return at == endpoints.end() ? std::nullopt : std::optional(*at);
}

std::string other_cluster_at(const Endpoint& server, const wire::UnknownTags& tags,
                             const std::string& own_cluster) {
  const auto told = wire::find_own_tag(tags, wire::kClusterIdTag);
  return fmt::format(
      "the controller at {} belongs to another cluster{}; this node belongs to cluster {}. Correct "
      "controller.quorum.bootstrap.servers",
      join_address(server.host, server.port), told ? fmt::format(", {:.64}", as_text(*told)) : "",
      own_cluster);
}

std::optional<Endpoint> LeaderSearch::endpoint_of(NodeId node) const {
  const auto voter = std::ranges::find(voters_, node, &Voter::id);
  return voter == voters_.end() ? std::nullopt : endpoint_on(listener_, voter->endpoints);
}

bool LeaderSearch::learn(LeaderAndEpoch said, const std::optional<Endpoint>& at) {
  const bool newer = said.epoch > epoch_;
  const bool completes = said.epoch == epoch_ && said.leader != kNoNode && !endpoint_;
  if (!newer && !completes) return false;
  epoch_ = said.epoch;
  leader_ = said.leader;
  endpoint_ = leader_ == kNoNode ? std::nullopt : at ? at : endpoint_of(leader_);
  if (endpoint_) not_before_ = 0;
  return newer || endpoint_.has_value();
}

void LeaderSearch::forget_leader() {
  leader_ = kNoNode;
  endpoint_.reset();
}

// Asks the configured servers first and then the voters that the log names, one after another. Any of them
// may have moved to another address.
const Endpoint& LeaderSearch::target() {
  if (endpoint_) return asked_ = *endpoint_;
  const size_t turn = next_server_++ % (bootstrap_.size() + voters_.size());
  const auto voter =
      turn < bootstrap_.size() ? std::nullopt : endpoint_of(voters_[turn - bootstrap_.size()].id);
  asked_ = voter ? *voter : bootstrap_[turn % bootstrap_.size()];
  return asked_;
}

void LeaderSearch::succeeded() {
  failures_ = 0;
  if (!endpoint_) endpoint_ = asked_;
}

void LeaderSearch::failed(int64_t now_ms) {
  const int64_t longest = std::min(doubled(kFirstBackoffMs, failures_, kDoublings), kLongestBackoffMs);
  if (++failures_ >= kFailuresOfAnAddress) endpoint_.reset();
  // The random part keeps members that lost the same leader from asking all at once.
  not_before_ =
      now_ms + longest / 2 + static_cast<int64_t>(random_.below(static_cast<uint64_t>(longest / 2)));
}

}  // namespace tributary::quorum
