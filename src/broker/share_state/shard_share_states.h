// The share coordinators of one shard, and the way from this shard to any share coordinator. Runs on the
// shard's thread. Any thread may read the probe.
#pragma once
#include "coordinators/batch_sender.h"
#include "coordinators/shard_coordinators.h"
#include "share_state/share_state_host.h"
#include "share_state/share_state_service.h"

namespace tributary::broker {

struct ShareStateProbe : share::CoordinatorProbe {
  Counter retries;
  Counter failures;
};

class ShardShareStates final : public ShardHosts<ShareStateHost> {
 public:
  ShardShareStates(Shard& shard, ShareStateService& service);

  // Asks the key's coordinator, on whichever broker, and creates __share_group_state if necessary. It tries
  // again after retriable errors, for share.coordinator.write.timeout.ms. `done` runs once on this shard,
  // never within the call; if the shard stops first, it is destroyed without a call. Commands that are under
  // way together may arrive in any order.
  //
  // A write that has failed may be stored nevertheless. Of what kRead finds, only the state epoch, the start
  // and the batches come from another broker.
  void send(share::Command command, share::Done done);
  // Asks this broker's coordinator once, on whichever shard. `done` runs on this one, perhaps within the
  // call.
  void ask_here(share::Command command, share::Done done);

  void on_image(const control::ImagePtr& before, const control::ImagePtr& now) override;
  void stop() override;
  void release() override;

  const share::CoordinatorConfig& config() const { return config_; }
  ShareStateProbe& probe() { return probe_; }

 private:
  struct Errand;
  using ErrandPtr = std::shared_ptr<Errand>;

  std::shared_ptr<CoordinatorHost> make_host(replica::Partition& partition) override;
  void ask_here(std::string_view key, share::Command command, share::Done done);
  void attempt(const ErrandPtr& errand);
  void create_topic();
  void answered(const ErrandPtr& errand, share::Outcome outcome);
  void note_failure(const share::Key& key, const share::Outcome& outcome);
  void retry_all();

  ShareStateService& service_;
  const share::CoordinatorConfig config_;
  ShareStateProbe probe_;
  std::map<share::Verb, BatchSender> senders_;
  std::vector<ErrandPtr> paused_;  // until the timer fires, or there is a new image
  net::TimerQueue::Handle retry_;
  net::RateLimit failures_log_;
  bool is_creating_topic_ = false;
  bool stopped_ = false;
};

}  // namespace tributary::broker
