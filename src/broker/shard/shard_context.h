// The part of the shared context that every shard needs: this node's identity, its settings, and the threads
// for blocking work. The folders that build on this one extend it with what they own; BrokerContext has
// everything. Created once, before any shard runs. Members that change later say how they are synchronized.
#pragma once
#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "shard/api.h"
#include "shard/health_problems.h"
#include "tributary/base/uuid.h"
#include "tributary/config/values.h"
#include "tributary/net/net_context.h"
#include "tributary/net/peer_channel.h"
#include "tributary/net/shard_threads.h"

namespace tributary::broker {

class AccessControl;
class AnonymousClients;
class NodeSecurity;
class QuotaMeters;
class Request;
class Shard;

struct ContextOptions {
  const config::Values& values;
  const ApiTable& apis;
  const ApiTable& controller_apis;
  const Clock& clock;  // outlives the context
  net::Limits limits;
  size_t memory_limit;
  size_t disk_threads;
};

struct ShardContext : net::NetContext {
  // The current settings; a reload replaces the object. For the control thread, and for main before the
  // threads run. Shards have their own pointer to it.
  std::shared_ptr<const config::Values> values;
  const std::string region;
  const bool has_authorizer;
  const bool is_single_node;  // this node is a cluster of its own
  NodeId node_id{1};
  std::string cluster_id;
  std::vector<net::BoundListener> listeners;
  std::string inter_broker_listener;
  NodeSecurity* security = nullptr;             // defined in the next folder
  client::Security to_brokers, to_controllers;  // how this node connects to the others
  const std::unique_ptr<QuotaMeters> quota_meters;
  const std::unique_ptr<AnonymousClients> anonymous_clients;
  const ApiTable& apis;
  const ApiTable& controller_apis;  // on the controllers' listeners
  // Forwards a request to the cluster's active controller.
  std::function<void(std::shared_ptr<Request>, ByteView frame)> forward_to_controller;
  std::vector<std::unique_ptr<Shard>> shards;
  std::unique_ptr<net::ShardThreads> shard_threads;
  // The control thread, which runs the controller and may block on its disk.
  net::EventLoop control;
  const std::unique_ptr<AccessControl> access_control;
  net::RateLimit storage_log;
  HealthProblems problems;

  explicit ShardContext(const ContextOptions& options);
  ~ShardContext();

  net::Peers brokers() { return {control, to_brokers}; }
  net::Peers controllers() { return {control, to_controllers}; }
  size_t shard_of(const Uuid& topic, int32_t partition) const {
    return (UuidHash{}(topic) + static_cast<size_t>(partition)) % shards.size();
  }
};

}  // namespace tributary::broker
