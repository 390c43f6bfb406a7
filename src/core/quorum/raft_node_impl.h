// The state machine behind raft_node.h. Its parts:
//   raft_opening.cc        opens the directory, and checks that this node may take part with it
//   raft_node.cc           keeps its timers, sends and receives
//   raft_elections.cc      the roles, votes, and the beginning and end of epochs
//   raft_leading.cc        appends, the high watermark, and what followers fetch
//   raft_voter_changes.cc  voters that are added, removed or have moved
#pragma once
#include <map>
#include <utility>

#include "disk_pace.h"
#include "leader_search.h"
#include "log_proof.h"
#include "log_replica.h"
#include "pending_requests.h"
#include "quorum_state.h"
#include "raft_messages.h"
#include "replica_progress.h"
#include "tributary/wire/own_tags.h"

namespace tributary::quorum {

class RaftNodeImpl final : public RaftNode {
 public:
  RaftNodeImpl(RaftOptions options, Listener& listener);
  Status open(Moment now);

  LeaderAndEpoch leader() const override;
  Offset high_watermark() const override { return replica_.high_watermark(); }
  Result<Offset> append(std::span<const ByteView> values, TimestampMs now) override;
  OffsetAndEpoch latest_snapshot() const override { return store_.snapshots().latest(); }
  Status write_snapshot(OffsetAndEpoch end, TimestampMs last_contained_timestamp, TimestampMs now,
                        const SnapshotSource& content) override;
  Status clean(TimestampMs now) override;
  QuorumFacts describe(TimestampMs now) const override;
  void set_bootstrap(std::vector<Endpoint> servers) override;
  Status close() override { return store_.log().close(); }

  Status tick(Moment now) override;
  std::optional<OutgoingRequest> next(Moment now) override;
  int64_t wake_time() const override;
  Status on_response(uint64_t id, const Response& response, Moment now) override;
  Status on_failure(uint64_t id, Failure why, Moment now) override;
  Status on_request(const Request& request, Answer answer, Moment now) override;
  Status resign(Moment now) override;
  std::optional<Endpoint> leader_endpoint() const override;
  bool is_voter() const override;
  size_t voter_count() const override { return voters().size(); }
  const std::vector<Voter>& voters() const override;
  VoterStatus status() const override;
  bool caught_up() const override;
  bool is_surely_leader(Moment now) const override;
  Offset end_offset() const override { return store_.log().end_offset(); }
  std::string take_fault() override { return std::exchange(fault_, {}); }

 private:
  enum class Role {
    kUnattached,   // knows no leader that it could follow
    kProspective,  // asks whether an election would succeed (pre-vote)
    kCandidate,
    kLeader,
    kResigned,  // led this epoch, and cannot do so again
    kFollower,
  };
  // A follower's fetch that waits for news.
  struct ParkedFetch {
    VoterKey replica;
    OffsetAndEpoch end;    // of the follower's log
    bool is_fork = false;  // its last batch is not this log's batch at that place
    size_t max_bytes = 0;
    Offset told = 0;       // the high watermark that the follower knows
    int64_t due = 0;       // from then on it is answered as soon as the node is awake
    int64_t deadline = 0;  // wakes the node
    Answer answer;
  };
  using Reply = std::function<void(wire::ErrorCode, std::string_view)>;
  struct VoterChange {
    Offset end = INT64_MAX;  // of its record; committed once the high watermark reaches it
    int64_t deadline = INT64_MAX;
    Reply reply;
    std::optional<Voter> newcomer = std::nullopt;  // is asked before the record is written
    bool waits = true;                             // for the commit
  };
  struct Leading {
    Offset epoch_start = 0;
    ReplicaProgress progress;
    std::vector<ParkedFetch> parked;  // at most one for each replica
    std::optional<VoterChange> change;
    std::map<VoterKey, int64_t> forgetful_since = {};  // voters, see must_wait()
  };
  struct Sent {
    VoterKey to;
    uint64_t role_number = 0;
    size_t kind = 0;  // the index in Request, and of its response in Response
    Endpoint at;
    size_t attempt = 0;  // see route_to()
  };

  // Each successor waits this many back-offs longer than the one before it, to give that one time to win.
  static constexpr int64_t kSuccessorSteps = 5;
  static constexpr int64_t kPausesAfterRefusal = 5;
  // The syncs that a timeout covers on a slow disk. Each write of quorum-state takes two.
  static constexpr int kSyncsOfNewEpoch = 4;  // the log, its epochs, and two directories
  static constexpr int kSyncsOfAnswer = kSyncsOfNewEpoch + 2;
  static constexpr int kSyncsOfElection = 2 * kSyncsOfAnswer;
  static constexpr int kMostDoublings = 3;  // of timeouts, if voters keep answering too late

