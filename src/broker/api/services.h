// The service of each folder, lowest first. Each gets those that it uses; only the handlers of the APIs and
// Broker see them all.
#pragma once
#include "activity/traffic_sampler.h"
#include "api/api_service.h"
#include "archive/archive_service.h"
#include "controller/controller_service.h"
#include "declarations/declaration_keeper.h"
#include "erasures/erasure_service.h"
#include "security/node_security.h"
#include "share_state/share_state_service.h"
#include "shares/share_service.h"
#include "tables/table_service.h"
#include "telemetry/client_metrics.h"
#include "transactions/transaction_service.h"
#include "tributary/broker/broker.h"

namespace tributary::broker {

struct Services {
  explicit Services(const BrokerOptions& options);
  ~Services();

  const size_t shard_count;
  Disks disks;
  Node node;
  NodeSecurity security{node};
  ClusterService cluster;
  NodeChecks health{cluster};
  ControllerService controller;
  PartitionService partitions{cluster, disks};
  Coordinators coordinators{partitions};
  ShareStateService share_states{node, coordinators};
  GroupService groups{partitions, coordinators};
  TransactionService transactions{cluster, coordinators};
  TrafficSampler activity{node, shard_count};
  ClientMetrics client_metrics{node};
  SchemaService schemas{node, [this] { return links.hold.reason(); }};
  LinkService links{groups, schemas};
  ArchiveService archive{links};
  TableService tables{archive};
  ErasureService erasures{tables};
  ShareService shares{node};
  DeclarationKeeper declarations{cluster};
  ApiService apis;
};

}  // namespace tributary::broker
