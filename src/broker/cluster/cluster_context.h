// The part of the shared context that this folder adds: who controls the cluster's metadata, and how this
// node talks to them.
#pragma once
#include "shard/shard_context.h"
#include "tributary/control/image.h"

namespace tributary::broker {

class ClusterMember;
class ControllerAccess;
class DirectoryReports;
class IsrProposals;
class MetadataSource;
class NodeChecks;
class PeerSurvey;
class RemoteController;

struct ClusterContext : ShardContext {
  std::unique_ptr<MetadataSource> metadata_source;  // of `member`
  std::unique_ptr<ClusterMember> member;
  std::unique_ptr<RemoteController> remote_controller;
  std::unique_ptr<IsrProposals> isr_proposals;
  std::unique_ptr<DirectoryReports> directory_reports;
  std::unique_ptr<PeerSurvey> peer_survey;
  ControllerAccess* metadata = nullptr;  // `remote_controller`
  NodeChecks* checks = nullptr;          // defined in the next folder
  // Runs its argument when the shards have the newest image and its new logs are open. Control thread.
  std::function<void(std::function<void()>)> when_applied;
  // The epoch of this process's registration with the controllers; -1: none. It is never that of another
  // process that took over the id.
  std::atomic<int64_t> broker_epoch{-1};

  // Until this time (monotonic clock), no other broker can lead the partitions that this broker leads. Apache
  // Kafka's controllers do not promise this: with them, and on a single node, there is no limit.
  std::atomic<int64_t> leads_until_ms{INT64_MAX};
  bool may_lead(int64_t now_ns) const { return now_ns / 1'000'000 < leads_until_ms; }

  explicit ClusterContext(const ContextOptions& options);
  ~ClusterContext();
};

}  // namespace tributary::broker
