#include "tributary/quorum/observer.h"

#include <fmt/format.h>

#include "leader_search.h"
#include "log_replica.h"
#include "observer_checkpoint.h"
#include "quorum_state.h"

namespace tributary::quorum {
using wire::ErrorCode;

class ObserverImpl final : public Observer {
 public:
  ObserverImpl(ObserverOptions options, Listener& listener)
      : options_(std::move(options)),
        listener_(listener),
        store_(options_.store, listener),
        replica_(*options_.store.fs, store_,
                 {.id = options_.self,
                  .directory_id = options_.directory_id,
                  .cluster_id = options_.cluster_id,
                  .is_controller = false}) {}

  Status open() {
    TRIBUTARY_TRY(store_.open());
    TRIBUTARY_TRY(listener_.on_read(store_.voters.kraft_version));
    TRIBUTARY_ASSIGN(const QuorumState before, read_quorum_state(*options_.store.fs, store_.directory()));
    const LeaderEpoch epoch = std::max(before.epoch, store_.end().epoch);
    search_.emplace(options_.bootstrap, options_.listener, epoch, *options_.random);
    checkpoint_.emplace(*options_.store.fs, store_.directory(), end_offset());
    share_voters();
    TRIBUTARY_TRY(replica_.commit_up_to(store_.delivered()));
    fault_ = store_.opening_fault();
    return {};
  }

  LeaderAndEpoch leader() const override { return search_->leader(); }
  std::optional<Endpoint> leader_endpoint() const override { return search_->leader_endpoint(); }
  Offset high_watermark() const override { return replica_.high_watermark(); }
  Offset end_offset() const override { return store_.log().end_offset(); }
  bool caught_up() const override {
    const Offset said = replica_.leader_high_watermark();
    return said >= 0 && store_.delivered() >= said;
  }
  int64_t wake_time() const override { return search_->wake_time(); }
  std::string take_fault() override { return std::exchange(fault_, {}); }

  Result<Offset> append(std::span<const ByteView>, TimestampMs) override {
    return fail(Errc::kBusy, "only the controller writes the metadata log");
  }
  OffsetAndEpoch latest_snapshot() const override { return store_.snapshots().latest(); }
  Status write_snapshot(OffsetAndEpoch end, TimestampMs last_contained_timestamp, TimestampMs now,
                        const SnapshotSource& content) override {
    if (end.offset > store_.delivered())
      return fail(Errc::kInvalidArgument, "a snapshot cannot contain uncommitted records");
    TRIBUTARY_TRY(store_.sync());
    return store_.snapshots().write({end, last_contained_timestamp, now, store_.voters}, content);
  }
  Status clean(TimestampMs now) override { return store_.clean(now); }
  void set_bootstrap(std::vector<Endpoint> servers) override {
    if (!servers.empty()) search_->set_bootstrap(std::move(servers));
  }
  Status close() override { return store_.log().close(); }

  QuorumFacts describe(TimestampMs now) const override {
    QuorumFacts facts;
    facts.leader = leader();
    facts.high_watermark = high_watermark();
    facts.observers.push_back({options_.self, options_.directory_id, end_offset(), now, now});
    if (store_.voters.voters) facts.nodes = *store_.voters.voters;
    return facts;
  }

  std::optional<OutgoingRequest> next(int64_t now_ms) override {
    if (awaiting_ || now_ms < search_->wake_time()) return std::nullopt;
    awaiting_ = true;
    const Endpoint& to = search_->target();
    return std::visit(
        [&](auto&& request) { return OutgoingRequest{to, std::forward<decltype(request)>(request)}; },
        replica_.request(search_->leader().epoch));
  }

  Status on_answer(const wire::FetchResponse& response, int64_t now_ms) override {
    awaiting_ = false;
    TRIBUTARY_TRY(check_cluster(response.error_code, response.unknown_tags));
    if (response.error_code != ErrorCode::kNone) return look_elsewhere(response.error_code, now_ms);
    if (response.responses.size() != 1 || response.responses[0].partitions.size() != 1)
      return try_again(
          fmt::format("a fetch of the metadata log failed with {}", wire::error_name(response.error_code)),
          now_ms);
    const auto& partition = response.responses[0].partitions[0];
    const bool news = learn(partition.current_leader, response);
    if (partition.error_code != ErrorCode::kNone) return refused(partition.error_code, news, now_ms);
    search_->succeeded();
    found_cluster_ = true;
    if (partition.diverging_epoch.end_offset >= 0)
      TRIBUTARY_TRY(checkpoint_->check_cut(replica_.common_end(partition.diverging_epoch)));
    if (partition.snapshot_id.end_offset >= 0 && partition.snapshot_id.end_offset >= store_.delivered())
      TRIBUTARY_TRY(checkpoint_->check_cut(partition.snapshot_id.end_offset));
    return taken(replica_.take(partition, search_->leader().epoch), now_ms);
  }

