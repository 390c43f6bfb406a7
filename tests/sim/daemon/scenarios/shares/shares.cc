// Share groups in bad luck: each record is accepted or a dead letter in the end, and an accepted one never
// comes again.
#include "scenarios/archived.h"
#include "scenarios/clients.h"
#include "scenarios/closed_site.h"
#include "scenarios/schema_calls.h"
#include "scenarios/shares/worker.h"
#include "tributary/wire/messages/alter_share_group_offsets.h"

namespace tributary::sim::daemon::shares {
namespace {

using enum ErrorCode;

constexpr const char* kEarliest = "share.auto.offset.reset=earliest";
constexpr const char* kLetters =
    "errors.deadletterqueue.topic.name=dlq.jobs errors.deadletterqueue.copy.record.enable=true";
constexpr const char* kTakesLetters = "errors.deadletterqueue.group.enable=true";
constexpr ShareWish kPatient{.wait = 35 * kSecond};

ShareWish exactly(int32_t records) { return {.records = records, .is_exact = true}; }

void start(Site& site, int nodes = 1) {
  site.settings["offsets.topic.num.partitions"] =
      site.settings["share.coordinator.state.topic.num.partitions"] = "1";
  nodes == 1 ? site.start_alone() : site.form();
}

std::vector<uint8_t> batch_of(const Range& values) {
  wire::BatchBuilder batch({});
  for (const std::string& value : Words(values)) batch.append(wall_ms(), std::nullopt, as_bytes(value));
  return batch.build();
}

void write_batch(const Site& site, const Range& values, int partition = 0) {
  EXPECT(produce_at_leader(site.cluster, {"jobs", partition}, batch_of(values)).error == kNone);
}

// The group will begin with a batch of ten records.
void create_jobs(const Site& site, const std::string& group_settings = "") {
  site.tool("topic create jobs");
  site.tool("config set --group workers {} {}", kEarliest, group_settings);
  write_batch(site, {0, 10});
}

void restart(const Site& site) {
  site.kill({1});
  site.start_alone();
}

// Returns what a fetch gets that waits while `event` happens. It must not take until its time is over.
std::string woken_by(Worker& worker, const std::function<void()>& event, const ShareWish& wish = kPatient) {
  std::string got;
  os::Thread& fetch = os::start_thread(os::current_process(), [&] { got = worker.take(wish); });
  os::sleep(kSecond);
  event();
  const Nanos then = os::now();
  os::join(fetch);
  EXPECT(os::now() - then < kSecond);
  return got;
}

bool letters_are_blocked(const Site& site, std::string_view why = "") {
  const Outcome health = site.attempt("cluster health");
  const std::string text = health.output + health.errors;
  return has(text, "cannot write its dead-letter records for jobs-0") && has(text, why);
}

// ---- where a group begins

void latest_is_stored(Site& site) {
  start(site);
  site.tool("topic create jobs");
  write_batch(site, {0, 10});
  Worker first(site);
  EXPECT(first.take().empty() && first.start() == 10);
  EXPECT(first.session->close().error == kNone && first.member.leave() == kNone);
  write_batch(site, {10, 20});
  restart(site);
  EXPECT(Worker(site).take() == "10-19");
}

void added_partitions(Site& site) {
  start(site);
  site.tool("topic create jobs");
  Worker worker(site);
  EXPECT(worker.take().empty());
  site.tool("topic add-partitions jobs -p 2");
  write_batch(site, {0, 10}, 1);
  EVENTUALLY(worker.member.heartbeat() == kNone && worker.member.assigned.size() == 2);
  EXPECT(worker.take() == "1:0-9");
}

ErrorCode alter_start(const Site& site, Offset offset) {
  wire::AlterShareGroupOffsetsRequest request{.group_id = "workers"};
  request.topics.push_back({"jobs", {{0, offset}}});
  const auto answer =
      site.cluster.connect(kPatience).ask<wire::AlterShareGroupOffsetsResponse>(1, request).value();
  return answer->error_code != kNone ? answer->error_code
                                     : answer->responses.at(0).partitions.at(0).error_code;
}

void offsets_altered_while_a_member_hangs(Site& site) {
  start(site);
  create_jobs(site);
  Worker hung(site);
  EXPECT(hung.take(exactly(4)) == "0-3" && hung.accept(0, 1));
  EXPECT(alter_start(site, 8) == kNonEmptyGroup);
  os::sleep(46 * kSecond);
  EXPECT(alter_start(site, 8) == kNone);
  Worker next(site);
  std::string got;
  EVENTUALLY((got = next.take()) != "NOT_LEADER_OR_FOLLOWER");
  EXPECT(got == "8-9" && next.start() == 8);
  EXPECT(next.member.leave() == kNone && alter_start(site, 0) == kNone);
  EXPECT(next.acknowledge(AckType::kAccept, 8, 9) == kNotLeaderOrFollower);
  EXPECT(Worker(site).take() == "0-9");
}

void retention_passes_the_start(Site& site) {
  site.settings["log.retention.check.interval.ms"] = "1000";
  start(site);
  create_jobs(site);
  Worker worker(site);
  EXPECT(worker.take(exactly(4)) == "0-3" && worker.release(0, 1));
  site.tool("topic alter-config jobs --set retention.ms=1000");
  EVENTUALLY(site.partition("jobs").start == 10);
  site.tool("topic alter-config jobs --set retention.ms=-1");
  write_batch(site, {10, 20});
  EXPECT(worker.take() == "10-19" && worker.accept(2, 3) && worker.accept(10, 19) && worker.start() == 20);
}

// ---- locks

void locks_end(Site& site) {
  start(site);
  create_jobs(site, "share.delivery.count.limit=10");
  Worker slow(site);
  Worker other(site);
  EXPECT(slow.take(exactly(6)) == "0-5" && other.take() == "6-9" && other.accept(6, 9));
  EXPECT(woken_by(other, [&] { EXPECT(slow.release(0, 1)); }) == "0-1#2" && other.accept(0, 1));
  os::sleep(15 * kSecond);
  EXPECT(slow.acknowledge(AckType::kRenew, 2, 3) == kNone);
  EXPECT(other.take(kPatient) == "4-5#2");
  EXPECT(slow.acknowledge(AckType::kAccept, 4, 5) == kInvalidRecordState && other.accept(4, 5));
  EXPECT(woken_by(other, [&] { slow.session.reset(); }) == "2-3#2");
}

void acknowledged_twice(Site& site) {
  start(site);
  create_jobs(site);
  Worker worker(site);
  EXPECT(worker.take() == "0-9" && worker.accept(4, 5));
  for (const AckType type : {AckType::kAccept, AckType::kRelease, AckType::kReject})
    EXPECT(worker.acknowledge(type, 3, 4) == kInvalidRecordState);
  EXPECT(worker.accept(0, 3) && worker.release(0, 5));  // below the start they are ignored
  EXPECT(worker.take().empty() && worker.start() == 6);
}

void old_connection_closes_late(Site& site) {
  start(site);
  create_jobs(site);
  Worker worker(site);
  EXPECT(worker.take() == "0-9");
  auto old = std::move(worker.session);
  EXPECT(worker.take() == "0-9#2");
  old.reset();
  EXPECT(Worker(site).take().empty() && worker.accept(0, 9) && worker.start() == 10);
}

void topic_deleted_with_records_locked(Site& site) {
  start(site);
  create_jobs(site);
  Worker worker(site);
  Worker waiting(site);
  EXPECT(worker.take() == "0-9");
  EXPECT(is_in(woken_by(waiting, [&] { site.tool("topic delete jobs"); }),
               {"NOT_LEADER_OR_FOLLOWER", "UNKNOWN_TOPIC_ID"}));
  EXPECT(worker.acknowledge(AckType::kAccept, 0, 9) == kUnknownTopicId &&
         worker.take() == "UNKNOWN_TOPIC_ID");
  EVENTUALLY(site.metric(1, "tributary_share_partitions") + site.metric(1, "tributary_share_state_keys") ==
             0);
  create_jobs(site);
  EXPECT(Worker(site).take() == "0-9");
}

void min_bytes(Site& site) {
  start(site);
  create_jobs(site);
  Worker worker(site);
  const Nanos began = os::now();
  EXPECT(worker.take({.wait = 2 * kSecond, .min_bytes = 1000}) == "0-9" &&
         os::now() - began > 1900 * kMillisecond);
  write_batch(site, {10, 20});
  const auto add_enough = [&] { write_batch(site, {20, 30, 100}); };
  EXPECT(woken_by(worker, add_enough, {.wait = 20 * kSecond, .min_bytes = 1000}) == "10-29");
  // The batch is larger than max_bytes.
  const auto add_more = [&] { write_batch(site, {30, 40, 100}); };
  EXPECT(woken_by(worker, add_more, {.wait = 20 * kSecond, .min_bytes = 1000, .max_bytes = 10}) == "30-39");
}

// A fetch starts a read of each cold partition, but takes the records of one. The others must not all stay in
// memory, so some of them have to be read again.
void cold_reads_are_not_all_kept(Site& site) {
  constexpr int kPartitions = 50;
  const auto empty_page_cache = [&] {
    for (const std::string& path : site[1].files()) site[1].disk(path).memory().evict(path);
  };
  const auto cold_reads = [&] { return site.metric(1, "tributary_fetch_cold_reads_total"); };
  site.settings["network.threads"] = "1";
  start(site);
  site.tool("topic create jobs -p {}", kPartitions);
  Worker worker(site);
  EXPECT(worker.take().empty());
  for (int index = 0; index < kPartitions; ++index) write_batch(site, {index, index + 1}, index);
  os::sleep(10 * kSecond);  // the logs drop their copies of the newest records
  std::set<std::string> values;
  for (int fetch = 0; fetch < kPartitions; ++fetch) {
    empty_page_cache();
    EXPECT(!worker.take(exactly(1)).empty() && values.insert(worker.values.at(0)).second);
    os::sleep(100 * kMillisecond);  // until all reads have ended
    if (fetch == 0) EXPECT(cold_reads() == kPartitions);
  }
  EXPECT(cold_reads() > kPartitions);
}

// ---- dead letters

void dead_letter_topic_is_missing(Site& site) {
  start(site);
  create_jobs(site);
  says(site.attempt("config set --group workers {}", kLetters), 0, {"topic dlq.jobs does not exist"});
  says(site.attempt("config set --group workers errors.deadletterqueue.topic.name=dlq/jobs"), 1,
       {"INVALID_CONFIG"});
  Worker worker(site);
  EXPECT(has(site.tool("group describe workers"), "cannot write dead-letter records"));
  EXPECT(worker.take() == "0-9" && worker.reject(0, 2) && worker.accept(3, 9));
  EVENTUALLY(letters_are_blocked(site, "topic dlq.jobs does not exist"));
  EXPECT(has(site.cluster.http(site[1], "/metrics").output, R"(kind="dead_letters_blocked")") &&
         worker.start() == 0);
  restart(site);
  Worker next(site);
  EXPECT(next.take().empty());
  site.tool("topic create dlq.jobs -c {}", kTakesLetters);
  site.expect_records("dlq.jobs", Range{0, 3});
  EVENTUALLY(next.start() == 10 && !letters_are_blocked(site));
}

void dead_letters_wait_for_a_failback(Site& site) {
  start(site);
  create_jobs(site, kLetters);
  site.tool("topic create dlq.jobs -c {}", kTakesLetters);
  site.tool("config set --broker-defaults tributary.failback.dlq.jobs=central");
  Worker worker(site);
  EXPECT(worker.take() == "0-9" && worker.reject(0, 2) && worker.accept(3, 9));
  EVENTUALLY(letters_are_blocked(site, "a failback blocks writes"));
  EXPECT(site.read("dlq.jobs").empty() && worker.start() == 0);
  site.tool("config unset --broker-defaults tributary.failback.dlq.jobs");
  site.expect_records("dlq.jobs", Range{0, 3});
  EVENTUALLY(worker.start() == 10);
}

// Broker 5 has the records, but has not heard that they are committed. It cannot commit them alone.
void dead_letters_wait_for_the_high_watermark(Site& site) {
  start(site, 3);
  site.tool("topic create dlq.jobs -p 1");
  site.tool("config set --group workers {} {}", kEarliest, kLetters);
  site.tool("topic create jobs -p 1 -c min.insync.replicas=2");
  Worker worker(site);
  EXPECT(worker.take().empty());  // the internal topics are now on the first three brokers
  worker.session.reset();
  site.make_brokers({4, 5, 6});
  site.form({4, 5, 6});
  site.place("jobs", {4, 5, 6});
  client::Cluster producer = site.cluster.connect(10 * kSecond);
  const auto write = [&](const Range& values) {
    EXPECT(produce(producer, 4, {"jobs", 0}, batch_of(values)).error == kNone);
  };
  write({0, 1});  // it is connected, and both followers are fetching
  EXPECT(worker.take() == "0" && worker.accept(0, 0));
  site.pause({6});
  os::Thread& writer = os::start_thread(os::current_process(), [&] { write({1, 10}); });
  os::sleep(100 * kMillisecond);
  site.cut(4, 5);
  site.resume({6});
  os::join(writer);
  EXPECT(worker.take() == "1-9" && worker.reject(1, 2) && worker.accept(3, 9));
  site.kill({4, 6});
  worker.session.reset();
  EVENTUALLY(site.partition("jobs").leader == 5);
  site.tool("topic alter-config dlq.jobs --set {}", kTakesLetters);
  EVENTUALLY(worker.take().empty());
  THROUGHOUT(3 * kSecond, site.partition("dlq.jobs").end == 0);
  site.start({6});
  site.expect_records("dlq.jobs", Range{1, 3});
}

void dead_letter_topic_is_forbidden(Site& site) {
  start(site);
  create_jobs(site, kLetters);
  site.tool("topic create dlq.jobs");
  Worker worker(site);
  EXPECT(worker.take() == "0-9" && worker.reject(0, 9) && worker.session->close().error == kNone);
  EVENTUALLY(letters_are_blocked(site, kTakesLetters));
  EXPECT(site.read("dlq.jobs").empty() && worker.start() == 0);
  site.tool("topic alter-config dlq.jobs --set {}", kTakesLetters);
  site.expect_records("dlq.jobs", Range{0, 10});
  EVENTUALLY(worker.start() == 10 && site.metric(1, "tributary_share_partitions") == 0);
}

void dead_letter_is_too_large(Site& site) {
  site.settings["errors.deadletterqueue.auto.create.topics.enable"] = "true";
  start(site, 3);
  create_jobs(site, kLetters);
  Worker worker(site);
  EXPECT(worker.take() == "0-9" && worker.accept(1, 9) && worker.reject(0, 0));
  EVENTUALLY(worker.start() == 10);
  site.tool("topic alter-config dlq.jobs --set max.message.bytes=1000");
  site.place("jobs", {1, 2, 3});
  site.place("dlq.jobs", {2, 3, 1});
  std::string noise;
  while (noise.size() < 4000) noise += std::to_string(os::chance().next());
  const std::string repetitive(4000, 'x');
  site.produce("jobs", {noise, repetitive});
  write_batch(site, {12, 20});
  worker.session.reset();
  EXPECT(worker.take() == "10-19" && worker.reject(10, 19));
  Words letters = Range{12, 20};
  letters.insert(letters.begin(), {"0", "", repetitive});
  site.expect_records("dlq.jobs", letters);
  says(site.attempt("replay dlq.jobs --into again --wait"), 1,
       {"1 dead-letter record without a key or value", "partition 0, offset 1"});
}

void dead_letter_topic_cannot_be_compacted(Site& site) {
  start(site);
  const char* refusal = "cannot be compacted";
  says(site.attempt("topic create dlq.jobs -c {} -c cleanup.policy=compact", kTakesLetters), 1, {refusal});
  site.tool("topic create dlq.jobs -c {}", kTakesLetters);
  says(site.attempt("topic alter-config dlq.jobs --append cleanup.policy=compact"), 1, {refusal});
  site.tool("topic create table -c cleanup.policy=compact");
  says(site.attempt("topic alter-config table --set {}", kTakesLetters), 1, {refusal});
}

// The brokers' default changes afterwards. The jobs have no keys, which a compacted log would refuse.
void dead_letters_are_not_compacted_by_default(Site& site) {
  start(site);
  create_jobs(site, "errors.deadletterqueue.topic.name=dlq.jobs");
  site.tool("topic create dlq.jobs -c {}", kTakesLetters);
  site.tool("config set --broker-defaults log.cleanup.policy=compact");
  Worker worker(site);
  EXPECT(worker.take() == "0-9" && worker.reject(0, 9));
  site.expect_records("dlq.jobs", Range{0, 10});
}

void aborted_records_get_no_dead_letters(Site& site) {
  start(site);
  create_jobs(site, kLetters);
  site.tool("topic create dlq.jobs -c {}", kTakesLetters);
  Worker worker(site);
  EXPECT(worker.take() == "0-9" && worker.accept(0, 9));
  Teller aborted(site, "aborted"), committed(site, "committed");
  committed.send("jobs", 10);
  aborted.send("jobs", 11);
  committed.send("jobs", 12);
  EVENTUALLY(worker.take() == "10-12");
  EXPECT(worker.reject(10, 12));
  THROUGHOUT(kSecond, site.read("dlq.jobs").empty());
  aborted.abort();
  committed.commit();
  site.expect_records("dlq.jobs", {"<value-10>", "<value-12>"});
  EVENTUALLY(worker.start() >= 13);
}

// Compaction has left the first and the last record of a batch.
void compacted_offsets_get_no_dead_letters(Site& site) {
  site.settings["log.cleaner.backoff.ms"] = "200";
  start(site);
  site.tool(
      "topic create jobs -c cleanup.policy=compact -c segment.ms=100 -c min.cleanable.dirty.ratio=0.01");
  site.tool("topic create dlq.jobs -c {}", kTakesLetters);
  site.tool("config set --group workers {} {}", kEarliest, kLetters);
  site.feed("a 0\nb 1\nb 2\nb 3\n").tool(R"(produce jobs -f '%k %v\n')");
  os::sleep(kSecond);
  site.feed("c 4\n").tool(R"(produce jobs -f '%k %v\n')");
  EVENTUALLY(site.read("jobs").size() == 3);
  Worker worker(site);
  EXPECT(worker.take() == "0-3" && worker.reject(0, 3));
  site.expect_records("dlq.jobs", {"0", "3"});
}

void skipped_records_are_reported(Site& site) {
  start(site);
  create_jobs(site, "share.delivery.count.limit=2");
  Worker worker(site);
  EXPECT(worker.take() == "0-9" && worker.reject(0, 4) &&
         worker.acknowledge(AckType::kRelease, 5, 9) == kNone);
  EXPECT(!has(site.tool("cluster health"), "skips records"));
  EXPECT(worker.take() == "5-9#2" && worker.acknowledge(AckType::kRelease, 5, 9) == kNone);
  EVENTUALLY(has(site.tool("cluster health"),
                 "skips records of jobs-0 that reach the delivery limit, the first at offset 5"));
}

void dead_letter_topic_demands_a_schema(Site& site) {
  site.settings["schema.registry.listen"] = "0.0.0.0:8081";
  start(site);
  site.tool("topic create jobs");
  site.tool("config set --group workers {} {}", kEarliest, kLetters);
  site.tool("topic create dlq.jobs -c {} -c schema.validation.value=registered", kTakesLetters);
  const std::string valid = value_with_schema(register_schema(site, 1, "jobs-value", 0), "win");
  for (const std::string& value : {valid, std::string("text")})
    EXPECT(produce_value(site, 1, "jobs", value) == kNone);
  Worker worker(site);
  EXPECT(worker.take() == "0-1" && worker.reject(0, 0));
  EVENTUALLY(worker.start() == 1);
  EXPECT(worker.reject(1, 1));
  EVENTUALLY(letters_are_blocked(site, "INVALID_RECORD"));
  EXPECT(site.partition("dlq.jobs").end == 1);
  site.tool("topic alter-config dlq.jobs --set schema.validation.value=none");
  EVENTUALLY(worker.start() == 2);
}

void dead_letters_do_not_multiply(Site& site) {
  site.settings["errors.deadletterqueue.topic.name.prefix"] = "jobs";
  start(site);
  create_jobs(site, "errors.deadletterqueue.topic.name=jobs");
  site.tool("topic alter-config jobs --set {}", kTakesLetters);
  Worker worker(site);
  EXPECT(worker.take() == "0-9" && worker.reject(0, 9));
  EVENTUALLY(worker.start() == 10);
  EXPECT(site.partition("jobs").end == 10);
}

void blocked_letters_end_with_their_group(Site& site) {
  start(site);
  create_jobs(site, kLetters);
  Worker worker(site);
  EXPECT(worker.take() == "0-9" && worker.reject(0, 9) && worker.session->close().error == kNone);
  EVENTUALLY(letters_are_blocked(site));
  os::sleep(60 * kSecond);  // the member's session ends
  site.tool("group delete workers");
  EVENTUALLY(!letters_are_blocked(site));
}

// Whoever gets offset 2 dies.
void poison_record(Site& site) {
  start(site);
  create_jobs(site, kLetters);
  site.tool("topic create dlq.jobs -c {}", kTakesLetters);
  Worker worker(site);
  const auto dies_of = [&](const char* records) {
    EXPECT(worker.take() == records);
    worker.session.reset();
    os::sleep(100 * kMillisecond);
  };
  for (const char* records : {"0-9", "0-9#2", "0-9#3", "0-4#4"}) dies_of(records);
  EXPECT(worker.take() == "0#5" && worker.accept(0, 0) && worker.take() == "1#5" && worker.accept(1, 1));
  dies_of("2#5");
  EXPECT(worker.take() == "3#5" && worker.take() == "4#5");
  EVENTUALLY(worker.take().empty());
  EXPECT(worker.accept(3, 9));
  site.expect_records("dlq.jobs", {"2"});
  EXPECT(has(site.tool("consume dlq.jobs -o :end --output json"),
             "Offset delivery count exceeded the threshold."));
  EVENTUALLY(worker.start() == 10);
}

// Nobody has to acknowledge the marker of a transaction, and it is no dead letter.
void marker_is_no_job(Site& site) {
  start(site);
  site.tool("topic create jobs");
  site.tool("topic create dlq.jobs -c {}", kTakesLetters);
  site.tool("config set --group workers {} {} share.delivery.count.limit=2", kEarliest, kLetters);
  Teller(site, "teller").send("jobs", 0).commit();
  EVENTUALLY(site.partition("jobs").end == 2);
  Worker worker(site);
  for (const char* records : {"0-1", "0#2"}) {
    EXPECT(worker.take() == records);
    worker.session.reset();
  }
  site.expect_records("dlq.jobs", {"<value-0>"});
  Teller teller(site, "teller");
  teller.send("jobs", 2);
  EVENTUALLY(worker.take() == "2");
  EXPECT(worker.accept(2, 2));
  teller.commit();
  EVENTUALLY(worker.take() == "3");
  EVENTUALLY(worker.start() == 4);
}

// ---- brokers that fail

// Node 1 leads the jobs, and node 2 has their state. Offsets 3 to 5 are accepted, and the worker holds the
// others.
void begin_work(Site& site, std::optional<Worker>& worker) {
  start(site, 3);
  create_jobs(site);
  worker.emplace(site);
  site.place("jobs", {1, 3, 2});
  site.place("__share_group_state", {2, 3, 1});
  EXPECT(worker->take() == "0-9" && worker->accept(3, 5));
}

std::string take_from_next_leader(Worker& worker) {
  for (const Nanos end = os::after(kPatience); os::now() < end; os::sleep(20 * kMillisecond)) {
    worker.session.reset();
    if (std::string got = worker.take(); !worker.values.empty()) return got;
  }
  return {};
}

void leader_is_killed(Site& site) {
  std::optional<Worker> worker;
  begin_work(site, worker);
  site.kill({1});
  const Nanos then = os::now();
  EXPECT(take_from_next_leader(*worker) == "0-2 6-9" && worker->accept(0, 2) && os::now() - then < kSecond);
}

void coordinator_is_killed(Site& site) {
  std::optional<Worker> worker;
  begin_work(site, worker);
  write_batch(site, {10, 20});
  site.kill({2});
  const Nanos then = os::now();
  EXPECT(worker->accept(7, 9) && worker->take() == "10-19" && os::now() - then < kSecond);
  site.form({2});
  site.kill({1});
  EXPECT(take_from_next_leader(*worker) == "0-2 6 10-19");
}

void leader_is_cut_off(Site& site) {
  std::optional<Worker> worker;
  begin_work(site, worker);
  for (const int node : {2, 3}) {
    site.cut(1, node);
    site.cut(node, 1);
  }
  EXPECT(!worker->accept(0, 2));
  EVENTUALLY(site.via(3).partition("jobs").leader == 3);
  ShareSession next(worker->member, 3);
  EXPECT(next.fetch({{"jobs", 0}}, kPatient).deliveries.size() == 7);
}

// Acknowledgements are small, and get a part of the reserve.
void full_disk(Site& site) {
  start(site);
  create_jobs(site, kLetters);
  site.tool("topic create dlq.jobs -c {}", kTakesLetters);
  Worker worker(site);
  EXPECT(worker.take() == "0-9");
  site[1].disk("/disk0").set_full(true);
  EXPECT(worker.accept(2, 9) && worker.reject(0, 1));
  EVENTUALLY(letters_are_blocked(site));
  site[1].disk("/disk0").set_full(false);
  site.expect_records("dlq.jobs", Range{0, 2});
  EVENTUALLY(worker.start() == 10);
  restart(site);
  EXPECT(Worker(site).take().empty());
}

// ---- other features

void transactions(Site& site) {
  start(site);
  site.tool("topic create jobs");
  site.tool("config set --group workers {} share.isolation.level=read_committed", kEarliest);
  Worker worker(site);
  Teller teller(site, "teller");
  teller.send("jobs", 0).send("jobs", 1).abort();
  teller.send("jobs", 3);
  EXPECT(worker.take() == "2" && worker.acknowledge(AckType::kGap, 2, 2) == kNone);  // the marker
  EXPECT(worker.take().empty() && worker.start() == 3);
  EXPECT(woken_by(worker, [&] { teller.commit(); }) == "3-4" && worker.accept(3, 4) && worker.start() == 5);
  // The first read finds only what is aborted.
  teller.send("jobs", 5).abort();
  EXPECT(worker.take({.max_bytes = 1}) == "6");
}

void tiered_reads(Site& site) {
  use_bucket(site);
  start(site);
  create_tiered(site, "jobs", 2);
  site.tool("topic create dlq.jobs -c {}", kTakesLetters);
  site.tool("config set --group workers {} {}", kEarliest, kLetters);
  Worker worker(site);
  Words values;
  while (values.size() < 200) {
    EXPECT(!worker.take({.wait = 5 * kSecond}).empty() && !worker.values.empty());
    std::ranges::copy(worker.values, std::back_inserter(values));
  }
  EXPECT(values == Words(Range{0, 200}) && worker.accept(0, 97) && worker.reject(98, 101) &&
         worker.accept(102, 199));
  site.expect_records("dlq.jobs", Range{98, 102});
  EVENTUALLY(worker.start() == 200);
}

std::string take_in_spite_of_errors(Worker& worker) {
  const std::string got = worker.take(exactly(100));
  return got == "KAFKA_STORAGE_ERROR" ? "" : got;
}

void gap_in_the_archive(Site& site) {
  use_bucket(site);
  start(site);
  create_tiered(site, "jobs", 4);
  site.tool("config set --group workers {}", kEarliest);
  const Objects lost = lose(objects_of_hour("jobs", 1));
  lose(objects_of_hour("jobs", 2));
  Worker worker(site);
  EVENTUALLY(take_in_spite_of_errors(worker) == "0-99");
  EXPECT(worker.accept(0, 99));
  THROUGHOUT(5 * kSecond, take_in_spite_of_errors(worker).empty());
  status_says(site, 1, {"100 to 299"});
  put_back(lost);
  EVENTUALLY(take_in_spite_of_errors(worker) == "100-199");
  EXPECT(worker.accept(100, 199));
  THROUGHOUT(5 * kSecond, take_in_spite_of_errors(worker).empty());
  site.attempt("archive verify jobs --accept-gaps");
  EVENTUALLY(take_in_spite_of_errors(worker) == "300-399");
}

// After CORRUPT_MESSAGE, a Java share consumer fails in every poll until it is restarted.
void corrupt_object_in_the_archive(Site& site) {
  use_bucket(site);
  start(site);
  create_tiered(site, "jobs", 1);
  site.tool("config set --group workers {}", kEarliest);
  const Objects intact = lose(stored_segments("jobs"));
  Objects corrupt = intact;
  corrupt.begin()->second.back() ^= 1;
  put_back(corrupt);
  Worker worker(site);
  THROUGHOUT(5 * kSecond, take_in_spite_of_errors(worker).empty());
  status_says(site, 1, {"corrupt"});
  put_back(intact);
  EVENTUALLY(take_in_spite_of_errors(worker) == "0-99");
}

// The share coordinator prunes its log every few minutes. That must leave no gap in the archive.
void store_is_down(Site& site) {
  use_bucket(site, "__consumer_offsets");
  site.settings["share.coordinator.state.topic.prune.interval.ms"] = "1000";
  start(site);
  create_jobs(site);
  Worker worker(site);
  EXPECT(worker.take() == "0-9");
  EVENTUALLY(!stored_segments("__share_group_state").empty());
  deny();
  for (Offset offset = 0; offset < 5; ++offset) {
    EXPECT(worker.accept(offset, offset));
    os::sleep(2 * kSecond);
  }
  const Offset end = site.partition("__share_group_state").end;
  admit_all();
  EVENTUALLY(offsets_of(stored_segments("__share_group_state").back()).end >= end);
  status_says(site, 0);
  write_batch(site, {10, 20});
  EXPECT(!worker.take().empty() && worker.accept(5, 19));
  EVENTUALLY(site.partition("__share_group_state").start >= end);
  EXPECT(!has(site.log(1), "deleted before they were archived"));
}

// Its positions are control batches, which nobody acknowledges.
void gathered_topic(Site& site) {
  start(site);
  site.start_alone(4);
  const Operator centre = site.via(1);
  site.via(4).tool("topic create jobs");
  centre.tool("link create region --source {} --topic jobs --mode gather", site.address(4));
  centre.tool("config set --group workers {}", kEarliest);
  client::ClusterOptions options = site.cluster.connect(kPatience).options();
  options.bootstrap = client::parse_addresses(site.address(1)).value();
  Worker worker{client::Cluster(options)};
  for (const std::string value : {"first", "second"}) {
    site.via(4).produce("jobs", {value});
    const Offset offset = std::stoll(worker.take(kPatient));
    EXPECT(worker.values == Words{value} && worker.accept(offset, offset));
  }
  EVENTUALLY(worker.take().empty() && worker.start() == centre.partition("jobs").end);
}

client::Cluster connect_as_app(const Site& site) {
  config::SecuritySettings login;
  for (
      const auto& [key, value] : Settings{
          {"security.protocol", "SASL_SSL"},
          {"ssl.truststore.type", "PEM"},
          {"ssl.truststore.location", "tls/ca.crt"},
          {"sasl.mechanism", "SCRAM-SHA-256"},
          {"sasl.jaas.config",
           R"(org.apache.kafka.common.security.scram.ScramLoginModule required username="other" password="other-secret";)"}})
    login.set(key, value);
  client::ClusterOptions options = site.cluster.connect(kPatience).options();
  options.security = client::make_security(login).value();
  return client::Cluster(options);
}

// A member needs no right to the dead letters.
void access_rules(Site& site) {
  site.settings["offsets.topic.num.partitions"] =
      site.settings["share.coordinator.state.topic.num.partitions"] = "1";
  const ClosedSite closed(site, NodeLogin::kScram);
  const auto run = [&](const std::string& line) {
    says(closed.tool(line), 0);
    os::sleep(200 * kMillisecond);  // until all brokers know
  };
  run("topic create jobs");
  run(fmt::format("topic create dlq.jobs -c {}", kTakesLetters));
  run(fmt::format("config set --group workers {} {}", kEarliest, kLetters));
  write_batch(site, {0, 10});
  run("acl add User:other -o describe -t jobs");
  run("acl add User:other -o describe -g workers");
  ShareMember refused(connect_as_app(site), "workers", {"jobs"});
  EVENTUALLY(refused.heartbeat() == kGroupAuthorizationFailed);
  EXPECT(ShareSession(refused, 1).fetch({{"jobs", 0}}, {}).error == kGroupAuthorizationFailed);
  run("acl add User:other -o read -g workers");
  Worker worker(connect_as_app(site));
  EXPECT(worker.take() == "TOPIC_AUTHORIZATION_FAILED");
  run("acl add User:other -o read -t jobs");
  EXPECT(worker.take() == "0-9" && worker.reject(0, 4));
  EVENTUALLY(worker.start() == 5);
  run("acl remove User:other -o read -t jobs");
  EXPECT(worker.acknowledge(AckType::kAccept, 5, 9) == kTopicAuthorizationFailed && worker.start() == 5);
}

const Subject kSubject("shares", {SCENARIO(latest_is_stored),
                                  SCENARIO(added_partitions),
                                  SCENARIO(offsets_altered_while_a_member_hangs),
                                  SCENARIO(retention_passes_the_start),
                                  SCENARIO(locks_end),
                                  SCENARIO(acknowledged_twice),
                                  SCENARIO(old_connection_closes_late),
                                  SCENARIO(topic_deleted_with_records_locked),
                                  SCENARIO(min_bytes),
                                  SCENARIO(cold_reads_are_not_all_kept),
                                  SCENARIO(dead_letter_topic_is_missing),
                                  SCENARIO(dead_letters_wait_for_a_failback),
                                  SCENARIO(dead_letters_wait_for_the_high_watermark),
                                  SCENARIO(dead_letter_topic_is_forbidden),
                                  SCENARIO(dead_letter_is_too_large),
                                  SCENARIO(dead_letter_topic_cannot_be_compacted),
                                  SCENARIO(dead_letters_are_not_compacted_by_default),
                                  SCENARIO(aborted_records_get_no_dead_letters),
                                  SCENARIO(compacted_offsets_get_no_dead_letters),
                                  SCENARIO(skipped_records_are_reported),
                                  SCENARIO(dead_letter_topic_demands_a_schema),
                                  SCENARIO(dead_letters_do_not_multiply),
                                  SCENARIO(blocked_letters_end_with_their_group),
                                  SCENARIO(poison_record),
                                  SCENARIO(marker_is_no_job),
                                  SCENARIO(leader_is_killed),
                                  SCENARIO(coordinator_is_killed),
                                  SCENARIO(leader_is_cut_off),
                                  SCENARIO(full_disk),
                                  SCENARIO(transactions),
                                  SCENARIO(tiered_reads),
                                  SCENARIO(gap_in_the_archive),
                                  SCENARIO(corrupt_object_in_the_archive),
                                  SCENARIO(store_is_down),
                                  SCENARIO(gathered_topic),
                                  SCENARIO(access_rules)});

}  // namespace
}  // namespace tributary::sim::daemon::shares
