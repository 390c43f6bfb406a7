// Machines with too little CPU time make a cluster slower, but it stays available.
#include "scenarios/clients.h"
#include "scenarios/closed_site.h"
#include "tributary/wire/messages/offset_commit.h"

namespace tributary::sim::daemon::busy_machines {
namespace {

constexpr const char* kFencing = "it has sent no heartbeat in time";
constexpr const char* kElection = "this node is the active controller";
constexpr Nanos kLongestPause = 6 * kSecond;  // it can include a starved election
const Ids kAll = {1, 2, 3};

size_t count_in_logs(Site& site, std::string_view text) {
  size_t count = 0;
  for (const int node : kAll) count += count_of(site.log(node), text);
  return count;
}

// Other work comes within some seconds.
void starve(Site& site, const Ids& nodes, Nanos wake_delay) {
  for (const Nanos share : {4, 2, 1}) {
    for (const int node : nodes) site[node].machine.wake_delay = wake_delay / share;
    os::sleep(2 * kSecond);
  }
}

// Writes one record after another to each of six partitions of `orders`.
class SteadyWriter {
 public:
  explicit SteadyWriter(const Site& site)
      : process_(os::start_process(os::current_process().machine, "writer", [this, &site] {
          const Handle producer = open_handle(RD_KAFKA_PRODUCER, site.cluster,
                                              {{"reconnect.backoff.max.ms", "500"},
                                               {"sasl.mechanism", "PLAIN"},
                                               {"sasl.username", "admin"},
                                               {"sasl.password", "admin-secret"}});
          for (;; os::sleep(100 * kMillisecond)) write_all(producer);
          return 0;
        })) {}
  ~SteadyWriter() { os::kill(process_); }

  Nanos longest_pause() const { return std::max(longest_, os::now() - written_at_); }
  Offset rounds() const { return rounds_; }

 private:
  void write_all(const Handle& producer) {
    for (int partition = 0; partition < 6; ++partition)
      send_record(producer, {"orders", partition}, "key", "value");
    while (rd_kafka_flush(producer.get(), 1000) != RD_KAFKA_RESP_ERR_NO_ERROR) {
    }
    longest_ = longest_pause();
    written_at_ = os::now();
    ++rounds_;
  }

