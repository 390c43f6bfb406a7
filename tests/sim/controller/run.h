// A cluster as its controllers see it: a quorum under the faults of quorum_sim whose nodes run the real
// control::QuorumController on real images, brokers that register, lead, stop, die and come back, and clients
// that change topics. All in one thread, from one seed.
//
// ControllerHistory says what must hold of each committed image and each answer. At the end, all faults
// healed, all brokers serve, all partitions that can have a leader have one, and no reassignment is left.
#pragma once
#include "sim/controller/broker.h"
#include "sim/controller/call.h"
#include "sim/controller/counts.h"
#include "sim/controller/history.h"
#include "sim/controller/process.h"
#include "sim/controller/profile.h"
#include "sim/quorum/run.h"

namespace tributary::sim {

class ControllerRun final : public QuorumRun {
 public:
  ControllerRun(SimWorld& world, const ControllerProfile& setup);

  ControllerBroker& broker_of(NodeId id) { return *brokers_[static_cast<size_t>(raw(id)) - 1]; }
  void live() override;
  const ControllerCounts& counts() const { return counts_; }

  // For the controllers and the brokers.
  const ControllerProfile& setup() const { return setup_; }
  const std::shared_ptr<const config::Values>& values() const { return values_; }
  ControllerHistory& history() { return history_; }
  Random& random() { return random_; }
  bool is_healing() const { return world_.healing; }
  using QuorumRun::happens;
  using QuorumRun::seen;
  void seen(ControllerSeen what) { counts_.hit(what); }
  std::unique_ptr<StateMachine> make_state(QuorumNode& node) override;
  control::ImagePtr image_of_any_node();
  bool knows_its_registration(const control::BrokerImage& broker) const;
  // A controller asks whether the broker's process lives.
  void call_at(QuorumNode& controller, const control::BrokerImage& broker);

  // Sends the request to the active controller, or to another node. `take` gets the response, unless one of
  // the two is lost.
  template <typename Request, typename Take>
  void ask(const Request& request, Take take) {
    send<Request>(encoded(request), std::function(std::move(take)));
  }
  // The request has come to this node.
  template <typename Request, typename Response>
  void serve(QuorumNode& node, const std::shared_ptr<const Bytes>& bytes,
             const std::function<void(const Response&)>& take);
  static ControllerProcess& controller_of(const QuorumNode& node) {
    return static_cast<ControllerProcess&>(node.state());
  }

 private:
  bool is_healed() override;
  void describe() override;
  void reassign(const control::TopicImage& topic);
  void elect_leaders(const control::TopicImage& topic, bool is_unclean);
  void ask_for_node_id();
  void produce() override;
  template <typename Request, typename Response>
  void send(Bytes request, const std::function<void(const Response&)>& take);
  // What still has to heal, one a line.
  std::string complaints(const control::Image& image) const;

  // clients.cc
  control::TopicPtr any_topic() const;
  std::vector<int32_t> any_brokers();
  void create_topic();
  void delete_topic(const control::TopicImage& topic);
  void add_partitions(const control::TopicImage& topic);
  void change_config(const control::TopicImage& topic);
  void unregister_broker();

  const ControllerProfile setup_;
  std::shared_ptr<const config::Values> values_;
  ControllerCounts counts_;
  ControllerHistory history_{*this};
  std::vector<std::unique_ptr<ControllerBroker>> brokers_;
  uint64_t names_ = 0;
};

template <typename Request, typename Response>
void ControllerRun::send(Bytes request, const std::function<void(const Response&)>& take) {
  const auto happens_now = [this](uint64_t one_in) { return !is_healing() && happens(one_in); };
  QuorumNode* leader = any_leader();
  QuorumNode& to = leader == nullptr || happens_now(setup_.wrong_node) ? any_node() : *leader;
  const auto bytes = std::make_shared<const Bytes>(std::move(request));
  seen(ControllerSeen::kRequests);
  for (int copies = happens_now(setup_.repeated) ? 2 : 1; copies > 0; --copies) {
    if (happens_now(setup_.lost)) continue;
    const int64_t delay =
        latency() + (happens_now(setup_.late) ? static_cast<int64_t>(random_.below(500)) : 0);
    after(delay, [this, &to, bytes, take] { serve<Request, Response>(to, bytes, take); });
  }
}

template <typename Request, typename Response>
void ControllerRun::serve(QuorumNode& node, const std::shared_ptr<const Bytes>& bytes,
                          const std::function<void(const Response&)>& take) {
  if (!node.is_up()) return;
  if (node.is_paused())
    return after(10, [this, &node, bytes, take] { serve<Request, Response>(node, bytes, take); });
  auto& controller = controller_of(node).controller();
  const auto served = std::make_shared<ServedRequest<Request>>(*bytes);
  controller.handle(served->message, {Request::kMaxVersion, served->arena, node.moment()},
                    [this, &controller, served, take](const Response& response) {
                      if (++served->answers > 1) fail("a request is answered twice");
                      const bool success = has_success(response);
                      seen(success ? ControllerSeen::kSuccesses : ControllerSeen::kRefusals);
                      if (success && !controller.is_active()) fail("a standby answers with success");
                      history_.check_answer(response);
                      after(latency(),
                            [answer = encoded(response), take] { take(decoded<Response>(answer)); });
                    });
  node.pump();
}

}  // namespace tributary::sim
