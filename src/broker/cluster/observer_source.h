// Follows the metadata log of controllers that are other nodes.
#pragma once
#include <memory>
#include "tributary/net/timer.h"

#include "cluster/metadata_source.h"
#include "tributary/base/clock.h"
#include "tributary/net/peer_channel.h"
#include "tributary/quorum/observer.h"
#include "tributary/wire/messages/find_founders.h"

namespace tributary::broker {

class ObserverSource final : public MetadataSource {
 public:
  ObserverSource(const net::Peers& controllers, quorum::ObserverOptions options,
                 control::ReplayOptions replay, const Clock& clock);

  Status open() override;
  void start() override { follow(); }
  control::MetadataFollower& follower() override { return follower_; }
  quorum::Quorum& quorum() override { return *observer_; }
  std::optional<Endpoint> controller() const override { return observer_->leader_endpoint(); }
  bool caught_up() const override { return observer_->caught_up(); }
  Status close() override;

 private:
  void follow();
  void introduce_cluster();
  void check_role();
  template <typename Response>
  void take(const Response* response);
  int64_t now_ms() const { return clock_.monotonic_ns() / 1'000'000; }

  const quorum::ObserverOptions options_;
  const Clock& clock_;
  control::MetadataFollower follower_;
  std::unique_ptr<quorum::Observer> observer_;
  std::shared_ptr<net::PeerChannel> channel_;
  net::Timer timer_;
  std::optional<quorum::Observer::OutgoingRequest> sent_;
  wire::FindFoundersRequest introduction_;
  bool talks_to_founder_ = false;  // an empty node that has no cluster yet
  bool ended_ = false;
};

}  // namespace tributary::broker
