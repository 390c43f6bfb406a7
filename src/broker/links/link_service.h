// The links to other clusters.
#pragma once
#include "groups/group_service.h"
#include "links/hold.h"
#include "schemas/schema_service.h"

namespace tributary::broker {

class Links;

class LinkService {
 public:
  LinkService(GroupService& group_service, SchemaService& schema_service);
  ~LinkService();
  void start();  // when the cluster is open, and before any thread runs
  void stop();   // when the control thread has ended

  GroupService& groups;
  SchemaService& schemas;
  ClusterService& cluster = groups.partitions.cluster;
  Node& node = cluster.node;
  std::unique_ptr<Links> agents;  // control thread
  Hold hold;
  bool has_archive = false;  // set before any thread runs
};

}  // namespace tributary::broker
