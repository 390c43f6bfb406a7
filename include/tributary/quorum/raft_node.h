// A member of a Raft quorum in KRaft's wire form (KIP-595, KIP-630, KIP-853, KIP-996, KIP-1166). It votes,
// leads or follows, and as long as it is not in the voter set it only follows. It does no network IO and
// decides by no clock of its own: the caller sends its requests, hands in what arrives, and hands in the
// time. It does its disk IO within the calls, on the control thread. What a message promises is synced before
// the message is handed out.
//
// The caller's loop: after each call, and at wake_time(), call tick() and then next() until it returns null.
//
// An error that a call returns is final: the disk failed, or the quorum's log contradicts what was committed
// here. All later calls return the same error, and the node sends and answers nothing more. A full disk is
// not final: the node hands over its leadership and tries again.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <variant>

#include "tributary/base/clock.h"
#include "tributary/base/random.h"
#include "tributary/quorum/quorum.h"
#include "tributary/wire/messages/add_raft_voter.h"
#include "tributary/wire/messages/begin_quorum_epoch.h"
#include "tributary/wire/messages/end_quorum_epoch.h"
#include "tributary/wire/messages/fetch.h"
#include "tributary/wire/messages/fetch_snapshot.h"
#include "tributary/wire/messages/remove_raft_voter.h"
#include "tributary/wire/messages/update_raft_voter.h"
#include "tributary/wire/messages/vote.h"

namespace tributary::quorum {

// The settings controller.quorum.*.
struct RaftTimes {
  int64_t election_timeout_ms = 1000;  // a random time up to as much again is added
  int64_t fetch_timeout_ms = 2000;
  int64_t request_timeout_ms = 2000;
  int64_t retry_backoff_ms = 20;
  int32_t max_wait_ms = 500;  // how long a fetch may wait for news
};

struct RaftOptions {
  MetadataStoreOptions store;
  Voter self;  // its endpoints are what other voters learn; empty: keep what the log says
  std::string cluster_id;
  // The voters that an empty directory begins with. All founders name the same ones. Empty: this node joins
  // an existing quorum as an observer.
  std::vector<Voter> founders;
  std::vector<Endpoint> bootstrap;  // controller.quorum.bootstrap.servers; may name this node, too
  // False if the log may be a copy from other controllers, such as those of Apache Kafka. Then `bootstrap`
  // must name one of them, or the node would wait for a leader for ever.
  bool knows_quorum = true;
  // The listener gets the whole log, also what may not be committed, and ends the start in on_read().
  bool only_reads = false;
  std::string listener;  // the controllers' listener
  RaftTimes times;
  int32_t max_fetch_bytes = 1 << 20;  // of records or of a snapshot, in one response
  Random* random = nullptr;           // outlives the node
  const Clock* stopwatch = nullptr;   // measures syncs, so that timeouts allow for a slow disk; may be null
  std::function<void(const std::string&)> on_note = [](const std::string&) {};  // gets lines for the log
};

// Whether this node does its part in the quorum.
struct VoterStatus {
  bool is_committed_voter = false;
  bool hears_leader = false;      // or is the leader
  bool has_met_namesake = false;  // another node with this one's id has led since it started
  // Says what this node's log lacks, while it has less than it had once. It is no candidate then.
  std::string loss;
  bool is_copy = false;      // of the directory that this voter had, and no leader has confirmed it yet
  int64_t slow_sync_ms = 0;  // what a sync takes; 0 unless the disk is slow
};

// The time of a call. Timeouts use the first, records and facts the second.
struct Moment {
  int64_t monotonic_ms = 0;
  TimestampMs wall_ms = 0;
  int64_t allowance_ms = 0;  // what timeouts add, because the node has seen delays
};

class RaftNode : public Quorum {
 public:
  using Request = std::variant<wire::VoteRequest, wire::BeginQuorumEpochRequest, wire::EndQuorumEpochRequest,
                               wire::FetchRequest, wire::FetchSnapshotRequest, wire::AddRaftVoterRequest,
                               wire::RemoveRaftVoterRequest, wire::UpdateRaftVoterRequest>;
  // In the same order.
  using Response =
      std::variant<wire::VoteResponse, wire::BeginQuorumEpochResponse, wire::EndQuorumEpochResponse,
                   wire::FetchResponse, wire::FetchSnapshotResponse, wire::AddRaftVoterResponse,
                   wire::RemoveRaftVoterResponse, wire::UpdateRaftVoterResponse>;
  // Is called at most once, within the call that brought the request or within a later one, and not at all if
  // the disk fails or is full. The response's views are valid only during the call. It must not call the
  // node.
  using Answer = std::function<void(const Response&)>;

  struct OutgoingRequest {
    uint64_t id = 0;  // for on_response() or on_failure()
    Endpoint to;
    int64_t timeout_ms = 0;
    Request request;  // its views are valid as long as the node exists
  };

  virtual Status tick(Moment now) = 0;
  virtual std::optional<OutgoingRequest> next(Moment now) = 0;
  virtual int64_t wake_time() const = 0;  // monotonic

  // Call one of these two once for each request that next() returned.
  virtual Status on_response(uint64_t id, const Response& response, Moment now) = 0;
  enum class Failure {
    kSilent,   // there was no response in time, or no connection
    kRefused,  // nothing listens there, so the process has ended
  };
  virtual Status on_failure(uint64_t id, Failure why, Moment now) = 0;

  // The caller has checked that the sender may do this (CLUSTER_ACTION, or ALTER for voter changes).
  virtual Status on_request(const Request& request, Answer answer, Moment now) = 0;

  // Gives up the leadership and names the voter that should follow. Does nothing on other nodes.
  virtual Status resign(Moment now) = 0;

  // Returns where the leader can be reached, or null while none is known or this node leads.
  virtual std::optional<Endpoint> leader_endpoint() const = 0;
  virtual bool is_voter() const = 0;
  virtual size_t voter_count() const = 0;
  virtual const std::vector<Voter>& voters() const = 0;  // as this node's log names them
  virtual VoterStatus status() const = 0;
  // True if the listener has received everything that was committed when this node last heard from the
  // leader.
  virtual bool caught_up() const = 0;
  virtual Offset end_offset() const = 0;
  // Returns true if no other node can lead now: a majority has heard from this leader, and none of them lets
  // another one be elected so soon.
  virtual bool is_surely_leader(Moment now) const = 0;
  // Returns what went wrong since the last call and is being retried, for a log line. Empty if nothing did.
  virtual std::string take_fault() = 0;
};

// Opens or creates the directory and gives `listener` what is known to be committed: the newest intact
// snapshot. The only voter of a quorum gives all of the log and leads when this returns, unless it first has
// to ask other bootstrap servers.
// `listener` must outlive the node and must not call it from within a callback. Returns kCorruption if
// snapshots and log together do not give the whole state and no other voter has it, and errors of the
// listener unchanged.
Result<std::unique_ptr<RaftNode>> open_raft_node(RaftOptions options, Moment now, Listener& listener);

}  // namespace tributary::quorum
