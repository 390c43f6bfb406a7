// What all parts of a broker share: its identity, clock, settings, shards, threads and problems. Members that
// change after the start say how they are synchronized.
#pragma once
#include <atomic>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <vector>
#include "shard/api.h"
#include "shard/health_problems.h"
#include "shard/job_pool.h"
#include "tributary/base/uuid.h"
#include "tributary/config/values.h"
#include "tributary/net/delays.h"
#include "tributary/net/net_context.h"
#include "tributary/net/peer_channel.h"
#include "tributary/net/shard_threads.h"
#include "tributary/net/timer.h"

namespace tributary::schema {
class Catalog;
}

namespace tributary::broker {

class AccessControl;
class AnonymousClients;
class NodeSecurity;
class QuotaMeters;
class Request;
class Shard;

struct NodeOptions {
  const config::Values& values;
  const ApiTable& apis;
  const ApiTable& controller_apis;
  const Clock& clock;  // outlives the node
  net::Limits limits;
  size_t memory_limit;
  size_t disk_threads;
};

struct Node {
  explicit Node(const NodeOptions& options);
  ~Node();

  net::Peers brokers() { return {control, to_brokers}; }
  net::Peers controllers() { return {control, to_controllers}; }
  size_t shard_of(const Uuid& topic, int32_t partition) const {
    return (UuidHash{}(topic) + static_cast<size_t>(partition)) % shards.size();
  }
  // Runs `work` on the control thread again and again, as long as that runs. Any thread.
  void every(int64_t interval_ms, std::function<void()> work);
  // Destroys the work that waits for the control thread and the pools. The shards' threads have ended.
  void drop_handlers();

  JobPool jobs;
  net::NetContext network;
  const Clock& clock = network.clock;
  net::WorkerPool& disk_pool = network.disk_pool;
  net::WorkerPool& read_pool = network.read_pool;
  net::WorkerPool inflation_pool{2};  // for decompression that is too long for a shard; it has a low priority
  // The current settings; a reload replaces the object. For the control thread, and for main before the
  // threads run. Shards have their own pointer to it.
  std::shared_ptr<const config::Values> values;
  const std::string region, rack;
  const bool has_authorizer;
  const bool is_single_node;  // this node is a cluster of its own
  NodeId node_id{1};
  std::string cluster_id;
  // Set during the start. From then on any thread may read the ids, and use the cluster's member and voter.
  std::atomic<bool> knows_cluster{false};
  std::vector<net::BoundListener> listeners;
  std::string inter_broker_listener;
  NodeSecurity* security = nullptr;  // defined in the next folder
  // Null without a schema registry. `known` never waits; `asking` reads the registry's topics after a miss.
  struct {
    schema::Catalog *known = nullptr, *asking = nullptr;
  } schemas;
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
  net::EventLoop control{1};
  net::Delays& delays = net::delays_of(control);
  const std::unique_ptr<AccessControl> access_control;
  net::RateLimit storage_log;
  HealthProblems problems;

 private:
  std::list<net::Timer> timers_;
};

}  // namespace tributary::broker