  // ---- raft_opening.cc
  Status open_store();
  Status check_loss();
  Status read_state();
  Status check_alone() const;
  Status check_controllers() const;
  Status format(TimestampMs now);
  bool is_surely_alone() const;
  Status begin_role(Moment now);

  // ---- raft_node.cc
  std::vector<Endpoint> others_in(std::vector<Endpoint> servers) const;
  Status end_change_of_log();
  Status record_proof();
  void check_invariants() const;
  int64_t request_timeout() const;
  void take_time(Moment now);
  // What a timeout adds for a slow disk, if it has to cover so many syncs, or for a busy machine.
  int64_t allowance(int syncs) const { return std::max(pace_.allowance(syncs), delay_allowance_ms_); }
  // Ends a public call: tells the listener who leads, and decides what an error means.
  Status finish_call(Status outcome);
  Status notify_listener();
  Status sync();
  bool fetches() const;
  OutgoingRequest fetch();
  std::optional<OutgoingRequest> send_pending(PendingRequests::Entry& pending, Moment now);
  std::optional<Endpoint> route_to(const VoterKey& voter) const;
  size_t attempts_of(const VoterKey& voter) const;
  void note_failed_route(const Sent& sent);
  Status on_deadline(Moment now);

  template <typename R>
  Status take(const R&, uint64_t, const Sent&, Moment) {
    return {};  // for responses to requests that this node does not send
  }
  Status take(const wire::VoteResponse& response, uint64_t id, const Sent& sent, Moment now);
  Status take(const wire::BeginQuorumEpochResponse& response, uint64_t id, const Sent& sent, Moment now);
  Status take(const wire::EndQuorumEpochResponse& response, uint64_t id, const Sent& sent, Moment now);
  Status take(const wire::UpdateRaftVoterResponse& response, uint64_t id, const Sent& sent, Moment now);
  Status take(const wire::FetchResponse& response, uint64_t id, const Sent& sent, Moment now);
  Status take(const wire::FetchSnapshotResponse& response, uint64_t id, const Sent& sent, Moment now);
  // Learns about the leader from a response to a pending request. Returns the request if it belongs to this
  // role.
  template <typename R>
  Result<PendingRequests::Entry*> learn(const R& response, const Sent& sent, Moment now);
  template <typename R>
  Status take_fetched(const R& response, Moment now);
  template <typename Part>
  Result<LogReplica::RetriableError> copy(const Part& part);
  void learn_stored_offsets(const wire::UnknownTags& tags);
  Status try_again(std::string why, Moment now);

  // ---- raft_elections.cc
  bool is_only_voter() const;
  bool may_stand() const;
  std::vector<VoterKey> other_voters() const;
  int64_t random_election_timeout() const;
  int64_t jitter(int64_t up_to) const;
  const RaftTimes& times() const { return options_.times; }
  KnownLeader known_leader() const;

  Status persist(const QuorumState& next);
  Status keep_leader(LeaderAndEpoch leader);
  static std::string_view name_of(Role role);
  static bool may_change(Role from, Role to);
  void enter(Role role, int64_t deadline);
  void log_role(Role role);
  void wait_for_leader(Moment now);
  Status observe(LeaderAndEpoch said, const std::optional<Endpoint>& at, Moment now);
  Status follow(LeaderAndEpoch leader, const std::optional<Endpoint>& at, Moment now);
  Status start_pre_vote(Moment now);
  Status begin_candidacy(Moment now);
  Status count_votes(Moment now);
  int64_t election_pause() const;
  void note_refusal(Moment now);
  void lose_election(Moment now);
  void step_down(Moment now);
  bool accepts_log(const wire::VoteRequest::PartitionData& ask) const;
  bool grants(const wire::VoteRequest::PartitionData& ask, const QuorumState& state, bool newer) const;
  void plan_voter_update(Moment now);
  Request request_to(const VoterKey& to);
  wire::VoteRequest vote_request(const VoterKey& to);
  wire::BeginQuorumEpochRequest begin_epoch_request(const VoterKey& to) const;
  wire::EndQuorumEpochRequest end_epoch_request() const;
  wire::UpdateRaftVoterRequest update_voter_request() const;

