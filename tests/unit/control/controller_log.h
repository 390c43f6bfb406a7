// A metadata log in memory for the tests of QuorumController. Records are committed at once, or when the test
// says so.
#pragma once
#include "tributary/control/quorum_controller.h"

namespace tributary::control {

class ControllerLog final : public quorum::RaftNode {
 public:
  QuorumController* controller = nullptr;  // is told what is committed
  bool commits = true;
  bool leads = true;  // and a majority knows it
  bool is_full = false;

  void commit() { take(end_); }
  const std::vector<std::string>& records() const { return records_; }

  quorum::LeaderAndEpoch leader() const override { return {NodeId{1}, LeaderEpoch{1}}; }
  Offset high_watermark() const override { return committed_; }
  Offset end_offset() const override { return end_; }
  Result<Offset> append(std::span<const ByteView> values, TimestampMs) override {
    if (is_full) return fail(Errc::kNoSpace, "no space");
    for (const ByteView value : values) records_.emplace_back(as_text(value));
    end_ += static_cast<Offset>(values.size());
    const Offset last = end_ - 1;
    if (commits) take(end_);
    return last;
  }
  void set_bootstrap(std::vector<Endpoint>) override {}
  quorum::QuorumFacts describe(TimestampMs) const override {
    quorum::QuorumFacts facts;
    facts.leader = leader();
    facts.nodes.emplace_back().id = NodeId{3};
    return facts;
  }

  quorum::OffsetAndEpoch latest_snapshot() const override { return {}; }
  Status write_snapshot(quorum::OffsetAndEpoch, TimestampMs, TimestampMs,
                        const quorum::SnapshotSource&) override {
    return {};
  }
  Status clean(TimestampMs) override { return {}; }
  Status close() override { return {}; }
  Status tick(quorum::Moment) override { return {}; }
  std::optional<OutgoingRequest> next(quorum::Moment) override { return std::nullopt; }
  int64_t wake_time() const override { return INT64_MAX; }
  Status on_response(uint64_t, const Response&, quorum::Moment) override { return {}; }
  Status on_failure(uint64_t, Failure, quorum::Moment) override { return {}; }
  Status on_request(const Request&, Answer, quorum::Moment) override { return {}; }
  Status resign(quorum::Moment) override { return {}; }
  std::optional<Endpoint> leader_endpoint() const override { return std::nullopt; }
  size_t voter_count() const override { return 1; }
  const std::vector<quorum::Voter>& voters() const override { return voters_; }
  quorum::VoterStatus status() const override { return {}; }
  bool is_voter() const override { return true; }
  bool caught_up() const override { return true; }
  bool is_surely_leader(quorum::Moment) const override { return leads; }
  std::string take_fault() override { return ""; }

 private:
  std::vector<quorum::Voter> voters_;
  void take(Offset end) {
    committed_ = end;
    if (controller != nullptr) controller->on_commit(end - 1);
  }

  std::vector<std::string> records_;
  Offset end_ = 0;
  Offset committed_ = 0;
};

}  // namespace tributary::control
