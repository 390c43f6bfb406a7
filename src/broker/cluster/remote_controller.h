// The active controller of this node's cluster, in this process or another. Clients' requests for it are
// forwarded in an Envelope (KIP-590); this node's own requests go there too. They are sent one after another
// over one connection, each to the node that is the controller at that moment. If there is none, or if it has
// just changed, the request is retried until its time is up. If there is none for long, this node itself
// describes the quorum. Control thread, except for forward().
#pragma once
#include <deque>
#include <memory>
#include <set>
#include "tributary/net/timer.h"

#include "cluster/cluster_member.h"
#include "cluster/cluster_service.h"
#include "cluster/controller_access.h"
#include "shard/request.h"
#include "tributary/wire/messages/delete_topics.h"
#include "tributary/wire/messages/envelope.h"

namespace tributary::broker {

bool is_under_kafkas_controllers(const Shard& shard);

class RemoteController final : public ControllerAccess {
 public:
  // Both must outlive this object.
  RemoteController(ClusterService& cluster, ClusterMember& member);

  // Call this on the request's shard. `frame` is the request as it arrived, or a part of it, without its
  // length. The response's body is sent to the client, or passed to `then` on that shard.
  using Then = std::function<void(Request& request, ByteView body)>;
  void forward(RequestPtr request, ByteView frame, Then then = nullptr);
  void create_topics(wire::CreateTopicsRequest request, TopicsMade done) override;
  // The same with a client's rights and quota.
  struct Client {
    security::Caller caller;
    std::string id;
  };
  void create_topics_for(const Client& client, wire::CreateTopicsRequest request, TopicsMade done);
  void create_partitions(wire::CreatePartitionsRequest request, PartitionsMade done) override;
  using TopicsDeleted = std::function<void(const wire::DeleteTopicsResponse*)>;
  void delete_topics(wire::DeleteTopicsRequest request, TopicsDeleted done);
  void alter_configs(wire::IncrementalAlterConfigsRequest request, ConfigsAltered done) override;
  void allocate_producer_ids(IdsGiven done) override;
  // Links and automatic creation leave these topics out, because they are declared with settings of their
  // own.
  void reserve_topics(std::set<std::string, std::less<>> names) { reserved_ = std::move(names); }
  // Sends a request that the previous controller does not answer soon to the new one.
  void follow_controller();
  void close();

 private:
  template <typename Request, typename Response>
  struct Call;
  struct Enveloped;
  struct Forwarded;

  template <typename Request, typename Response>
  void attempt(std::shared_ptr<Call<Request, Response>> call);
  void begin_next();
  template <typename Request, typename Response>
  void again(std::shared_ptr<Call<Request, Response>> call);
  template <typename Request, typename Response>
  std::shared_ptr<Call<Request, Response>> make_call(Request request,
                                                     std::function<void(const Response*)> done);
  void answer(const std::shared_ptr<Forwarded>& forwarded, const wire::EnvelopeResponse* response);
  // Returns null if no topic is left.
  TopicsMade claim_topics(wire::CreateTopicsRequest& request, TopicsMade done);
  bool describe_quorum(const RequestPtr& request) const;

  ClusterService& cluster_;
  Node& node_ = cluster_.node;
  ClusterMember& member_;
  std::shared_ptr<net::PeerChannel> channel_;
  std::optional<Endpoint> asked_;                // while a request to it is in progress
  std::deque<std::function<void()>> attempts_;   // wait for that request to end
  net::Timer wait_;                              // with a node that no longer is the controller
  std::set<std::string, std::less<>> creating_;  // topics with an unanswered request
  std::set<std::string, std::less<>> reserved_;
  bool closed_ = false;
};

}  // namespace tributary::broker
