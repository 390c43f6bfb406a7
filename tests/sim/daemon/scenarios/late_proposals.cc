// A leader's request for other in-sync replicas times out, and reaches the controller after its retry.
#include "scenarios/site.h"
#include "tributary/wire/messages/alter_partition.h"
#include "world/in_sync.h"

namespace tributary::sim::daemon::late_proposals {
namespace {

using wire::ErrorCode;

// Broker 1 leads, and broker 3 is not in sync. Both hang from then on, and the scenario speaks for them.
class Proposal {
 public:
  explicit Proposal(Site& site) : site_(site) {
    site.settings["broker.silence.timeout.ms"] = site.settings["broker.session.timeout.ms"] = "600000";
    site.separate({4}, {1, 2, 3});
    site.form({1, 2, 3, 4});
    site.tool("topic create orders -p 1");
    site.place("orders", {1, 2, 3});
    site.stop({3});
    EVENTUALLY(state().isr.size() == 2);
    site.pause({1});
    request_.broker_id = 1;
    request_.broker_epoch = metadata()->find_broker(NodeId{1})->epoch;
    request_.topics.emplace_back().topic_id = metadata()->find_topic("orders")->id;
    request_.topics[0].partitions.push_back(
        {.leader_epoch = raw(state().leader_epoch), .partition_epoch = state().partition_epoch});
  }

  wire::AlterPartitionResponse::PartitionData send(const Ids& isr) {
    auto& members = request_.topics[0].partitions[0].new_isr_with_epochs;
    members.clear();
    for (const int id : isr) members.push_back({.broker_id = id});
    const auto answer =
        site_.cluster.connect(5 * kSecond)
            .ask_at<wire::AlterPartitionResponse>({site_[4].name(), kControllerPort}, request_);
    EXPECT(answer);
    return (*answer)->topics.at(0).partitions.at(0);
  }

  control::ImagePtr metadata() const { return newest_metadata({&site_[4]}); }
  control::PartitionImage state() const { return metadata()->find_topic("orders")->partitions.at(0); }

 private:
  Site& site_;
  wire::AlterPartitionRequest request_;
};

void let_broker_3_return(Site& site, const Proposal& proposal) {
  site[3].settings["broker.reachability.timeout.ms"] = "1000";
  site.start({3});
  EVENTUALLY(proposal.metadata()->find_broker(NodeId{3})->active());
}

// After the refusal the leader commits without broker 3.
void refused_one_stays_refused(Site& site) {
  Proposal proposal(site);
  EXPECT(proposal.send({1, 2, 3}).error_code == ErrorCode::kIneligibleReplica);
  let_broker_3_return(site, proposal);
  EXPECT(proposal.send({1, 2, 3}).error_code != ErrorCode::kNone && proposal.state().isr.size() == 2);
}

// The leader must not learn from its retry that it may commit without broker 3.
void applied_one_is_not_called_refused(Site& site) {
  Proposal proposal(site);
  let_broker_3_return(site, proposal);
  EXPECT(proposal.send({1, 2, 3}).isr == Ids{1, 2, 3});
  EXPECT(proposal.send({1, 2, 3}).error_code == ErrorCode::kInvalidUpdateVersion);
}

const Subject kSubject("late-proposals",
                       {SCENARIO(refused_one_stays_refused), SCENARIO(applied_one_is_not_called_refused)});

}  // namespace
}  // namespace tributary::sim::daemon::late_proposals
