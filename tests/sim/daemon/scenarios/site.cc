#include "scenarios/site.h"

#include <spdlog/details/null_mutex.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/spdlog.h>

#include <csignal>

#include "os/network.h"
#include "tributary/cli/run.h"

namespace tributary::sim::daemon {
namespace {

constexpr int kNodes = 7;

class LogKeeper final : public spdlog::sinks::base_sink<spdlog::details::null_mutex> {
 public:
  explicit LogKeeper(std::map<std::string, std::string>& logs) : logs_(logs) {}

 private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    logs_[os::current_process().name] +=
        fmt::format("{} {}\n", spdlog::level::to_string_view(message.level), message.payload);
  }
  void flush_() override {}

  std::map<std::string, std::string>& logs_;
};

// Those of the cluster that run, or else the single nodes.
Ids running_brokers(const Site& site) {
  Ids members, singles;
  for (const int node : site.running()) {
    if (site[node].roles != "controller") (site[node].roles.empty() ? singles : members).push_back(node);
  }
  return members.empty() ? singles : members;
}

int64_t number_in(const Json& object, const char* field) {
  return object.at(field).is_null() ? -1 : object.at(field).get<int64_t>();
}

}  // namespace

Range::operator Words() const {
  Words values;
  for (int number = first; number < end; ++number) values.push_back(fmt::format("{:0{}}", number, width));
  return values;
}

Outcome outcome_of(os::Process& command) {
  constexpr size_t kShownBytes = 1000;
  if (!os::wait_for_end(command, os::after(kPatience))) {
    os::kill(command);
    unmet(fmt::format("command ${} does not end: {}", command.id, command.errors));
  }
  say("${} ends with {}\n{}{}", command.id, *command.exit_code, command.errors,
      command.output.substr(0, kShownBytes));
  return {*command.exit_code, std::move(command.output), std::move(command.errors)};
}

// ---- Operator

Operator Operator::via(Ids nodes) const {
  Operator other = *this;
  other.servers_ = std::move(nodes);
  return other;
}

Operator Operator::feed(std::string input) const {
  Operator other = *this;
  other.input_ = std::move(input);
  return other;
}

Operator Operator::on(int node) const {
  Operator other = *this;
  other.host_ = node;
  return other;
}

os::Process& Operator::launch(const std::string& line) const {
  Words servers;
  for (const int node : servers_.empty() ? running_brokers(site_) : servers_)
    servers.push_back(site_.address(node));
  if (servers.empty()) servers.push_back(site_.address(1));
  const std::string whole = fmt::format("tributary -X {} {}", fmt::join(servers, ","), line);
  os::Machine& machine = host_ > 0 ? site_[host_].machine : os::current_process().machine;
  os::Process& command = os::start_process(machine, "tool", [words = words_of(whole)]() mutable {
    os::sleep(os::between(25 * kMillisecond, 30 * kMillisecond));  // a real program takes time to start
    std::vector<char*> arguments;
    for (std::string& word : words) arguments.push_back(word.data());
    return cli::run(static_cast<int>(arguments.size()), arguments.data());
  });
  command.input = input_;
  say("${} {}", command.id, whole);
  return command;
}

std::string Operator::output_of(const std::string& line) const {
  Outcome done = outcome_of(launch(line));
  if (!done) unmet(fmt::format("tributary {}: {}", line, done.complaint()));
  return std::move(done.output);
}

Json Operator::json_of(const std::string& line) const {
  const Outcome done = outcome_of(launch(line + " --output json"));
  if (done.output.empty()) unmet(fmt::format("tributary {}: {}", line, done.complaint()));
  return done.json();
}

std::vector<Outcome> Operator::together(const Words& lines) const {
  std::vector<os::Process*> commands;
  commands.reserve(lines.size());
  for (const std::string& line : lines) commands.push_back(&launch(line));
  std::vector<Outcome> ends;
  ends.reserve(commands.size());
  for (os::Process* command : commands) ends.push_back(outcome_of(*command));
  return ends;
}

BrokerRow Operator::broker(int id) const {
  for (const Json& one : json("broker list")) {
    if (one.at("id") == id) return {one.at("state"), static_cast<int>(number_in(one, "replicas"))};
  }
  return {};
}

