#include "controller/seed_survey.h"

#include "tributary/net/executors.h"

#include "controller/introductions.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {
namespace {

constexpr int64_t kSeedTimeoutMs = 1000;

}  // namespace

// The request names a node, so that the active controller hands out no id. It names no cluster, so that it
// changes no decision of a node that is still forming one.
SeedSurvey::SeedSurvey(const net::Peers& controllers, std::string cluster_id, NodeId self)
    : controllers_(controllers), cluster_id_(std::move(cluster_id)) {
  request_.node_id = raw(self);
}

void SeedSurvey::ask(const std::vector<Endpoint>& addresses, Done done) {
  done_ = std::move(done);
  awaited_ = addresses.size() + 1;
  net::post(controllers_.context, [this] { take({}, nullptr); });  // ends a survey without addresses
  for (const Endpoint& address : addresses) {
    channels_.push_back(controllers_.channel("survey"));
    channels_.back()->call<wire::FindFoundersResponse>(
        address, request_, kSeedTimeoutMs,
        [this, address](const wire::FindFoundersResponse* response) { take(address, response); });
  }
}

void SeedSurvey::take(const Endpoint& asked, const wire::FindFoundersResponse* response) {
  if (!done_) return;
  if (response != nullptr && (!response->is_member || response->cluster_id == cluster_id_)) {
    const auto lost = wire::find_own_tag(response->unknown_tags, wire::kNoMajorityTag);
    answers_.push_back({asked, introduction_from(*response, asked.name).node,
                        wire::find_own_tag(response->unknown_tags, wire::kShortLogTag).has_value(),
                        lost ? std::string(as_text(*lost)) : ""});
  }
  if (--awaited_ > 0) return;
  channels_.clear();
  std::exchange(done_, nullptr)(std::exchange(answers_, {}));
}

void SeedSurvey::close() {
  done_ = nullptr;
  for (const auto& channel : std::exchange(channels_, {})) channel->close();
}

std::vector<Endpoint> addresses_of(const std::vector<quorum::Voter>& voters,
                                   const std::vector<Endpoint>& servers) {
  std::vector<Endpoint> all;
  const auto add = [&all](const Endpoint& address) {
    const auto is_same = [&](const Endpoint& known) { return is_same_address(known, address); };
    if (address.port != 0 && std::ranges::none_of(all, is_same)) all.push_back(address);
  };
  for (const quorum::Voter& voter : voters) {
    if (!voter.endpoints.empty()) add(voter.endpoints.front());
  }
  std::ranges::for_each(servers, add);
  return all;
}

}  // namespace tributary::broker
