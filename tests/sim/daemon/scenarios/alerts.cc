// Troubles that need an operator, and the alerts that they must fire. These scenarios print the metrics of
// all nodes, and tests/interop/clients/alerts gives them to promtool.
#include "os/network.h"
#include "scenarios/archived.h"
#include "scenarios/clients.h"
#include "scenarios/shares/worker.h"

namespace tributary::sim::daemon::alerts {
namespace {

// Each scrape stands for some minutes in which nothing changes.
class Prometheus {
 public:
  // All is well at first.
  Prometheus(Site& site, Ids nodes) : targets(std::move(nodes)), site_(site) { is_silent(); }

  void is_silent() const {
    os::sleep(15 * kSecond);
    if (targets.size() > 1) wait_for_metadata_record();
    scrape(20, Words{}, 0);
  }
  void fires(const Words& alerts, int minutes = 7) const { scrape(minutes, alerts); }  // others may fire, too
  void scrapes_for_a_minute() const { scrape(1, nullptr, 0); }

  Ids targets;

 private:
  // If a record were on its way to a voter during a scrape, that voter would seem behind for minutes.
  void wait_for_metadata_record() const {
    const auto log_end = [&] { return site_.metric(targets[0], "kafka_server_raft_metrics_log_end_offset"); };
    const double before = log_end();
    for (int step = 0; step < 100 && log_end() == before; ++step) os::sleep(10 * kMillisecond);
    os::sleep(50 * kMillisecond);
  }

  void scrape(int minutes, const Json& firing, Nanos after = 15 * kSecond) const {
    os::sleep(after);
    Json pages = Json::object(), clocks = Json::object();
    for (const int id : targets) {
      const Node& node = site_[id];
      const Outcome page = site_.cluster.http(node, "/metrics");
      pages[node.name()] = page ? Json(page.output) : Json(nullptr);
      clocks[node.name()] = (os::now() + node.machine.wall_offset) / kSecond;
    }
    say("scrape {}",
        Json{{"minutes", minutes}, {"firing", firing}, {"pages", pages}, {"clocks", clocks}}.dump());
  }

