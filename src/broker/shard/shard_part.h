// What the other folders keep on every shard besides its partitions. A shard notifies its parts in the order
// in which they were added. All calls are made on the shard's thread.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "tributary/control/image.h"
#include "tributary/replica/partition.h"
#include "tributary/replica/standing.h"

namespace tributary::broker {

class ShardPart {
 public:
  virtual ~ShardPart() = default;
  virtual void start() {}
  virtual void on_image(const control::ImagePtr& /*before*/, const control::ImagePtr& /*now*/) {}
  virtual void on_deleted_topics(const std::shared_ptr<const std::vector<std::string>>& /*names*/) {}
  virtual void on_added(replica::Partition& /*partition*/) {}  // before it has its role
  virtual void on_role(replica::Partition& /*partition*/) {}   // the leader or the leader epoch has changed
  virtual void on_config(replica::Partition& /*partition*/) {}
  virtual void on_removing(replica::Partition& /*partition*/) {}
  // The shard changes its thread. Shards that move together all get the first call before any leaves.
  virtual void before_move() {}
  virtual void after_move() {}
  virtual void stop() {}  // no shard accepts requests any more
  // The threads of all shards have ended. The partitions are destroyed after this.
  virtual void release() { stop(); }
};

// The role of a replica in one revision of the metadata.
struct ReplicaRole {
  NodeId leader = kNoNode;
  replica::PartitionRegistration state;
};
ReplicaRole role_of(const control::PartitionImage& partition);

struct TopicThrottles;

// The part that leads and follows partitions.
class ReplicaRoles : public ShardPart, public replica::ReplicaEnvironment {
 public:
  virtual void set_role(replica::Partition& partition, const ReplicaRole& role) = 0;
  virtual void set_throttles(const Uuid& topic, TopicThrottles throttles) = 0;
  virtual void set_standing(replica::Standing standing) = 0;
  virtual bool is_replaced() const = 0;  // other brokers have taken over its partitions
};

}  // namespace tributary::broker