  // ---- requests of other nodes. If one of these returns an error, it has not answered.
  Status serve(const wire::VoteRequest& request, const Answer& answer, Moment now);
  Status serve(const wire::BeginQuorumEpochRequest& request, const Answer& answer, Moment now);
  Status serve(const wire::EndQuorumEpochRequest& request, const Answer& answer, Moment now);
  Status serve(const wire::FetchRequest& request, const Answer& answer, Moment now);
  Status serve(const wire::FetchSnapshotRequest& request, const Answer& answer, Moment now);
  Status serve(const wire::AddRaftVoterRequest& request, const Answer& answer, Moment now);
  Status serve(const wire::RemoveRaftVoterRequest& request, const Answer& answer, Moment now);
  Status serve(const wire::UpdateRaftVoterRequest& request, const Answer& answer, Moment now);
  bool is_foreign(const std::optional<std::string_view>& cluster_id) const;
  template <typename R>
  Status refuse_foreign(const Answer& answer) const {
    R response;
    response.error_code = wire::ErrorCode::kInconsistentClusterId;
    response.unknown_tags.add(wire::kClusterIdTag, as_bytes(options_.cluster_id));
    answer(response);
    return {};
  }

  // ---- raft_leading.cc
  Status lead(Moment now);
  void end_leading();
  Status write(MutableBytes batch, TimestampMs now);
  wire::BatchOptions batch_options() const;
  Status advance_high_watermark();
  wire::ErrorCode check_reader(int32_t epoch) const;
  Status answer_parked(int64_t now_ms);
  Result<bool> answer_fetch(const ParkedFetch& fetch, bool at_once);
  OffsetAndEpoch first_position() const;
  // Says whether the leader's log continues where the follower's log ends.
  enum class FetchPosition { kValid, kDiverging, kForked, kSnapshot };
  FetchPosition fetch_position(const ParkedFetch& fetch) const;
  bool must_wait(const VoterKey& replica, const wire::UnknownTags& tags, Moment now);
  Status check_leadership(Moment now);
  void refuse_fetch(wire::ErrorCode error, const Answer& answer);
  VoterKey fetcher(const VoterKey& key, const wire::UnknownTags& tags) const;
  void note_contact(const VoterKey& replica, const wire::UnknownTags& tags, Moment now);
  int64_t leader_wake_time() const;
  int64_t contact_timeout() const;

  // ---- raft_voter_changes.cc
  std::pair<wire::ErrorCode, std::string_view> check_change() const;
  Status change_voters(const std::vector<Voter>& next, VoterChange change, Moment now);
  void finish_change(wire::ErrorCode error, std::string_view message);
  bool has_followed(const VoterKey& replica, Moment now) const;
  bool can_commit(const std::vector<Voter>& next, Moment now) const;
  bool is_newcomer(const VoterKey& key) const;
  Status admit_newcomer(Moment now);
  void refuse_newcomer();

  RaftOptions options_;
  VoterKey self_;
  Listener& listener_;
  MetadataStore store_;
  LogReplica replica_;
  VoterHistory history_;
  LogProof proof_;
  DiskPace pace_;
  std::optional<LeaderSearch> search_;

  QuorumState state_;  // as it is on the disk, but see keep_leader()
  Role role_ = Role::kUnattached;
  uint64_t role_number_ = 0;  // tells responses to earlier roles apart
  int lost_elections_ = 0;    // in a row
  int late_votes_ = 0;        // elections in a row in which a voter did not answer in time
  int64_t deadline_ = 0;      // of every role but the leader's
  int64_t yields_until_ = 0;  // to a node that has got this one's pre-vote
  LeaderEpoch voted_in_{-1};  // the last epoch in which this process has voted for another node
  PendingRequests pending_;
  std::optional<Leading> leading_;  // as long as the role is kLeader
  // True after a fetch in this role, or perhaps before a restart. Then this node grants no pre-vote.
  bool fetched_from_leader_ = false;
  bool has_waited_again_ = false;             // for the present answer of the leader
  std::array<uint8_t, 4> fetch_allowance_{};  // what allowance() has added to deadline_, as fetches tell it
  LeaderAndEpoch logged_;                     // as of the last change of role in the log

  // How often requests to a voter failed. It decides which address is tried next, see route_to().
  std::map<VoterKey, size_t> failed_routes_;
  std::map<VoterKey, TimestampMs> answered_;  // when each voter last answered a request of this node
  std::map<uint64_t, Sent> sent_;
  uint64_t last_id_ = 0;
  int64_t now_ms_ = 0;  // of the last call that told the time
  int64_t delay_allowance_ms_ = 0;
  uint64_t fetch_id_ = 0;  // of the fetch whose response is awaited, else 0
  LeaderAndEpoch told_;    // to the listener
  bool has_met_namesake_ = false;
  bool disk_full_ = false;  // the leader has to hand over
  std::optional<Error> dead_;
  std::string fault_;
};

}  // namespace tributary::quorum
