// Producer ids, and the topic and the view of transactional ids.
#pragma once
#include "coordinators/coordinators.h"

namespace tributary::broker {

class ProducerIds;

class TransactionService {
 public:
  TransactionService(ClusterService& membership, Coordinators& coordinators);
  ~TransactionService();
  void open(const Uuid& metadata_directory);  // when the cluster is open
  void start();                               // when the broker serves clients

  ClusterService& cluster;
  Node& node = cluster.node;
  Coordinators::Kind& kind;
  CoordinatorTopic& topic = kind.topic;
  SharedView& view = kind.view;
  std::unique_ptr<ProducerIds> producer_ids;  // control thread
};

}  // namespace tributary::broker