  Site& site_;
};

Prometheus watch_three(Site& site) {
  site.form();
  site.tool("topic create orders -p 3");
  site.produce("orders", Range{0, 100});
  return {site, {1, 2, 3}};
}

// ---- nodes

void dead_nodes(Site& site) {
  site.settings["group.lag.interval.ms"] = "5000";
  const Prometheus prometheus = watch_three(site);
  site.tool("topic create single -p 3 -r 1 -c min.insync.replicas=1");
  site.tool("topic create strict -p 3 -c min.insync.replicas=3");
  site.tool("group seek readers --topics single --to start");
  site.kill({3});
  prometheus.fires({"NodeDown", "BrokersOffline", "ControllersMissing", "UnderReplicatedPartitions",
                    "UnderMinIsrPartitions", "OfflinePartitions", "ConsumerLagUnknown"},
                   17);
  site.kill({2});
  prometheus.fires({"NoActiveController", "NodeUnhealthy"});
  site.kill({1});
  prometheus.fires({"NodeDown", "ClusterDown", "NoClusterSeen"});
  site.form();
  prometheus.is_silent();
}

// Service discovery drops them, so not even `up` is left.
void vanished_targets(Site& site) {
  site.separate({1}, {2, 3, 4});
  site.form({1, 2, 3, 4});
  Prometheus prometheus(site, {1, 2, 3, 4});
  prometheus.targets = {1, 2, 3};
  prometheus.fires({"BrokersNotWatched"}, 12);
  prometheus.targets = {};
  prometheus.fires({"ClusterDown", "NoClusterSeen"}, 60);
}

void hanging_node(Site& site) {
  const Prometheus prometheus = watch_three(site);
  site.pause({3});
  prometheus.fires({"NodeDown", "BrokersOffline", "UnderReplicatedPartitions"});
}

void cut_off_node(Site& site) {
  const Prometheus prometheus = watch_three(site);
  for (const int other : {1, 2}) {
    site.cut(3, other);
    site.cut(other, 3);
  }
  prometheus.fires({"BrokersOffline", "ControllerBehind", "NodeUnhealthy"});
  os::heal_network();
  site.wait_until_healthy();
  prometheus.is_silent();
}

void restless_controllers(Site& site) {
  const Prometheus prometheus = watch_three(site);
  for (int round = 0; round < 4; ++round) {
    const int active = site.controller();
    site.kill({active});
    EVENTUALLY(site.controller() != active);
    site.form({active});
    prometheus.scrapes_for_a_minute();
  }
  prometheus.fires({"RepeatedElections"}, 1);
  prometheus.is_silent();
}

void voter_without_its_role(Site& site) {
  const Prometheus prometheus = watch_three(site);
  site.stop({3});
  site.make_brokers({3});
  site.start({3});
  prometheus.fires({"ControllersMissing"});
}

void copy_of_the_cluster(Site& site) {
  site.settings["cluster.id"] = "q1Sh-9_ISia_zwGINzRvyQ";
  site.start_alone(1);
  Prometheus prometheus(site, {1});
  site.start_alone(2);
  prometheus.targets = {1, 2};
  prometheus.fires({"SeveralActiveControllers"});
}

void lost_majority(Site& site) {
  const Prometheus prometheus = watch_three(site);
  site.kill({1, 2, 3});
  for (const int node : {2, 3}) site.files(node).wipe();
  site.start({1, 2, 3});
  prometheus.fires({"NoActiveController", "NodeNotServing"}, 17);
}

void certificate_expires(Site& site) {
  site.tool("tls init --dir tls --node node=node1");
  site[1].settings.insert({{"listeners", "CLIENTS://node1:9092,SSL://node1:9094"},
                           {"listener.security.protocol.map", "CLIENTS:PLAINTEXT,SSL:SSL"},
                           {"inter.broker.listener.name", "CLIENTS"},
                           {"ssl.keystore.location", "tls/node.pem"},
                           {"ssl.keystore.type", "PEM"}});
  site.start_alone();
  const Prometheus prometheus(site, {1});
  site[1].machine.wall_offset += 24 * kHour * 340;
  prometheus.fires({"CertificateExpires", "NodeNeedsAttention"});
}

void clock_ahead(Site& site) {
  site.settings["log.retention.check.interval.ms"] = "1000";
  site.start_alone();
  site.tool("topic create orders -c retention.ms=60000");
  const Prometheus prometheus(site, {1});
  site[1].machine.wall_offset += 2 * kHour;
  site.on(1).produce("orders", Range{0, 10});
  site[1].machine.wall_offset -= 2 * kHour;
  prometheus.fires({"NodeNeedsAttention"});
}

// ---- disks

void failing_disk(Site& site) {
  site[3].log_dirs.emplace_back("/disk1/data");
  const Prometheus prometheus = watch_three(site);
  site[3].disk("/disk1").has_failed = true;
  for (const int partition : {0, 1, 2}) site.produce("orders", Range{0, 10}, partition);
  prometheus.fires({"OfflineLogDirectory", "UnderReplicatedPartitions"});
}

void full_disks(Site& site) {
  const Prometheus prometheus = watch_three(site);
  for (const Ids& nodes : {Ids{3}, Ids{1, 2}}) {
    for (const int node : nodes) site[node].disk("/disk0").set_full(true);
    prometheus.fires({"NodeUnhealthy"});
  }
  for (const int node : {1, 2, 3}) site[node].disk("/disk0").set_full(false);
  site.wait_until_healthy();
  prometheus.is_silent();
}

void slow_disks(Site& site) {
  const Prometheus prometheus = watch_three(site);
  for (const int node : {1, 2, 3}) site[node].disk("/disk0").least_sync_time = 500 * kMillisecond;
  site.tool("topic create later");
  prometheus.fires({"NodeNeedsAttention"});
}

void corrupt_segment(Site& site) {
  site.settings["log.cleaner.backoff.ms"] = "1000";
  site.start_alone();
  site.tool("topic create orders -c segment.bytes=1048576");
  site.produce_with_keys("orders", Range{0, 3000, 1000});
  const Prometheus prometheus(site, {1});
  site.files(1).write_at(site.files(1).segment("orders-0", 0), 5000, "XXXXXXXX");
  site.tool("topic alter-config orders --set cleanup.policy=compact");
  prometheus.fires({"CorruptRecords"});
  prometheus.fires({"UncleanablePartitions"}, 10);
}

void truncated_records(Site& site) {
  site.separate({1}, {2, 3, 4});
  site.form({1, 2, 3, 4});
  site.tool("topic create orders");
  const Prometheus prometheus(site, {1, 2, 3, 4});
  site.stop({2});
  site.produce("orders", Range{0, 100});
  for (const int node : {3, 4}) site.stop({node});
  site.files(3).wipe();
  site.start({2, 3});
  site.wait_for_brokers(2);
  EVENTUALLY(site.attempt("topic elect orders --unclean"), site.partition("orders").leader > 0);
  site.start({4});
  prometheus.fires({"CommittedRecordsTruncated"});
}

// ---- clients

void stuck_consumers(Site& site) {
  site.settings["group.lag.interval.ms"] = "5000";
  site.start_alone();
  site.tool("topic create orders");
  site.tool("group seek readers --topics orders --to start");
  const Prometheus prometheus(site, {1});
  site.produce("orders", Range{0, 100});
  os::sleep(16 * kMinute);
  prometheus.fires({"ConsumerGroupBehind"});
  site.tool("topic trim-prefix orders -o end --no-confirm");
  prometheus.fires({"ConsumerLostRecords"}, 30);
  site.tool("group seek readers --to end");
  prometheus.is_silent();
}

Prometheus watch_share_group(Site& site) {
  site.settings["group.lag.interval.ms"] = "5000";
  site.start_alone();
  site.tool("topic create jobs");
  site.tool("group seek workers --share --topics jobs --to start");
  return {site, {1}};
}

void stuck_share_group(Site& site) {
  const Prometheus prometheus = watch_share_group(site);
  site.produce("jobs", Range{0, 100});
  os::sleep(16 * kMinute);
  prometheus.fires({"ConsumerGroupBehind"});
  site.tool("topic trim-prefix jobs -o end --no-confirm");
  prometheus.fires({"ConsumerLostRecords"}, 30);
  site.tool("group seek workers --to end");
  prometheus.is_silent();
}

void blocked_dead_letters(Site& site) {
  const Prometheus prometheus = watch_share_group(site);
  site.tool("config set --group workers errors.deadletterqueue.topic.name=dlq.jobs");
  site.produce("jobs", {"poison"});
  Worker worker(site);
  EXPECT(worker.take() == "0" && worker.reject(0, 0));
  prometheus.fires({"NodeNeedsAttention"});
  os::sleep(16 * kMinute);
  prometheus.fires({"NodeNeedsAttention", "ConsumerGroupBehind"});
  site.tool("topic create dlq.jobs -c errors.deadletterqueue.group.enable=true");
  EVENTUALLY(worker.start() == 1);
  prometheus.is_silent();
}

void open_transaction(Site& site) {
  site.start_alone();
  site.tool("topic create orders");
  const Prometheus prometheus(site, {1});
  const Handle producer = open_client(
      RD_KAFKA_PRODUCER, site, 1, {{"transactional.id", "billing"}, {"transaction.timeout.ms", "900000"}});
  EXPECT(!KafkaError(rd_kafka_init_transactions(producer.get(), 30'000)));
  EXPECT(!KafkaError(rd_kafka_begin_transaction(producer.get())));
  send_record(producer, {"orders", 0}, "key", "value");
  os::sleep(5 * kMinute + 10 * kSecond);
  prometheus.fires({"LastStableOffsetStalled"});
  EXPECT(!KafkaError(rd_kafka_commit_transaction(producer.get(), 30'000)));
  prometheus.is_silent();
}

// ---- the archive

void store_down(Site& site) {
  use_hourly_files(site, "orders");
  site.settings["log.retention.check.interval.ms"] = "5000";
  site.start_alone();
  site.tool("topic create orders -c retention.ms=-1 -c segment.ms=1000 -c tributary.table=records");
  const Prometheus prometheus(site, {1});
  deny();
  write_hour(site, "orders", 0);
  os::sleep(kHour + kMinute);
  site[1].machine.wall_offset += 3 * kHour;
  prometheus.fires({"ArchiveDown", "ArchiveBehind", "HourlyFilesBehind", "TableBehind"}, 12);
  site.produce("orders", Range{0, 200, 10'000});
  site.tool("topic alter-config orders --set retention.ms=1000");
  site[1].disk("/disk0").set_full(true);
  prometheus.fires({"ArchiveLostRecords"});
}

void lost_object(Site& site) {
  use_bucket(site);
  site.start_alone();
  create_tiered(site, "clicks", 3);
  const Prometheus prometheus(site, {1});
  lose(objects_of_hour("clicks", 1));
  site.attempt("consume clicks -o :end");
  prometheus.fires({"ArchiveProblem"});
}

// ---- links, from node 2 to node 1

void create_link(Site& site, const char* lost) {
  const Json flow = {{"topics", "orders.*"}, {"mode", "mirror"}, {"lost", lost}};
  ask_admin_port(site, 1, "PUT", "/v1/links/region",
                 {{"bootstrap", Words{site.address(2)}}, {"flows", Json::array({flow})}});
}

void start_source_and_target(Site& site) {
  for (const int node : {1, 2}) site.start_alone(node);
  site.via(2).tool("topic create orders");
  site.via(2).produce("orders", Range{0, 10});
}

Prometheus watch_link(Site& site, const char* lost) {
  start_source_and_target(site);
  create_link(site, lost);
  return {site, {1}};
}

void lose_records_at_the_source(Site& site) {
  site.via(2).produce("orders", Range{10, 101});
  site.via(2).tool("topic trim-prefix orders -o 100 --no-confirm");
}

void cut_link(Site& site) {
  const Prometheus prometheus = watch_link(site, "stop");
  site.cut(1, 2);
  site.cut(2, 1);
  os::sleep(kMinute);
  prometheus.fires({"LinkDown", "LinkBehind", "LinkPartitionStalled", "LinkLagUnknown"}, 17);
  lose_records_at_the_source(site);
  os::heal_network();
  EVENTUALLY(site.metric(1, "tributary_link_failed_partitions") == 1);
  prometheus.fires({"LinkPartitionFailed"});
}

void paused_link(Site& site) {
  const Prometheus prometheus = watch_link(site, "gap");
  site.via(1).tool("link pause region");
  prometheus.fires({"LinkDown", "LinkLagUnknown"}, 17);
  lose_records_at_the_source(site);
  site.via(1).tool("link resume region");
  prometheus.fires({"LinkLostRecords"});
  prometheus.is_silent();
}

// The first value that Prometheus gets of the counter is not 0.
void loss_before_the_first_scrape(Site& site) {
  start_source_and_target(site);
  const Prometheus prometheus(site, {1});
  create_link(site, "gap");
  site.via(1).expect_records("orders", Range{0, 10});
  site.via(1).tool("link pause region");
  os::sleep(kSecond);
  lose_records_at_the_source(site);
  site.via(1).tool("link resume region");
  prometheus.fires({"LinkLostRecords"});
  prometheus.is_silent();
}

void refused_topic(Site& site) {
  const Prometheus prometheus = watch_link(site, "stop");
  for (const int node : {1, 2}) {
    site.via(node).tool("topic create orders.own");
    site.via(node).produce("orders.own", {"one"});
  }
  prometheus.fires({"LinkTopicRefused"});
}

void hours_wait_for_a_region(Site& site) {
  site.start_alone(2);
  site.via(2).tool("topic create orders");
  use_hourly_files(site, "orders");
  site.start_alone(1);
  create_link(site, "stop");
  const Prometheus prometheus(site, {1});
  site.kill({2});
  os::sleep(kHour + 20 * kMinute);
  prometheus.fires({"HourlyFilesWaitForSource"});
}

const Subject kSubject("alerts", {SCENARIO(dead_nodes),           SCENARIO(vanished_targets),
                                  SCENARIO(hanging_node),         SCENARIO(cut_off_node),
                                  SCENARIO(restless_controllers), SCENARIO(voter_without_its_role),
                                  SCENARIO(copy_of_the_cluster),  SCENARIO(lost_majority),
                                  SCENARIO(certificate_expires),  SCENARIO(clock_ahead),
                                  SCENARIO(failing_disk),         SCENARIO(full_disks),
                                  SCENARIO(slow_disks),           SCENARIO(corrupt_segment),
                                  SCENARIO(truncated_records),    SCENARIO(stuck_consumers),
                                  SCENARIO(open_transaction),     SCENARIO(store_down),
                                  SCENARIO(lost_object),          SCENARIO(cut_link),
                                  SCENARIO(paused_link),          SCENARIO(loss_before_the_first_scrape),
                                  SCENARIO(refused_topic),        SCENARIO(stuck_share_group),
                                  SCENARIO(blocked_dead_letters), SCENARIO(hours_wait_for_a_region)});

}  // namespace
}  // namespace tributary::sim::daemon::alerts