// A broker may learn of a new topic a moment after another.
std::vector<Placement> Operator::partitions(const std::string& topic) const {
  Json topics;
  WITHIN(3 * kSecond, !(topics = json("topic describe {} --timeout 5s", topic)).empty());
  std::vector<Placement> all;
  for (const Json& one : topics.at(0).at("partitions")) {
    all.push_back({static_cast<int>(number_in(one, "leader")), one.at("replicas").get<Ids>(),
                   one.at("isr").get<Ids>(), number_in(one, "start_offset"), number_in(one, "end_offset")});
  }
  return all;
}

Ids Operator::leaders(const std::string& topic) const {
  Ids all;
  for (const Placement& one : partitions(topic)) all.push_back(one.leader);
  return all;
}

int Operator::create_led_by(const std::string& topic, int leader) const {
  tool("topic create {} -p 3", topic);
  const Ids all = leaders(topic);
  EXPECT(is_in(leader, all));
  return static_cast<int>(std::ranges::find(all, leader) - all.begin());
}

void Operator::place(const std::string& topic, const Ids& replicas) const {
  for (size_t index = 0, count = partitions(topic).size(); index < count; ++index)
    tool("topic reassign {} -p {} --to {} --wait", topic, index, fmt::to_string(fmt::join(replicas, ",")));
  const auto is_placed = [&](const Placement& one) {
    return one.leader == replicas[0] && one.isr.size() == replicas.size() && one.end >= 0;
  };
  EVENTUALLY(attempt("topic elect {}", topic), std::ranges::all_of(partitions(topic), is_placed));
}

int Operator::controller() const {
  int64_t leader = -1;
  EVENTUALLY((leader = number_in(json("quorum describe --timeout 5s"), "leader")) >= 0);
  return static_cast<int>(leader);
}

std::map<int, Json> Operator::voters() const {
  std::map<int, Json> all;
  for (const Json quorum = json("quorum describe"); const Json& one : quorum.at("nodes")) {
    if (one.at("role") != "OBSERVER") all[one.at("id")] = one;
  }
  return all;
}

Ids Operator::voter_ids() const {
  Ids ids;
  for (const auto& [id, voter] : voters()) ids.push_back(id);
  return ids;
}

void Operator::wait_until_healthy() const { EVENTUALLY(!tool("cluster health --timeout 5s").empty()); }

void Operator::wait_for_brokers(int count) const {
  const auto runs = [](const Json& broker) { return broker.at("state") == "RUNNING"; };
  EVENTUALLY(std::ranges::count_if(json("broker list --timeout 5s"), runs) == count);
}

void Operator::produce(const std::string& topic, const Words& values, int partition) const {
  feed(fmt::format("{}\n", fmt::join(values, "\n"))).tool("produce {} -p {}", topic, partition);
}

void Operator::produce_with_keys(const std::string& topic, const Words& values, int partition) const {
  std::string lines;
  for (size_t i = 0; i < values.size(); ++i) lines += fmt::format("{} {}\n", i, values[i]);
  feed(lines).tool(R"(produce {} -p {} -f '%k %v\n')", topic, partition);
}

Offset Operator::committed(const std::string& group, const std::string& topic, int partition) const {
  for (const Json& described : json("group describe {}", group)) {
    for (const Json& one : described.value("offsets", Json::array())) {
      if (one.at("topic") == topic && one.at("partition") == partition)
        return number_in(one, "committed_offset");
    }
  }
  return -1;
}

Words Operator::read(const std::string& topic, int partition) const {
  return lines_of(tool(R"(consume {} -p {} -o :end -f %v\n --timeout 5s)", topic, partition));
}

void Operator::expect_records(const std::string& topic, const Words& values, int partition) const {
  wait_until(fmt::format("{}-{} has its {} records", topic, partition, values.size()).c_str(), kPatience,
             [&] {
               const Words there = read(topic, partition);
               if (there != values) unmet(fmt::format("it has {} records", there.size()));
               return true;
             });
}

// ---- Site

