// A link goes on at the right place when a log is cut, trimmed or full; a mirror that cannot, says so.
#include "os/network.h"
#include "scenarios/clients.h"

namespace tributary::sim::daemon::link_positions {
namespace {

constexpr int kTarget = 5;

Json copy_of_orders(Site& site) {
  return site.via(kTarget).json("link describe region").at("partitions").at(0);
}

void expect_failure(Site& site, const char* reason) {
  EVENTUALLY(copy_of_orders(site).at("state") == "failed");
  EXPECT(has(copy_of_orders(site).at("reason").dump(), reason));
  EXPECT(site.via(kTarget).read("orders") == Words(Range{0, 150}));
}

// Brokers 1 to 3 have the source.
void mirror_orders(Site& site, const char* options) {
  site.separate({4}, {1, 2, 3});
  site.form({1, 2, 3, 4});
  site.tool("topic create orders -p 1 {}", options);
  site.start_alone(kTarget);
  site.via(kTarget).tool("link create region --source {},{} --topic orders", site.address(1),
                         site.address(2));
}

// Only broker 1 and the mirror get the records from 100 on.
void source_elects_a_shorter_log(Site& site) {
  mirror_orders(site, "-r 2 -c min.insync.replicas=1 -c unclean.leader.election.enable=true");
  site.place("orders", {1, 2});
  site.produce("orders", Range{0, 100});
  site.kill({2});
  site.produce("orders", Range{100, 150});
  site.via(kTarget).expect_records("orders", Range{0, 150});
  site.kill({1, kTarget});
  site.start({2});
  EVENTUALLY(site.via(3).partition("orders").leader == 2);
  site.via(3).produce("orders", Range{1000, 1100});
  site.start({kTarget});
  expect_failure(site, "the source has different records");
}

// It leads the partition, and is the one that the link asks for metadata.
void source_broker_hangs(Site& site) {
  mirror_orders(site, "");
  site.place("orders", {1, 2, 3});
  site.produce("orders", Range{0, 10});
  site.via(kTarget).expect_records("orders", Range{0, 10});
  site.pause({1});
  const Nanos paused = os::now();
  os::sleep(3 * kSecond);
  site.via(2).produce("orders", Range{10, 20});
  site.via(kTarget).expect_records("orders", Range{0, 20});
  EXPECT(os::now() - paused < 15 * kSecond);
}

// The source comes back with the same leader epoch.
void source_is_rolled_back(Site& site) {
  for (const int node : {1, kTarget}) site.start_alone(node);
  const Operator source = site.via(1);
  source.tool("topic create orders -p 1");
  source.produce("orders", Range{0, 100});
  site.stop({1});
  const Files::Copy backup = site.files(1).copy();
  site.start_alone(1);
  source.produce("orders", Range{100, 150});
  site.via(kTarget).tool("link create region --source {} --topic orders", site.address(1));
  site.via(kTarget).expect_records("orders", Range{0, 150});
  site.cut(1, kTarget);
  site.stop({1});
  site.files(1).replace_by(backup);
  site.start_alone(1);
  source.produce("orders", Range{1000, 1020});
  os::heal_network();
  expect_failure(site, "it was truncated or recreated");
}

// Without a third replica, the new leader keeps the high watermark of its checkpoint.
void source_shows_less_than_it_has(Site& site) {
  mirror_orders(site, "-c min.insync.replicas=3");
  site.produce("orders", Range{0, 100});
  site.via(kTarget).expect_records("orders", Range{0, 100});
  site.kill({1, 2, 3, kTarget});
  site.start({1, 2, kTarget});
  EVENTUALLY(site.via(1).partition("orders").leader > 0);
  os::sleep(20 * kSecond);
  EXPECT(copy_of_orders(site).at("state") != "failed");
  site.form({3});
  site.produce("orders", Range{100, 200});
  site.via(kTarget).expect_records("orders", Range{0, 200});
}

void create_gathering(Site& site) {
  site.via(kTarget).tool("link create region --source {} --topic orders --mode gather", site.address(1));
}

// Both clusters are single nodes.
Operator gather_orders(Site& site) {
  for (const int node : {1, kTarget}) site.start_alone(node);
  site.via(1).tool("topic create orders -p 1");
  site.via(1).produce("orders", Range{0, 100});
  Operator target = site.via(kTarget);
  target.tool("topic create orders -p 1");
  create_gathering(site);
  target.expect_records("orders", Range{0, 100});
  return target;
}

// A power cut keeps a position, and takes the records that it speaks of. Another record takes their place.
void position_outlives_its_records(Site& site) {
  const Operator target = gather_orders(site);
  site.via(1).produce("orders", {"100"});
  target.expect_records("orders", Range{0, 101});
  target.tool("link delete region");
  site.kill({kTarget});
  const Files files = site.files(kTarget);
  const std::string segment = files.segment("orders-0", -1), content = files.read(segment);
  size_t last = 0;
  for (size_t at = 0; at < content.size();
       at += wire::BatchView::parse(as_bytes(content).subspan(at))->size())
    last = at;
  files.truncate(segment, last);
  site.start_alone(kTarget);
  target.produce("orders", {"own"});
  create_gathering(site);
  Words expected = Range{0, 100};
  expected.insert(expected.end(), {"own", "100"});
  target.expect_records("orders", expected);
}

// The full disk keeps the link from writing its positions again.
void target_is_trimmed_to_its_end(Site& site) {
  const Operator target = gather_orders(site);
  Disk& disk = site[kTarget].disk("/disk0");
  disk.before_change = [&disk](const std::string& path) {
    disk.set_full(path.ends_with(".log") && has(path, "orders-0/"));
  };
  target.attempt("topic trim-prefix orders -o end --no-confirm --timeout 5s");
  site.stop({kTarget});
  disk.before_change = nullptr;
  disk.set_full(false);
  site.start_alone(kTarget);
  target.tool("topic trim-prefix orders -o 101 --no-confirm");
  site.via(1).produce("orders", Range{100, 110});
  EVENTUALLY(is_in<std::string>("109", target.read("orders")));
  EXPECT(!is_in<std::string>("0", target.read("orders")));
}

void disk_of_the_target_is_full(Site& site) {
  const Operator target = gather_orders(site);
  Disk& disk = site[kTarget].disk("/disk0");
  disk.set_full(true);
  site.via(1).produce("orders", Range{100, 200});
  os::sleep(3 * kSecond);
  disk.set_full(false);
  site.via(1).produce("orders", Range{200, 300});
  target.expect_records("orders", Range{0, 300});
}

void local_transaction_takes_no_offset_of_a_mirror(Site& site) {
  mirror_orders(site, "");
  site.produce("orders", Range{0, 10});
  site.via(kTarget).expect_records("orders", Range{0, 10});
  Teller(site, "teller", kTarget).send("orders", 0).abort();
  os::sleep(2 * kSecond);
  site.produce("orders", Range{10, 20});
  site.via(kTarget).expect_records("orders", Range{0, 20});
}

const Subject kSubject("link-positions",
                       {SCENARIO(source_elects_a_shorter_log), SCENARIO(source_broker_hangs),
                        SCENARIO(source_is_rolled_back), SCENARIO(source_shows_less_than_it_has),
                        SCENARIO(position_outlives_its_records), SCENARIO(target_is_trimmed_to_its_end),
                        SCENARIO(disk_of_the_target_is_full),
                        SCENARIO(local_transaction_takes_no_offset_of_a_mirror)});

}  // namespace
}  // namespace tributary::sim::daemon::link_positions
