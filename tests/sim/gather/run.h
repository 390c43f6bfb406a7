// One run of the simulation of gather links: partitions of two other clusters are folded into one here, while
// answers are cut, late or lost, disks fail, the power goes, leaders change, retention runs, and clients
// write as well. Then the faults end, and each record that was to be kept has to be here once, in its
// source's order. Everything follows from the seed.
#pragma once
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "sim/branch_counts.h"
#include "sim/gather/source_log.h"
#include "sim/sim_disk.h"
#include "tributary/link/gather.h"
#include "tributary/replica/fetcher.h"

namespace tributary::sim {

enum class GatherSeen : size_t {
  kAnswers,
  kLostAnswers,
  kFilteredAtSource,
  kPowerCuts,
  kKills,
  kCutLogs,
  kFailedWrites,
  kDanglingPositions,
  kSegmentsDeleted,
  kSourceLosses,
  kTranslations,
  kSearches,
  kEnds,
  kCount
};
std::span<const std::string_view> branch_names(GatherSeen);
uint64_t seeds_for(GatherSeen one);
using GatherCounts = BranchCounts<GatherSeen>;

class GatherRun final : public replica::ReplicaEnvironment {
 public:
  explicit GatherRun(uint64_t seed);
  // False, with the reason on stderr, at the first thing that must not be.
  bool run(int steps);
  const GatherCounts& counts() const { return counts_; }

  NodeId self() const override { return NodeId{1}; }
  int64_t now_ms() const override { return now_; }
  int64_t max_lag_ms() const override { return 30'000; }
  std::optional<int64_t> active_epoch(NodeId) const override { return 1; }
  void propose_isr(replica::Partition&, const replica::IsrProposal&) override {}

 private:
  struct Feed {
    std::unique_ptr<GatherSourceLog> log;
    link::SourceKey key;
    link::GatherSource* source = nullptr;
  };
  // One connection, and the answer that is under way on it.
  struct Cluster {
    std::vector<Feed> feeds;
    std::unique_ptr<replica::Fetcher> fetcher;
    std::optional<wire::FetchResponse> answer;
    std::deque<std::vector<uint8_t>> buffers;
  };
  struct Gathered {
    Offset here;
    uint64_t record;
  };

  void step();
  void disturb();

  // What a shard does.
  void lead();
  void read_own(size_t buffer);
  void ask(Cluster& cluster);
  void deliver(Cluster& cluster);
  void act(Cluster& cluster, Feed& feed, replica::FetchAction action);
  void end_turn();
  void write_by_client();
  void sync();
  void change_flow();
  void let_none_end();
  void take_flow(Cluster& cluster, Feed& feed);

  // What befalls it (run_faults.cc).
  void open_log();
  void restart(bool power_cut);
  void cut_log();
  void fail_writes();
  void retain();

  // What must hold (run_checks.cc).
  void observe();
  void forget_from(Offset offset);
  void note(const wire::BatchView& batch);
  void translate();
  void heal();
  bool has_caught_up() const;
  void check_gathered();
  void check_lost_offsets(const Feed& feed);
  void fail(const std::string& why);

  Random random_;
  const uint64_t seed_;
  bool failed_ = false;
  GatherCounts counts_;
  TimestampMs now_ = 1'700'000'000'000;
  uint64_t records_ = 0;
  const std::optional<link::ReplayDefinition> replay_;  // in some runs, the flow is a replay
  std::shared_ptr<const link::GatherFlow> flow_;
  link::GatherCounters counters_;
  link::GatherTools tools_;

  SimDisk disk_;
  storage::LogProbe probe_;
  storage::LogConfig config_;
  LeaderEpoch epoch_{0};
  Offset recovery_checkpoint_ = 0;
  Offset start_checkpoint_ = 0;
  std::unique_ptr<replica::Partition> partition_;
  std::unique_ptr<link::GatherPartition> gather_;
  bool flush_asked_ = false;
  std::vector<Cluster> clusters_;
  std::vector<Gathered> seen_;  // all that came to stay, also what retention has deleted since
  Offset seen_end_ = 0;
  Offset named_at_ = -1;                        // the last batch that names all positions
  std::optional<link::PositionBatch> awaited_;  // a position without its records so far
};

}  // namespace tributary::sim