  Nanos written_at_ = os::now(), longest_ = 0;
  Offset rounds_ = 0;
  os::Process& process_;
};

bool all_have(const ClosedSite& closed, Offset records) {
  const Outcome described = closed.tool("topic describe orders --output json");
  return described.code == 0 &&
         std::ranges::all_of(described.json().at(0).at("partitions"),
                             [&](const Json& one) { return one.at("end_offset") >= records; });
}

void restart_all_in_turn(const ClosedSite& closed) {
  Site& site = closed.site;
  const SteadyWriter writer(site);
  for (const int node : kAll) {
    os::sleep(5 * kSecond);
    node == 2 ? site.kill({node}) : site.stop({node});
    site.start({node});
    WITHIN(20 * kSecond, site.status(node) == 200);
    EVENTUALLY(site.cluster.tool("cluster health"));
  }
  say("the longest pause was {} ms", writer.longest_pause() / kMillisecond);
  EXPECT(count_in_logs(site, kFencing) == 0);
  EXPECT(writer.longest_pause() <= kLongestPause);
  const Offset rounds = writer.rounds();  // a flush also ends when records fail
  EVENTUALLY(all_have(closed, rounds));
}

void closed_and_starved(Site& site) {
  const ClosedSite closed(site, NodeLogin::kScram);
  starve(site, kAll, 100 * kMillisecond);
  EVENTUALLY(site.cluster.tool("cluster health"));
  restart_all_in_turn(closed);
}

void closed_and_throttled(Site& site) {
  const ClosedSite closed(site, NodeLogin::kScram);
  for (const int node : kAll) {
    site[node].machine.turn_cost = 50 * os::kMicrosecond;
    site[node].machine.is_throttled = true;
  }
  restart_all_in_turn(closed);
}

// An operator who waits for health asks again and again. Each login delays those of clients and nodes.
void health_checks_add_few_logins(Site& site) {
  constexpr int kChecks = 4, kProbes = 12, kLoginsOfTool = 5;
  const ClosedSite closed(site, NodeLogin::kScram);
  starve(site, kAll, 100 * kMillisecond);
  const auto handshakes = [&] {
    double count = 0;
    for (const int node : kAll) count += site.metric(node, "tributary_network_tls_handshakes_total");
    return count;
  };
  const double before = handshakes();
  for (int check = 0; check < kChecks; ++check) says(closed.tool("cluster health"), 0);
  say("{} handshakes", handshakes() - before);
  EXPECT(handshakes() - before <= 2 * kProbes + kChecks * kLoginsOfTool);
}

// As when the host of their virtual machines stands still.
void all_stall_together(Site& site) {
  site.settings["replica.lag.time.max.ms"] = "2000";
  site.form();
  site.tool("topic create orders -p 6");
  const SteadyWriter writer(site);
  os::sleep(3 * kSecond);
  const size_t elections = count_in_logs(site, kElection);
  site.pause(kAll);
  os::sleep(8 * kSecond);
  site.resume(kAll);
  os::sleep(5 * kSecond);
  EXPECT(count_in_logs(site, kFencing) + count_in_logs(site, "shrinking ISR") == 0);
  EXPECT(count_in_logs(site, kElection) == elections);
}

void timeouts_grow_and_shrink(Site& site) {
  site.form();
  site.tool("topic create orders");
  const int busy = others(site.controller()).first, observer = site.controller();
  starve(site, {busy}, 600 * kMillisecond);
  os::sleep(30 * kSecond);
  EXPECT(count_in_logs(site, kFencing) == 0);
  EXPECT(site.metric(busy, "tributary_delay_seconds") > 0.2);
  EXPECT(has(site.log(busy), "this node has seen delays of"));
  site[busy].machine.wake_delay = 0;
  WITHIN(90 * kSecond, has(site.log(busy), "the delays have ended"));
  os::sleep(kSecond);
  site.pause({busy});
  WITHIN(1500 * kMillisecond, has(site.log(observer), kFencing));
}

// NOT_COORDINATOR would make every member connect and log in anew.
void coordinators_stay(Site& site) {
  site.form();
  site.tool("topic create orders");
  client::Cluster client = site.cluster.connect(30 * kSecond);
  wire::OffsetCommitRequest commit;
  commit.group_id = "billing";
  commit.topics.emplace_back().name = "orders";
  commit.topics[0].partitions.emplace_back();
  const auto commits_at = [&](int32_t broker) {
    const auto answer = client.ask<wire::OffsetCommitResponse>(broker, commit, 8);
    return answer && (*answer)->topics.at(0).partitions.at(0).error_code == ErrorCode::kNone;
  };
  site.attempt("group describe billing");
  EVENTUALLY(std::ranges::any_of(kAll, commits_at));
  const int coordinator = *std::ranges::find_if(kAll, commits_at);
  starve(site, kAll, 400 * kMillisecond);
  THROUGHOUT(kMinute, commits_at(coordinator));
}

// One after another, the syncs of many partitions would outlast a producer's timeout.
void slow_syncs_overlap(Site& site) {
  constexpr int kPartitions = 24;
  site.start_alone();
  site.tool("topic create orders -p {} -c flush.messages=1", kPartitions);
  Write write;
  for (int partition = 0; partition < kPartitions; ++partition)
    write.partitions.push_back({"orders", partition});
  Line line(site, 1);
  EVENTUALLY(line.produce_one(write) == ErrorCode::kNone);
  site[1].disk("/disk0").least_sync_time = 500 * kMillisecond;
  const Nanos begin = os::now();
  EXPECT(line.produce_one(write) == ErrorCode::kNone);
  say("the write took {} ms", (os::now() - begin) / kMillisecond);
  EXPECT(os::now() - begin < 3 * kSecond);
}

const Subject kSubject("busy-machines", {SCENARIO(closed_and_starved), SCENARIO(closed_and_throttled),
                                         SCENARIO(health_checks_add_few_logins), SCENARIO(all_stall_together),
                                         SCENARIO(timeouts_grow_and_shrink), SCENARIO(coordinators_stay),
                                         SCENARIO(slow_syncs_overlap)});

}  // namespace
}  // namespace tributary::sim::daemon::busy_machines
