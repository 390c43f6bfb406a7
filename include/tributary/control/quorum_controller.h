// The controller of a cluster of any size. Each voter of the metadata quorum has one, and the one on
// the quorum's leader is active. It works on an image of all records that it has written, and answers once
// they are committed. Records, their order and the errors are Kafka's, because Kafka's brokers replay them
// and act on them (KIP-500, KIP-631). It reads no clock and does no IO of its own. Control thread.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tributary/config/values.h"
#include "tributary/control/image_builder.h"
#include "tributary/quorum/raft_node.h"
#include "tributary/wire/arena.h"
#include "tributary/wire/messages/allocate_producer_ids.h"
#include "tributary/wire/messages/alter_client_quotas.h"
#include "tributary/wire/messages/alter_configs.h"
#include "tributary/wire/messages/alter_partition.h"
#include "tributary/wire/messages/alter_partition_reassignments.h"
#include "tributary/wire/messages/alter_user_scram_credentials.h"
#include "tributary/wire/messages/assign_replicas_to_dirs.h"
#include "tributary/wire/messages/broker_heartbeat.h"
#include "tributary/wire/messages/broker_registration.h"
#include "tributary/wire/messages/controller_registration.h"
#include "tributary/wire/messages/create_acls.h"
#include "tributary/wire/messages/create_partitions.h"
#include "tributary/wire/messages/create_topics.h"
#include "tributary/wire/messages/delete_acls.h"
#include "tributary/wire/messages/delete_topics.h"
#include "tributary/wire/messages/describe_quorum.h"
#include "tributary/wire/messages/elect_leaders.h"
#include "tributary/wire/messages/find_founders.h"
#include "tributary/wire/messages/incremental_alter_configs.h"
#include "tributary/wire/messages/list_partition_reassignments.h"
#include "tributary/wire/messages/unregister_broker.h"
#include "tributary/wire/messages/unregister_controller.h"
#include "tributary/wire/messages/update_features.h"

namespace tributary::control {

// The disks of a node that is the only one of its cluster.
struct SingleNode {
  std::vector<Uuid> log_directories;                          // new partitions are recorded in the first
  std::function<uint64_t(uint64_t partitions)> count_inodes;  // see inodes.h
};

struct QuorumControllerOptions {
  NodeId node_id = kNoNode;
  std::string cluster_id;
  std::shared_ptr<const config::Values> values;
  ReplayOptions replay;
  // If this is set, the controller has only the broker of its own process, and does nothing on its own.
  std::optional<SingleNode> single_node;
  // Returns the records that the directory was formatted with, if any. Called while the log has none.
  std::function<Result<std::vector<std::string>>()> read_bootstrap = [] {
    return std::vector<std::string>();
  };
  int64_t replace_after_ms = 600'000;  // a broker that is gone for so long is replaced by an empty one
  Random* random = nullptr;            // outlives the controller
  std::function<void(const std::string&)> on_note;  // gets what an operator should know, for the log
  std::function<void(std::string_view)> on_warning = [](std::string_view) {
  };  // gets what may surprise an operator
};

class QuorumController {
 public:
  // Is called once, at once or later. The response's views are valid during the call.
  template <typename Response>
  using Reply = std::function<void(const Response&)>;
  struct Call {
    int16_t version;
    wire::Arena& arena;  // like the request, it must live until the reply
    quorum::Moment now;
  };

  // `log` must outlive the controller.
  QuorumController(QuorumControllerOptions options, quorum::RaftNode& log);
  ~QuorumController();

  // This node leads the quorum. `image` has everything that is committed.
  void activate(const ImagePtr& image, bool in_transaction, quorum::Moment now);
  // Another node leads: requests that wait are refused with NOT_CONTROLLER.
  void deactivate();
  bool is_active() const;
  // Holds between calls, once the controller has been told who leads.
  void check_invariants() const;
  // Records up to `last` are committed.
  void on_commit(Offset last);