Site::Site() : Operator(*this) {
  spdlog::default_logger()->sinks().push_back(std::make_shared<LogKeeper>(logs_));
  for (int node = 1; node <= kNodes; ++node) cluster.add_node("broker,controller", 1, true);
  list_controllers({1, 2, 3});
  settings.insert({{"rack.discovery", "never"},
                   {"controller.listener.names", "CONTROLLER"},
                   {"listener.security.protocol.map", "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT"},
                   {"admin.listen", fmt::format("0.0.0.0:{}", kAdminPort)},
                   {"admin.users.operate", "admin:admin-secret"},
                   {"default.replication.factor", "3"},
                   {"min.insync.replicas", "2"},
                   {"network.threads", "3"}});
}

int Site::count_logs_with(std::string_view text) const {
  return static_cast<int>(
      std::ranges::count_if(logs_, [&](const auto& one) { return has(one.second, text); }));
}

void Site::list_controllers(const Ids& nodes) {
  Words addresses;
  addresses.reserve(nodes.size());
  for (const int node : nodes) addresses.push_back((*this)[node].address(kControllerPort));
  settings["controller.quorum.bootstrap.servers"] = fmt::to_string(fmt::join(addresses, ","));
}

void Site::separate(const Ids& controllers, const Ids& brokers) {
  list_controllers(controllers);
  for (const int node : controllers) (*this)[node].roles = "controller";
  make_brokers(brokers);
}

void Site::make_brokers(const Ids& nodes) const {
  for (const int node : nodes) (*this)[node].roles = "broker";
}

void Site::form(const Ids& nodes) const {
  start(nodes);
  wait_for_brokers(static_cast<int>(running_brokers(*this).size()));
  wait_until_healthy();
}

void Site::start_alone(int node) const {
  (*this)[node].roles.clear();
  for (const char* name : {"controller.quorum.bootstrap.servers", "controller.listener.names",
                           "default.replication.factor", "min.insync.replicas"})
    (*this)[node].settings[name] = "";
  start({node});
  wait_until_ready({node});
}

void Site::start(const Ids& nodes) const {
  for (const int node : nodes) (*this)[node].start();
}

void Site::kill(const Ids& nodes) const {
  for (const int node : nodes) {
    (*this)[node].kill();
    for (Disk& disk : disks_of((*this)[node].machine)) disk.memory().kill();  // frees its locks
  }
}

void Site::ask_to_stop(int node) const {
  say("stop {}", (*this)[node].name());
  os::send_signal(*(*this)[node].process, SIGTERM);
}

void Site::stop(const Ids& nodes) const {
  for (const int node : nodes) ask_to_stop(node);
  for (const int node : nodes) EXPECT(exit_code(node) == 0);
}

void Site::pause(const Ids& nodes) const {
  say("pause {}", nodes);
  for (const int node : nodes) os::pause(*(*this)[node].process);
}

void Site::resume(const Ids& nodes) const {
  say("resume {}", nodes);
  for (const int node : nodes) os::resume(*(*this)[node].process);
}

int Site::exit_code(int node) const {
  os::Process& process = *(*this)[node].process;
  if (!os::wait_for_end(process, os::after(kPatience))) unmet(fmt::format("node {} does not end", node));
  return *process.exit_code;
}

Ids Site::running() const {
  Ids nodes;
  for (int node = 1; node <= std::ssize(cluster.nodes); ++node) {
    if ((*this)[node].runs()) nodes.push_back(node);
  }
  return nodes;
}

void Site::cut(int from, int to) const {
  say("cut the way from node {} to node {}", from, to);
  os::cut((*this)[from].machine, (*this)[to].machine);
}

int Site::status(int node, const std::string& path) const {
  const int code = cluster.http((*this)[node], path).code;
  return code == 0 ? 200 : code;
}

void Site::wait_until_ready(const Ids& nodes) const {
  for (const int node : nodes) EVENTUALLY(status(node) == 200);
}

double Site::metric(int node, const std::string& name) const {
  std::optional<double> sum;
  for (const std::string& line : lines_of(cluster.http((*this)[node], "/metrics").output)) {
    if (line.starts_with(name + " ") || line.starts_with(name + "{"))
      sum = sum.value_or(0) + std::stod(line.substr(line.rfind(' ')));
  }
  if (!sum) unmet(fmt::format("node {} has no metric {}", node, name));
  return *sum;
}

}  // namespace tributary::sim::daemon
