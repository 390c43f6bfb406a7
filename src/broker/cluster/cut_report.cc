#include "cluster/cut_report.h"

#include "cluster/metadata_source.h"
#include "shard/endpoint.h"
#include "tributary/base/countdown.h"
#include "tributary/base/json.h"
#include "tributary/config/resolve.h"
#include "tributary/net/reachability.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::milliseconds kCutPatience{1500};  // TCP sends two SYNs in this time

struct CutTarget {
  NodeId node;
  std::string_view role;
  Endpoint address;
};

struct CutSearch {
  std::function<void(std::vector<std::string>)> done;
  std::vector<std::string> cuts;
  Countdown checks;
};

std::vector<CutTarget> cut_targets(ClusterContext& context) {
  std::vector<CutTarget> targets;
  MetadataSource& source = *context.metadata_source;
  for (const quorum::Voter& voter : source.quorum().describe(context.clock.wall_ms()).nodes) {
    if (!voter.endpoints.empty()) targets.push_back({voter.id, "controller", voter.endpoints.front()});
  }
  const control::ImagePtr image = source.follower().image();
  if (image && config::has_role(*context.values, "broker")) {
    for (const auto& [id, broker] : image->brokers()) {
      const auto* at = endpoint_on(*broker, context.inter_broker_listener);
      if (!broker->fenced && at != nullptr) targets.push_back({id, "broker", {"", at->host, at->port}});
    }
  }
  std::erase_if(targets, [&](const CutTarget& target) { return target.node == context.node_id; });
  return targets;
}

std::string cut_json(const CutTarget& target) {
  return json_text(nlohmann::json{{"node", raw(target.node)},
                                  {"role", target.role},
                                  {"address", join_address(target.address.host, target.address.port)}});
}

}  // namespace

void ask_cuts(ClusterContext& context, std::function<void(std::vector<std::string>)> done) {
  net::post(context.control, [&context, done = std::move(done)]() mutable {
    const std::vector<CutTarget> targets = cut_targets(context);
    if (targets.empty()) return done({});
    const auto search =
        std::make_shared<CutSearch>(CutSearch{std::move(done), {}, Countdown(targets.size())});
    for (const CutTarget& target : targets) {
      net::check_for_cut(context.control, target.address, kCutPatience, [search, target](bool is_cut) {
        if (is_cut) search->cuts.push_back(cut_json(target));
        if (search->checks.finish_one()) search->done(std::move(search->cuts));
      });
    }
  });
}

}  // namespace tributary::broker
