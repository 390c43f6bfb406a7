// A share group serves all partitions, and gives up only records that have failed.
#include "scenarios/shares/worker.h"

namespace tributary::sim::daemon::share_fairness {
namespace {

void start_queue(Site& site, int partitions, const std::string& group_settings = "") {
  site.settings["offsets.topic.num.partitions"] =
      site.settings["share.coordinator.state.topic.num.partitions"] = "1";
  site.settings["network.threads"] = "3";
  site.start_alone();
  site.tool("topic create jobs -p {}", partitions);
  site.tool("topic create dlq.jobs -c errors.deadletterqueue.group.enable=true");
  site.tool(
      "config set --group workers share.auto.offset.reset=earliest "
      "errors.deadletterqueue.topic.name=dlq.jobs "
      "errors.deadletterqueue.copy.record.enable=true {}",
      group_settings);
}

void add_jobs(const Site& site, int partition, const Words& values) {
  wire::BatchBuilder batch({});
  for (const std::string& value : values) batch.append(wall_ms(), std::nullopt, as_bytes(value));
  EXPECT(produce_at_leader(site.cluster, {"jobs", partition}, batch.build()).error == ErrorCode::kNone);
}

std::vector<Delivery> poll(Worker& worker, const ShareWish& wish) {
  if (!worker.session) worker.session = std::make_unique<ShareSession>(worker.member, 1);
  return worker.session->fetch(worker.member.assigned, wish).deliveries;
}

void commit(Worker& worker, const std::vector<Delivery>& records, AckType type) {
  Acks acks;
  for (const Delivery& one : records) acks[one.partition][one.offset] = type;
  if (!acks.empty()) EXPECT(worker.session->acknowledge(acks).ack_errors.empty());
}

// Most partitions are empty, and those with a backlog are neighbours.
void no_partition_starves(Site& site) {
  start_queue(site, 24);
  Worker worker(site);
  EXPECT(poll(worker, {.wait = 5 * kSecond}).empty());  // the broker loads the state of all partitions
  for (const int partition : {4, 5, 6, 7}) add_jobs(site, partition, Range{0, 300});
  std::map<int32_t, int> got;
  for (int round = 0; round < 200; ++round) {
    const std::vector<Delivery> records = poll(worker, {.records = 1, .is_exact = true});
    for (const Delivery& one : records) ++got[one.partition.second];
    commit(worker, records, AckType::kAccept);
  }
  say("records by partition: {}", got);
  for (const int partition : {4, 5, 6, 7}) EXPECT(got[partition] >= 45);
}

// The worker fails on each poll that has the poison record.
void poison_takes_no_other_partition_along(Site& site) {
  start_queue(site, 6);
  Worker worker(site);
  EXPECT(poll(worker, {}).empty());
  for (int partition = 0; partition < 6; ++partition)
    add_jobs(site, partition, {partition == 0 ? "poison" : "a", "b", "c"});
  for (std::vector<Delivery> records; !(records = poll(worker, {})).empty();) {
    const bool fails =
        std::ranges::any_of(records, [](const Delivery& one) { return one.record->value == "poison"; });
    commit(worker, records, fails ? AckType::kRelease : AckType::kAccept);
  }
  site.expect_records("dlq.jobs", {"poison"});
}

// One batch takes a minute of the quota.
void quota_does_not_outlast_the_locks(Site& site) {
  start_queue(site, 1, "share.record.lock.duration.ms=15000");
  site.tool("quota set --each-client-id consumer_byte_rate=2000");
  for (int batch = 0; batch < 2; ++batch) add_jobs(site, 0, Range{0, 60, 2000});
  Worker worker(site);
  const Nanos began = os::now();
  for (size_t done = 0; done < 120; worker.member.heartbeat()) {
    const std::vector<Delivery> records = poll(worker, {});
    for (const Delivery& one : records) EXPECT(one.count == 1);
    commit(worker, records, AckType::kAccept);
    done += records.size();
  }
  EXPECT(os::now() - began > 40 * kSecond);
}

void seek_before_the_first_member(Site& site) {
  start_queue(site, 1);
  add_jobs(site, 0, Range{0, 10});
  says(site.attempt("group seek workers --to-offset 4 --topics jobs"), 0,
       {"share group 'workers' did not exist"});
  EXPECT(Worker(site).take() == "4-9");
}

void tool_is_a_member(Site& site) {
  start_queue(site, 1);
  add_jobs(site, 0, Range{0, 5});
  EXPECT(site.tool("consume jobs --group workers --share -n 2") == "0\n1\n");
  EXPECT(Worker(site).take() == "2-4");
  site.tool("consume jobs --group classic -n 1");
  says(site.attempt("consume jobs --group classic --share"), 1, {"share group 'classic'"});
}

const Subject kSubject("share-fairness",
                       {SCENARIO(no_partition_starves), SCENARIO(poison_takes_no_other_partition_along),
                        SCENARIO(quota_does_not_outlast_the_locks), SCENARIO(seek_before_the_first_member),
                        SCENARIO(tool_is_a_member)});

}  // namespace
}  // namespace tributary::sim::daemon::share_fairness
