// Asks the addresses of controllers who runs there. Empty nodes answer, too. One thread: that of the
// io_context.
#pragma once
#include <functional>

#include "controller/majority.h"
#include "tributary/net/peer_channel.h"
#include "tributary/wire/messages/find_founders.h"

namespace tributary::broker {

class SeedSurvey {
 public:
  using Done = std::function<void(std::vector<PeerAnswer>)>;

  SeedSurvey(const net::Peers& controllers, std::string cluster_id, NodeId self);

  // Calls `done` with the answers, within a second. There is one survey at a time.
  void ask(const std::vector<Endpoint>& addresses, Done done);
  bool is_asking() const { return done_ != nullptr; }
  void close();  // `done` is not called any more

 private:
  void take(const Endpoint& asked, const wire::FindFoundersResponse* response);

  const net::Peers controllers_;
  const std::string cluster_id_;
  wire::FindFoundersRequest request_;
  std::vector<std::shared_ptr<net::PeerChannel>> channels_;
  size_t awaited_ = 0;
  std::vector<PeerAnswer> answers_;
  Done done_;
};

// Returns the addresses of the voters and of the servers, each once.
std::vector<Endpoint> addresses_of(const std::vector<quorum::Voter>& voters,
                                   const std::vector<Endpoint>& servers);

}  // namespace tributary::broker