  Status on_answer(const wire::FetchSnapshotResponse& response, int64_t now_ms) override {
    awaiting_ = false;
    TRIBUTARY_TRY(check_cluster(response.error_code, response.unknown_tags));
    if (response.error_code != ErrorCode::kNone) {
      replica_.drop_download();
      return look_elsewhere(response.error_code, now_ms);
    }
    if (response.topics.size() != 1 || response.topics[0].partitions.size() != 1)
      return give_up_download("the response is for a different partition", now_ms);
    const auto& part = response.topics[0].partitions[0];
    const bool news = learn(part.current_leader, response);
    if (part.error_code != ErrorCode::kNone || !replica_.is_downloading()) {
      replica_.drop_download();
      return refused(part.error_code, news, now_ms);
    }
    search_->succeeded();
    return taken(replica_.take(part), now_ms);
  }

  // A lost response need not end a download. It continues with the same server, which has the same bytes.
  void on_failure(int64_t now_ms) override {
    awaiting_ = false;
    if (!replica_.survives_lost_answer()) {
      replica_.drop_download();
      search_->forget_leader();
    }
    search_->failed(now_ms);
  }

  Result<std::string> set_aside(const Error& why) { return store_.set_aside(why, *options_.random); }
  void set_fault(std::string fault) { fault_ = std::move(fault); }

 private:
  // A server that returns such an error is no controller, or will soon not be one.
  Status look_elsewhere(ErrorCode code, int64_t now_ms) {
    search_->forget_leader();
    return try_again(fmt::format("a controller returned {}", wire::error_name(code)), now_ms);
  }

  Status check_cluster(ErrorCode code, const wire::UnknownTags& tags) const {
    // One wrong address among the servers must not end a node that has found its cluster.
    if (code != ErrorCode::kInconsistentClusterId || found_cluster_) return {};
    return fail(Errc::kUnsupported, other_cluster_at(search_->asked(), tags, options_.cluster_id));
  }

  template <typename Said, typename Response>
  bool learn(const Said& said, const Response& response) {
    const LeaderEpoch before = search_->leader().epoch;
    if (!search_->learn(leader_of(said), endpoint_in(response, said))) return false;
    if (search_->leader().epoch == before) return true;
    // Store the epoch, so that a restart does not follow an old leader. A failing disk costs only that.
    const QuorumState state{search_->leader().leader, search_->leader().epoch, kNoNode, {}};
    if (Status kept = write_quorum_state(*options_.store.fs, store_.directory(), state); !kept)
      fault_ = kept.error().message;
    return true;
  }

  // If the response named a new leader, the next fetch goes there at once.
  Status refused(ErrorCode code, bool news, int64_t now_ms) {
    if (news) return {};
    search_->forget_leader();
    const std::string_view advice =
        code == ErrorCode::kUnknownLeaderEpoch
            ? ". If this persists, the controllers have lost their disks; see docs/operate/recovery.md"
            : "";
    return try_again(fmt::format("the controller rejected a fetch of the metadata log: {}{}",
                                 wire::error_name(code), advice),
                     now_ms);
  }

  Status try_again(std::string why, int64_t now_ms) {
    fault_ = std::move(why);
    search_->failed(now_ms);
    return {};
  }

  Status taken(const Result<LogReplica::RetriableError>& outcome, int64_t now_ms) {
    if (!outcome) return tl::unexpected<Error>(outcome.error());
    share_voters();
    checkpoint_->record(high_watermark());
    return *outcome ? try_again((*outcome)->message, now_ms) : Status{};
  }

  void share_voters() {
    if (store_.voters.voters) search_->set_voters(*store_.voters.voters);
  }

  Status give_up_download(const std::string& why, int64_t now_ms) {
    replica_.drop_download();
    return try_again("cannot fetch the metadata snapshot: " + why, now_ms);
  }

  ObserverOptions options_;
  Listener& listener_;
  MetadataStore store_;
  LogReplica replica_;
  std::optional<LeaderSearch> search_;
  std::optional<ObserverCheckpoint> checkpoint_;
  bool awaiting_ = false;
  std::string fault_;
  bool found_cluster_ = false;  // a leader has served this node
};

// A node without a vote can lose its copy of the log, because the leader has all of it. The damaged copy is
// kept, so that an operator can examine it.
Result<std::unique_ptr<Observer>> open_observer(ObserverOptions options, Listener& listener) {
  auto observer = std::make_unique<ObserverImpl>(options, listener);
  const Status opened = observer->open();
  if (opened) return observer;
  if (opened.error().code != Errc::kCorruption) return tl::unexpected<Error>(opened.error());
  TRIBUTARY_ASSIGN(std::string fault, observer->set_aside(opened.error()));
  observer = std::make_unique<ObserverImpl>(std::move(options), listener);
  TRIBUTARY_TRY(observer->open());
  observer->set_fault(std::move(fault));
  return observer;
}

}  // namespace tributary::quorum
