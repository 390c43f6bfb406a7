// Two clusters and a link between them: who leads a partition here fetches for it from whoever leads its
// source there, with the state machines of the broker, over a network of which each direction fails by
// itself. Both clusters are those of replication_sim, with all that befalls them. After every event it is
// checked that what is committed here is what was committed there, at the same offsets; at the end, all
// faults healed, that all of it comes.
#pragma once
#include <map>
#include <memory>

#include "link_counts.h"
#include "link_profile.h"
#include "link_records.h"
#include "replication_model_run.h"
#include "replication_run.h"
#include "tributary/link/gather_source.h"

namespace tributary::sim {

class LinkAgent;

class LinkRun final : public SimPart, public ReplicationRun::Guest {
 public:
  using Node = ReplicationRun::Node;
  using Event = SimWorld::Event;

  LinkRun(uint64_t seed, int trace);
  ~LinkRun() override;
  bool run(int milliseconds);
  const LinkCounts& counts() const { return counts_; }

  // ---- for the agents
  const LinkProfile& profile() const { return profile_; }
  SimWorld& world() { return world_; }
  ReplicationRun& source() { return source_; }
  ReplicationRun& here() { return here_; }
  const std::shared_ptr<const link::GatherFlow>& flow() const { return flow_; }
  void seen(LinkSeen what, uint64_t times = 1) { counts_.hit(what, times); }
  void trace(const std::string& what) const { world_.trace("link: " + what); }
  // A question of a process here to a node of the source. `heard` runs there, and what it hands to `answer`
  // runs in the process that asked; nothing says so if either is lost.
  using Answer = std::function<void(Event taken)>;
  using Heard = std::function<void(Node& there, const Answer& answer)>;
  void ask(Node& from, NodeId to, const Heard& heard);

  void on_role(Node& node, size_t partition) override;
  void forget(Node& node, size_t partition) override;
  bool is_alone(size_t) const override { return !profile_.gathers; }

  void live() override;
  void check() override;

 private:
  static constexpr uint64_t kClientsHere = 5'000'000;  // the first record that they write

  enum class Way { kThere, kBack };
  bool lost(Way way, NodeId here, NodeId there);
  int64_t latency();
  LinkAgent& agent_of(Node& node);
  void cut_line();

  // link_checks.cc
  void check_mirror(size_t partition);
  void check_gathered();
  bool check_gathered(const CommittedRecords::One& record);
  void pass(size_t from, size_t upto);
  bool may_be_missing(size_t from, const CommittedRecords::One& record) const;
  bool is_mirrored(size_t partition);
  bool is_all_gathered(size_t from) const;
  void heal();
  bool has_caught_up();
  void check_goes_on();

  SimWorld world_;
  const LinkProfile profile_;
  ModelRun source_, here_;
  const std::shared_ptr<const link::GatherFlow> flow_;
  LinkCounts counts_;
  std::map<NodeId, std::unique_ptr<LinkAgent>> agents_;
  std::map<std::tuple<Way, NodeId, NodeId>, int64_t> cut_until_;
  // Mirrors, by partition: how far what is committed here has been compared.
  std::vector<Offset> compared_;
  // Gathered.
  struct Origin {
    size_t from = 0, index = 0;
  };
  struct Given {
    CommittedRecords records;
    size_t next = 0;  // the first of them that has not been passed here
  };
  std::vector<Given> given_;            // by partition of the source
  std::map<uint64_t, Origin> origins_;  // by record
  CommittedRecords gathered_;
  size_t checked_ = 0;  // of those
};

}  // namespace tributary::sim
