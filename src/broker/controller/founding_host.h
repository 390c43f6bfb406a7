// Forms or finds the cluster of a node with an empty disk (quorum/founding.h). Before the broker opens its
// listeners, this serves the controllers' port and talks to the other founders.
#pragma once
#include <boost/asio/io_context.hpp>
#include <memory>
#include <vector>
#include "tributary/net/timer.h"

#include "cluster/seeds.h"
#include "controller/founding_listener.h"
#include "shard/node.h"
#include "tributary/base/mutex.h"
#include "tributary/config/resolve.h"
#include "tributary/net/peer_channel.h"
#include "tributary/quorum/founding.h"
#include "tributary/wire/messages/find_founders.h"

namespace tributary::broker {

class FoundingHost {
 public:
  // `on_waiting` is called once if the other founders do not come soon.
  explicit FoundingHost(std::function<void()> on_waiting) : on_waiting_(std::move(on_waiting)) {}

  // Returns when the cluster exists, or with kCancelled after cancel(). Fills in the addresses and the size
  // of `options`. A node that is no controller only joins, and listens on no port.
  Result<quorum::Founding::Outcome> run(Node& node, const config::Listeners& listeners,
                                        quorum::FoundingOptions options);
  void cancel();  // any thread
  // True once on_waiting was called, until run() ends or finds a cluster that exists. Any thread.
  bool waiting() const;
  // What run() waits for, once on_waiting was called. Any thread.
  std::optional<std::string> describe() const;

 private:
  struct Seed {
    Seed(const net::Peers& founders, Endpoint where)
        : endpoint(std::move(where)), channel(founders.channel("founding")), timer(founders.context) {}
    Endpoint endpoint;
    std::shared_ptr<net::PeerChannel> channel;
    net::Timer timer;
    wire::FindFoundersRequest request;
    quorum::Introduction told;  // what the request's views point into
    int failures = 0;
    std::string denial;  // of the last question
    bool asking = false;
    bool was_asked = false;  // it has answered, or failed to
    bool gone = false;       // DNS does not list it any more
  };
  using SeedPtr = std::shared_ptr<Seed>;

  void wait_for_founders();
  void tell_of_waiting();
  void wait_for_brokers();
  void answer(const wire::FindFoundersRequest& request, const FoundingListener::Respond& respond);
  void set_seeds(const std::vector<Endpoint>& endpoints);
  SeedPtr make_seed(const Endpoint& endpoint);
  void ask(const SeedPtr& seed);
  void ask_later(const SeedPtr& seed);
  void take(const SeedPtr& seed, const wire::FindFoundersResponse* response);
  // Ends the founding, or tells the others if this node has just promised something.
  void settle(Status taken);
  void note_denial(Seed& seed, std::string denial);
  void log_progress();
  void set_waiting(bool waiting);

  const std::function<void()> on_waiting_;
  mutable Mutex mutex_;
  bool waiting_ GUARDED_BY(mutex_) = false;
  std::string denial_ GUARDED_BY(mutex_);   // by a controller that refuses this node's certificate or login
  std::string joining_ GUARDED_BY(mutex_);  // why the node cannot join the cluster that it has found
  std::string lost_majority_;               // as a member of that cluster has explained it
  bool is_controller_ = false;
  std::string listener_name_;
  client::Security security_;
  boost::asio::io_context context_;
  net::Timer wait_{context_};
  net::Timer brokers_{context_};
  bool has_waited_ = false;  // and on_waiting is still to be called
  bool waits_for_brokers_ = false;
  std::optional<quorum::Founding> founding_;
  std::vector<SeedPtr> seeds_;
  std::optional<SeedSearch> search_;
  bool had_promised_ = false;
  std::string logged_;
  Status ended_ = fail(Errc::kCancelled, "startup was cancelled");
};

}  // namespace tributary::broker
