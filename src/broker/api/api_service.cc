#include "api/api_service.h"

#include "api/fetch_session.h"
#include "shard/shard.h"

namespace tributary::broker {

ApiService::ApiService(Node& node, size_t shards, uint64_t seed)
    : auto_create_topics(node.values->get_bool("auto.create.topics.enable")),
      validation_pool(shards),
      inflation_pool(node.inflation_pool) {
  constexpr int64_t kSessionEvictionMs = 120'000;
  constexpr size_t kBytesOfSessionPartition = 1024;  // about a quarter of that with a short name
  fetch_sessions = std::make_unique<FetchSessionCache>(
      static_cast<size_t>(node.values->get_long("max.incremental.fetch.session.cache.slots")),
      node.network.request_memory.limit() / kBytesOfSessionPartition, kSessionEvictionMs, seed);
  produce_states.reserve(shards);
  for (size_t i = 0; i < shards; ++i) {
    const auto post = [&node, i](net::Work work) { node.shards[i]->post(std::move(work)); };
    produce_states.push_back({{}, {}, ValidationQueue(validation_pool, node.inflation_pool, post)});
  }
}

ApiService::~ApiService() = default;

void ApiService::release() {
  validation_pool.drop_handlers();
  inflation_pool.drop_handlers();
  produce_states.clear();
}

}  // namespace tributary::broker
