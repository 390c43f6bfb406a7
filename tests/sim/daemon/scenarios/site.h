// The machines of a scenario, and their operator. Nodes 1 to 7 have their numbers as ids, and share the file
// of docs/operate/clusters.md, in which nodes 1 to 3 are the controllers. None of them runs at first.
#pragma once
#include "scenarios/expect.h"
#include "scenarios/files.h"
#include "scenarios/table.h"

namespace tributary::sim::daemon {

using Ids = std::vector<int>;

// Values of records: numbers, filled up with zeros.
struct Range {
  int first = 0, end = 0, width = 1;
  operator Words() const;
};

struct Placement {
  int leader = -1;
  Ids replicas, isr;
  Offset start = -1, end = -1;
};

struct BrokerRow {
  std::string state;  // empty: it is not listed
  int replicas = 0;
};

// Waits for the end of a command.
Outcome outcome_of(os::Process& command);

class Operator {
 public:
  explicit Operator(Site& site) : site_(site) {}

  // By default it names the brokers of the cluster that run. If there are none, it names the single nodes.
  Operator via(int node) const { return via(Ids{node}); }
  Operator via(Ids nodes) const;
  Operator feed(std::string input) const;
  Operator on(int node) const;  // where the commands run

  // ---- `tributary`

  template <typename... Values>
  os::Process& begin(fmt::format_string<Values...> line, Values&&... values) const {
    return launch(fmt::vformat(line, fmt::make_format_args(values...)));
  }
  // It may fail, but it must end.
  template <typename... Values>
  Outcome attempt(fmt::format_string<Values...> line, Values&&... values) const {
    return outcome_of(launch(fmt::vformat(line, fmt::make_format_args(values...))));
  }
  // It must succeed. Returns its output.
  template <typename... Values>
  std::string tool(fmt::format_string<Values...> line, Values&&... values) const {
    return output_of(fmt::vformat(line, fmt::make_format_args(values...)));
  }
  // Whatever its exit code is.
  template <typename... Values>
  Json json(fmt::format_string<Values...> line, Values&&... values) const {
    return json_of(fmt::vformat(line, fmt::make_format_args(values...)));
  }
  std::vector<Outcome> together(const Words& lines) const;

  // ---- the cluster

  BrokerRow broker(int id) const;
  std::vector<Placement> partitions(const std::string& topic) const;
  Placement partition(const std::string& topic, int index = 0) const {
    return partitions(topic).at(static_cast<size_t>(index));
  }
  Ids leaders(const std::string& topic) const;
  // Creates three partitions, and returns the one with this leader.
  int create_led_by(const std::string& topic, int leader) const;
  // Moves all partitions to these brokers, and waits until all are in sync and the first one leads.
  void place(const std::string& topic, const Ids& replicas) const;
  int controller() const;  // waits for an active one
  std::map<int, Json> voters() const;
  Ids voter_ids() const;
  bool is_healthy() const { return attempt("cluster health --timeout 5s").code == 0; }
  void wait_until_healthy() const;
  void wait_for_brokers(int count) const;

  // ---- records

  void produce(const std::string& topic, const Words& values, int partition = 0) const;
  void produce_with_keys(const std::string& topic, const Words& values,
                         int partition = 0) const;  // all differ
  Offset committed(const std::string& group, const std::string& topic, int partition = 0) const;  // or -1
  Words read(const std::string& topic, int partition = 0) const;
  // Waits until the partition has exactly these.
  void expect_records(const std::string& topic, const Words& values, int partition = 0) const;

 private:
  os::Process& launch(const std::string& line) const;
  std::string output_of(const std::string& line) const;
  Json json_of(const std::string& line) const;

  Site& site_;
  Ids servers_;
  std::string input_;
  int host_ = 0;
};

class Site : public Operator {
 public:
  Site();

  Node& operator[](int node) const { return *cluster.nodes.at(static_cast<size_t>(node - 1)); }
  Files files(int node) const { return Files((*this)[node]); }
  std::string address(int node) const { return (*this)[node].address(kClientPort); }
  std::string& log(int node) { return logs_[(*this)[node].name()]; }  // of all its starts
  int count_logs_with(std::string_view text) const;

  // ---- before nodes start

  void list_controllers(const Ids& nodes);
  // The first are only controllers, and the only ones. The others are only brokers.
  void separate(const Ids& controllers, const Ids& brokers);
  void make_brokers(const Ids& nodes) const;
  void forget_id(int node) const { (*this)[node].settings["node.id"] = ""; }

  // ---- processes

  // Starts these nodes, and waits until the cluster is healthy with them.
  void form(const Ids& nodes = {1, 2, 3}) const;
  void start_alone(int node = 1) const;  // as a cluster of its own; waits until it is ready
  void start(const Ids& nodes) const;
  void kill(const Ids& nodes) const;  // none of them sees another die
  void ask_to_stop(int node) const;
  void stop(const Ids& nodes) const;
  void pause(const Ids& nodes) const;
  void resume(const Ids& nodes) const;
  int exit_code(int node) const;  // waits for it
  Ids running() const;
  void cut(int from, int to) const;

  // ---- the admin port

  int status(int node, const std::string& path = "/readyz") const;  // -1: no answer
  std::string readiness(int node) const { return cluster.http((*this)[node], "/readyz").output; }
  void wait_until_ready(const Ids& nodes) const;
  // The sum over all labels; or one series, if `name` has its labels.
  double metric(int node, const std::string& name) const;

  Cluster cluster{"node", 1};
  Settings& settings = cluster.settings;

 private:
  std::map<std::string, std::string> logs_;
};

// Those of the nodes 1 to 3 that are not this one.
inline std::pair<int, int> others(int node) { return {node == 1 ? 2 : 1, node == 3 ? 2 : 3}; }

}  // namespace tributary::sim::daemon
