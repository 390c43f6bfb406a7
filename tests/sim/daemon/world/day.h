// What the features and the faults of a run share: the clusters, the ledger, and the operator, who waits as
// the manual says and holds what a cluster says against what is true.
#pragma once
#include "world/cluster.h"
#include "world/ledger.h"
#include "world/plan.h"

namespace tributary::sim::daemon {

inline constexpr Nanos kStall = 30 * kSecond;    // until writes go on, if enough nodes work
inline constexpr Nanos kRecovery = 2 * kMinute;  // from the end of a fault until all is well
inline constexpr Nanos kNotice = 5 * kSecond;    // after which a death cannot be news to a cluster

// Choices of the scenario.
class Dice : public Random {
 public:
  using Random::Random;
  template <typename List>
  auto pick(const List& list) {
    return *std::next(list.begin(), static_cast<ptrdiff_t>(below(list.size())));
  }
  template <typename Value>
  Value pick(std::initializer_list<Value> list) {
    return pick(std::vector(list));
  }
  template <typename List>
  List some(List list, size_t count = SIZE_MAX) {  // in any order
    for (size_t i = list.size(); i > 1; --i) std::swap(list[i - 1], list[below(i)]);
    list.resize(std::min(count, list.size()));
    return list;
  }
  void wait_up_to(Nanos most) {
    os::sleep(static_cast<Nanos>(below(static_cast<uint64_t>(most) + 1)) >> below(4));
  }
};

class Day {
 public:
  explicit Day(const Plan& own_plan);

  bool has(Feature feature) const { return plan.features.has(feature); }
  std::vector<Cluster*> clusters();
  // Starts the clusters, and waits until they are healthy.
  void found_clusters();

  // From the region to the centre. `flow` can be an array.
  void create_link(const std::string& name, const Json& flow) const;

  // ---- waiting

  // The limit counts from the end of the fault.
  void eventually(std::string_view kind, const Look& look, Nanos limit = kRecovery) const;
  static void within(Nanos limit, std::string_view kind, const Look& look);
  // Repeats the command until it ends with 0.
  template <typename... Values>
  Outcome insist(const Cluster& cluster, fmt::format_string<Values...> line, Values&&... values) const {
    return insist_on(cluster, fmt::format(line, std::forward<Values>(values)...));
  }

  // ---- health

  void expect_writes(const Cluster& cluster, Nanos limit = kStall) const;
  void expect_controller(const Cluster& cluster, Nanos limit = kStall) const;
  // "Not healthy" is always allowed. If the cluster says that it is healthy, that must be true.
  Complaint ask_health(Cluster& cluster, const Nodes& dead = {});
  // Returns at the first moment at which the manual allows the next step.
  void recover(Cluster& cluster);
  Node& active_controller(const Cluster& cluster) const;
  client::Metadata metadata(const Cluster& cluster) const;

  const Plan& plan;
  Dice dice;  // for what is chosen once
  Ledger ledger;
  Cluster region{"region", 1};
  std::optional<Cluster> centre;
  os::Machine applications{.name = "apps", .site = 1};
  Nanos archive_interval = 0;

  Nanos pace = 0;       // the longest pause of a producer
  bool is_calm = true;  // no fault is under way
  Nanos calm_since = 0;
  Nanos drains_until = 0;  // `broker drain` changes the order of replicas
  Ends settled;            // all readers have come this far
  bool has_failed_over =
      false;  // so the region has records that the centre lacks, until a failback cuts them
  int snapshots_put_back = 0;
  std::vector<os::Process*> clients;

 private:
  Outcome insist_on(const Cluster& cluster, const std::string& line) const;
  void configure(Cluster& cluster);
  void lay_out(Cluster& cluster, Layout layout);
  void run_alone();
  void admit_applications(const Cluster& cluster);
  void keep_running(Cluster& cluster, Node& node);
  Complaint replace_lost_brokers(Cluster& cluster);
};

// A feature at work.
class Workload {
 public:
  virtual ~Workload() = default;
  // Runs on a thread of its own while a fault happens.
  virtual void do_chore(Dice&) {}
  // After a fault: it must get past these offsets in time.
  virtual void await(const Ends&) {}
  virtual void stop() {}
  // At the end of the day, when nothing is written any more.
  virtual void audit() {}
};

}  // namespace tributary::sim::daemon
