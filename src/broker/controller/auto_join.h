// Makes this node a voter of the metadata quorum (KIP-853) when join_plan.h says so, and removes the voter
// that it replaces. Control thread.
#pragma once
#include <memory>

#include "controller/join_plan.h"
#include "tributary/control/image.h"
#include "tributary/net/peer_channel.h"
#include "tributary/wire/messages/add_raft_voter.h"
#include "tributary/wire/messages/remove_raft_voter.h"

namespace tributary::broker {

class AutoJoin {
 public:
  AutoJoin(const net::Peers& controllers, JoinOptions options, std::string cluster_id, int64_t now_ms);

  // What this node's own log tells about the quorum. A change is a reason to ask the leader.
  struct Quorum {
    LeaderEpoch epoch{-1};
    size_t voters = 0;
    bool operator==(const Quorum&) const = default;
  };
  // To be called regularly while this node should become a voter, or while there are too many voters. In that
  // case, a lost voter is removed.
  void claim(const std::optional<Endpoint>& leader, const Quorum& quorum, const control::ImagePtr& image,
             int64_t now_ms);
  void note_rival() { plan_.note_rival(); }
  void close();

  // Says why this node has not become a voter yet.
  std::string obstacle() const;
  // Empty once all voters have been seen running since this node started. Else it says which has not.
  const std::string& missing_voter() const { return missing_voter_; }

 private:
  void take(const wire::DescribeQuorumResponse* response);
  void note_missing_voter(NodeId unheard);
  void change_next();
  void add();
  void remove();
  template <typename Response>
  void finish(const std::string& done, const std::string& not_yet, const Response* response);
  void end(int64_t again_ms);
  void tell(std::string note);

  const JoinOptions options_;
  const std::string cluster_id_;
  JoinPlan plan_;
  JoinPlan::Step step_;  // without the changes that are done
  std::shared_ptr<net::PeerChannel> channel_;
  Endpoint leader_;
  Quorum quorum_;
  control::ImagePtr image_;  // while the leader is asked
  wire::DescribeQuorumRequest describe_;
  wire::AddRaftVoterRequest add_;
  wire::RemoveRaftVoterRequest remove_;
  int64_t now_ms_ = 0;
  int64_t next_ms_ = 0;
  bool asking_ = false;
  std::string missing_voter_ =
      "this node is not a voter yet, and does not know whether all voters are running";
  std::string told_;  // the last line in the log
};

}  // namespace tributary::broker
