#include "make_shard.h"

#include "archive/archived_producers.h"
#include "archive/shard_archive.h"
#include "groups/shard_groups.h"
#include "links/shard_links.h"
#include "replication/shard_replicas.h"
#include "share_state/shard_share_states.h"
#include "shares/shard_shares.h"
#include "transactions/shard_transactions.h"

namespace tributary::broker {

namespace {

std::unique_ptr<Shard> make_shard(Services& services, size_t index) {
  auto shard = std::make_unique<Shard>(services.node, index);
  auto share_states = std::make_unique<ShardShareStates>(*shard, services.share_states);
  auto groups = std::make_unique<ShardGroups>(*shard, services.groups);
  auto transactions = std::make_unique<ShardTransactions>(*shard, services.transactions);
  auto archive = std::make_unique<ShardArchive>(*shard, services.archive);
  auto links = std::make_unique<ShardLinks>(*shard, services.links);
  auto replicas = std::make_unique<ShardReplicas>(*shard, services.controller, services.partitions,
                                                  find_archived_producers);
  auto shares = std::make_unique<ShardShares>(*shard, services.shares, services.cluster, services.schemas);
  ShardParts parts;
  parts.share_states = share_states.get();
  parts.groups = groups.get();
  parts.transactions = transactions.get();
  parts.coordinators = {groups.get(), transactions.get(), share_states.get()};
  parts.archive = archive.get();
  parts.links = links.get();
  parts.shares = shares.get();
  parts.roles = parts.replicas = replicas.get();
  parts.traffic = &services.activity.traffic_of(index);
  parts.services = &services;
  parts.controller = &services.controller;
  parts.all.push_back(std::move(share_states));
  parts.all.push_back(std::move(groups));
  parts.all.push_back(std::move(transactions));
  parts.all.push_back(std::move(links));
  parts.all.push_back(std::move(shares));
  parts.all.push_back(std::move(archive));
  parts.all.push_back(std::move(replicas));
  shard->set_parts(std::move(parts));
  return shard;
}

net::Sharing sharing_of(const config::Values& values) {
  const std::string name = values.get_string("network.threads.sharing");
  if (name == "adaptive") return net::Sharing::kAdaptive;
  return name == "never" ? net::Sharing::kNever : net::Sharing::kRandom;
}

}  // namespace

void make_shards(Services& services) {
  const size_t count = services.shard_count;
  spdlog::info("shards: {} (network.threads); sharing of threads: {}", count,
               services.node.values->get_string("network.threads.sharing"));
  std::vector<net::ShardLoop*> loops;
  loops.reserve(count);
  for (size_t i = 0; i < count; ++i)
    loops.push_back(&services.node.shards.emplace_back(make_shard(services, i))->loop());
  services.node.shard_threads =
      std::make_unique<net::ShardThreads>(std::move(loops), sharing_of(*services.node.values));
}

}  // namespace tributary::broker
