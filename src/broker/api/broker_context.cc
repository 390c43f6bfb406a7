#include "api/broker_context.h"

#include "api/fetch_session.h"
#include "archive/archive_cache.h"
#include "cluster/cluster_member.h"
#include "cluster/directory_reports.h"
#include "cluster/isr_proposals.h"
#include "cluster/peer_survey.h"
#include "cluster/remote_controller.h"
#include "groups/groups_context.h"
#include "partitions/log_cleaner.h"
#include "partitions/partition_manager.h"
#include "partitions/replica_moves.h"
#include "shard/shard.h"
#include "transactions/producer_ids.h"

namespace tributary::broker {

BrokerContext::BrokerContext(const ContextOptions& options)
    : ArchiveContext(options), auto_create_topics(options.values.get_bool("auto.create.topics.enable")) {}

void BrokerContext::prepare_for_produces() {
  validation_pool.emplace(shards.size());
  produce_states.reserve(shards.size());
  for (const auto& shard : shards) {
    const auto post = [&there = *shard](net::Work work) { there.post(std::move(work)); };
    produce_states.push_back({{}, {}, ValidationQueue(*validation_pool, post)});
  }
}

// Unfinished work may hold connections, partitions and requests of any shard. So all of it is destroyed
// before the first shard is.
BrokerContext::~BrokerContext() {
  request_memory.call_when_freed(nullptr);
  partial_frame_memory.call_when_freed(nullptr);
  peer_survey.reset();
  isr_proposals.reset();
  directory_reports.reset();
  remote_controller.reset();
  member.reset();
  metadata_source.reset();
  if (archive_cache) archive_cache->drop_handlers();
  if (validation_pool) validation_pool->drop_handlers();
  produce_states.clear();
  read_pool.drop_handlers();
  disk_pool.drop_handlers();
  name_pool.drop_handlers();
  control.drop_handlers();
  coordinators.drop_handlers();
  producer_ids.reset();
  replica_moves.reset();
  cleaner.reset();
  partitions.reset();
  for (auto& shard : shards) shard->release();
  fetch_sessions.reset();  // the sessions return their watches to the shards
  shards.clear();
}

}  // namespace tributary::broker
