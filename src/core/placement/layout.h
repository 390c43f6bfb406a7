// Where the replicas are in a plan, and the loads that follow from that. Brokers are named by their index, in
// the order of their ids.
#pragma once
#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <set>

#include "tributary/placement/planner.h"

namespace tributary::placement {

using Node = uint32_t;
using Nodes = boost::container::small_vector<Node, 4>;

inline bool has(const Nodes& nodes, Node node) { return std::ranges::find(nodes, node) != nodes.end(); }

class Layout {
 public:
  struct Part {
    uint32_t topic = 0;
    int64_t bytes = 0;
    Nodes replicas, adding, removing;
    Nodes stored;  // these have its records now
    bool needs_archive = false;

    bool is_moving() const { return !adding.empty() || !removing.empty(); }
  };
  struct Share {
    int32_t replicas = 0, leaders = 0;
  };

  Layout(std::vector<Broker> given, std::span<const Partition> partitions);

  Node size() const { return static_cast<Node>(brokers.size()); }
  Node find(int32_t id) const;  // size() if it is not known
  Nodes find(const Replicas& ids) const;
  Replicas ids_of(const Nodes& nodes) const;
  // What a broker has of a topic.
  Share& share(uint32_t topic, Node node) { return shares_[size_t{topic} * size() + node]; }
  // Brokers with the same rack have the same zone. So do all without one.
  uint32_t zone_of(Node node) const { return zones_[node]; }
  // Returns how many of the replicas, without `except`, can fail together with this broker.
  int neighbours(const Part& part, Node node, Node except) const {
    if (brokers[node].rack.empty()) return 0;
    return static_cast<int>(std::ranges::count_if(
        part.replicas, [&](Node other) { return other != except && zones_[other] == zones_[node]; }));
  }

  bool takes_replicas(Node node) const { return brokers[node].is_running && !brokers[node].is_drained; }
  bool may_take(const Part& part, Node node) const {
    return takes_replicas(node) && !has(part.replicas, node) &&
           (!part.needs_archive || brokers[node].reads_archive);
  }
  bool has_room(const Part& part, Node node, int64_t percent) const;
  // Returns the bytes of logs with which the broker's disks would be this full. It can be negative.
  int64_t bytes_at(Node node, int64_t percent) const;

  // Calls change(), which edits the replicas, and keeps the loads right.
  template <typename Change>
  void edit(Part& part, Change change) {
    count(part, -1);
    change();
    count(part, 1);
  }
  void replace(Part& part, Node from, Node to) {
    edit(part, [&] { std::ranges::replace(part.replicas, from, to); });
  }
  void count(const Part& part, int sign);

  std::vector<Broker> brokers;
  std::vector<Part> parts;
  uint32_t topics = 1, zones = 0;
  int64_t balancing_limit = kFullAfterBalancing;  // in percent
  std::set<Node> short_of_room;

 private:
  std::vector<uint32_t> zones_;
  std::vector<Share> shares_;
  std::vector<int64_t> stored_, incoming_;  // bytes
};

}  // namespace tributary::placement
