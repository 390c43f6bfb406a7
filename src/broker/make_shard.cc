#include "make_shard.h"

#include "archive/archived_producers.h"
#include "archive/shard_archive.h"
#include "groups/shard_groups.h"
#include "links/shard_links.h"
#include "replication/shard_replicas.h"
#include "transactions/shard_transactions.h"

namespace tributary::broker {

namespace {

std::unique_ptr<Shard> make_shard(BrokerContext& context, size_t index) {
  auto shard = std::make_unique<Shard>(context, index);
  auto groups = std::make_unique<ShardGroups>(*shard);
  auto transactions = std::make_unique<ShardTransactions>(*shard);
  auto archive = std::make_unique<ShardArchive>(*shard);
  auto links = std::make_unique<ShardLinks>(*shard);
  auto replicas = std::make_unique<ShardReplicas>(*shard, find_archived_producers);
  ShardParts parts;
  parts.groups = groups.get();
  parts.transactions = transactions.get();
  parts.coordinators = {groups.get(), transactions.get()};
  parts.archive = archive.get();
  parts.links = links.get();
  parts.roles = parts.replicas = replicas.get();
  parts.all.push_back(std::move(groups));
  parts.all.push_back(std::move(transactions));
  parts.all.push_back(std::move(links));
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

void make_shards(BrokerContext& context, size_t count) {
  spdlog::info("shards: {} (network.threads); sharing of threads: {}", count,
               context.values->get_string("network.threads.sharing"));
  std::vector<net::ShardLoop*> loops;
  loops.reserve(count);
  for (size_t i = 0; i < count; ++i)
    loops.push_back(&context.shards.emplace_back(make_shard(context, i))->loop());
  context.shard_threads = std::make_unique<net::ShardThreads>(std::move(loops), sharing_of(*context.values));
}

}  // namespace tributary::broker