  void set_values(std::shared_ptr<const config::Values> values);
  const config::Values& values() const;
  // Fences brokers, and holds elections that are due.
  void tick(quorum::Moment now);
  int64_t wake_time() const;
  // Returns brokers that may be gone. If nothing listens at their address, call expire_broker(). If they
  // answer a request there, call note_answer().
  std::vector<std::shared_ptr<const BrokerImage>> take_suspects(quorum::Moment now);
  // Returns the broker if it is not fenced, else null.
  std::shared_ptr<const BrokerImage> find_unfenced(NodeId broker) const;
  // The broker's process is known to be gone: fences it as soon as the other brokers have answered.
  void expire_broker(NodeId broker, int64_t epoch, quorum::Moment now);
  // The broker is only busy: it gets more time for its next heartbeat.
  void note_answer(NodeId broker);

  void handle(const wire::BrokerRegistrationRequest& request, Call call,
              Reply<wire::BrokerRegistrationResponse> reply);
  void handle(const wire::BrokerHeartbeatRequest& request, Call call,
              Reply<wire::BrokerHeartbeatResponse> reply);
  void handle(const wire::ControllerRegistrationRequest& request, Call call,
              Reply<wire::ControllerRegistrationResponse> reply);
  void handle(const wire::AlterPartitionRequest& request, Call call,
              Reply<wire::AlterPartitionResponse> reply);
  void handle(const wire::AssignReplicasToDirsRequest& request, Call call,
              Reply<wire::AssignReplicasToDirsResponse> reply);
  void handle(const wire::AllocateProducerIdsRequest& request, Call call,
              Reply<wire::AllocateProducerIdsResponse> reply);
  void handle(const wire::CreateTopicsRequest& request, Call call, Reply<wire::CreateTopicsResponse> reply);
  void handle(const wire::DeleteTopicsRequest& request, Call call, Reply<wire::DeleteTopicsResponse> reply);
  void handle(const wire::CreatePartitionsRequest& request, Call call,
              Reply<wire::CreatePartitionsResponse> reply);
  void handle(const wire::CreateAclsRequest& request, Call call, Reply<wire::CreateAclsResponse> reply);
  void handle(const wire::DeleteAclsRequest& request, Call call, Reply<wire::DeleteAclsResponse> reply);
  void handle(const wire::AlterConfigsRequest& request, Call call, Reply<wire::AlterConfigsResponse> reply);
  void handle(const wire::IncrementalAlterConfigsRequest& request, Call call,
              Reply<wire::IncrementalAlterConfigsResponse> reply);
  void handle(const wire::AlterClientQuotasRequest& request, Call call,
              Reply<wire::AlterClientQuotasResponse> reply);
  void handle(const wire::AlterUserScramCredentialsRequest& request, Call call,
              Reply<wire::AlterUserScramCredentialsResponse> reply);
  void handle(const wire::ElectLeadersRequest& request, Call call, Reply<wire::ElectLeadersResponse> reply);
  void handle(const wire::AlterPartitionReassignmentsRequest& request, Call call,
              Reply<wire::AlterPartitionReassignmentsResponse> reply);
  void handle(const wire::ListPartitionReassignmentsRequest& request, Call call,
              Reply<wire::ListPartitionReassignmentsResponse> reply);
  void handle(const wire::UpdateFeaturesRequest& request, Call call,
              Reply<wire::UpdateFeaturesResponse> reply);
  void handle(const wire::UnregisterBrokerRequest& request, Call call,
              Reply<wire::UnregisterBrokerResponse> reply);
  void handle(const wire::UnregisterControllerRequest& request, Call call,
              Reply<wire::UnregisterControllerResponse> reply);
  void handle(const wire::DescribeQuorumRequest& request, Call call,
              const Reply<wire::DescribeQuorumResponse>& reply);
  // For CreateDelegationToken, RenewDelegationToken and ExpireDelegationToken. `caller` is a principal.
  template <typename Request, typename Response>
  void handle_token(const Request& request, std::string_view caller, Call call, Reply<Response> reply);
  // Offers a node id that no other node has or had.
  void handle(const wire::FindFoundersRequest& request, Call call, Reply<wire::FindFoundersResponse> reply);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// Returns the process that has registered as this controller, if any has.
std::optional<Uuid> registered_controller(const Image& image, NodeId controller);

}  // namespace tributary::control
