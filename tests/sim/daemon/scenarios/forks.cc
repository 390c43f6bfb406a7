// A region goes back to a copy of its disks, and gives the offsets that links have read to other records.
#include "os/network.h"
#include "scenarios/archived.h"
#include "scenarios/platform.h"

namespace tributary::sim::daemon::forks {
namespace {

int below(int bound) { return static_cast<int>(os::chance().below(static_cast<uint64_t>(bound))); }

// Writes the numbers from `next` on to both topics, in some batches.
void write_some(const Platform& platform, int& next, int batches) {
  for (; batches > 0; --batches) {
    const Range values{next, next + 1 + below(8)};
    for (const char* topic : {"orders", "bids"}) platform.at("eu").produce(topic, values);
    next = values.end;
  }
}

bool centre_has_all(const Platform& platform, const std::string& topic) {
  return std::ranges::includes(platform.values("central", topic == "bids" ? topic : "eu.orders"),
                               platform.values("eu", topic));
}

void await_copies(const Platform& platform) {
  for (const char* topic : {"orders", "bids"}) EVENTUALLY(centre_has_all(platform, topic));
}

// `leftovers` prints the values that the centre has and the region lacks, and no others.
void expect_leftovers(const Platform& platform) {
  const Outcome leftovers = platform.run("leftovers", "eu");
  says(leftovers, 0);
  for (const std::string topic : {"orders", "bids"}) {
    auto lost = set_of(platform.values("central", topic == "bids" ? topic : "eu.orders"));
    for (const std::string& value : platform.values("eu", topic)) lost.erase(value);
    Words printed;
    for (const std::string& line : lines_of(leftovers.output))
      if (const Json record = Json::parse(line); record.at("topic") == topic)
        printed.push_back(record.at("value"));
    if (sorted(printed) != Words(lost.begin(), lost.end()))
      found("broken promise", "leftovers of {} are {}, but it prints {}", topic, lost, printed);
  }
}

void start_region(const Platform& platform, const Platform::Disks& disks) {
  platform.start_with(disks);
  platform.at("eu").wait_until_healthy();
}

void mirror_goes_on_after_resume(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu"), central = platform.at("central");
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{0, 10});
  const Platform::Disks copy = platform.take_disks("eu");
  start_region(platform, copy);
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{10, 20});
  await_copies(platform);
  platform.take_disks("eu");
  start_region(platform, copy);
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{20, 50});
  EVENTUALLY(has(platform.run("status").errors, "link resume eu --topic eu.orders"));
  says(central.attempt("link resume eu"), 0, {"has lost from offset 10 on"});
  central.expect_records("eu.orders", Range{0, 50});
  EVENTUALLY(has(central.tool("link describe eu"), "offsets differ from the source's"));
  says(platform.run("status", "--wait 1m"), 0);
  says(platform.run("verify", "--deep"), 0);
  expect_leftovers(platform);
}

// A fetch at the last copied offset then returns nothing, and no error.
void source_ends_one_record_early(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu"), central = platform.at("central");
  const Platform::Disks copy = platform.take_disks("eu");
  start_region(platform, copy);
  for (const char* topic : {"orders", "bids"}) {
    eu.produce(topic, Range{0, 9});
    eu.produce(topic, Range{9, 10});
  }
  await_copies(platform);
  central.tool("link pause eu");
  platform.take_disks("eu");
  start_region(platform, copy);
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{10, 19});
  EVENTUALLY(central.attempt("link resume eu") && centre_has_all(platform, "orders"));
  EVENTUALLY(platform.values("central", "bids") == sorted(Words(Range{0, 19})));
}

// The link has seen the shorter log, but is cut off before it is sure. Then the region deletes the batch that
// the link would compare.
void suspected_fork_loses_its_evidence(Site& site) {
  Platform platform(site);
  platform.link()["flows"][0]["lost"] = "gap";
  platform.begin();
  const Operator eu = platform.at("eu");
  const Platform::Disks copy = platform.take_disks("eu");
  start_region(platform, copy);
  for (const Range values : {Range{0, 10}, Range{10, 20}}) eu.produce("bids", values);
  await_copies(platform);
  platform.take_disks("eu");
  start_region(platform, copy);
  EVENTUALLY(
      has(platform.at("central").attempt("link describe eu --output json").output, "which was read before"));
  for (const int from : Platform::nodes("eu"))
    for (const int to : Platform::nodes("central")) site.cut(from, to);
  eu.produce("bids", Range{20, 35});
  eu.tool("topic trim-prefix bids -p 0 -o end --no-confirm");
  eu.produce("bids", Range{35, 45});
  os::heal_network();
  await_copies(platform);
  says(platform.run("verify"), 1, {"the source deleted these records before the link could read them"});
}

// The seed chooses which copy of the disks comes back, how much is written, and whether the link watches.
// Whatever the region has arrives. A record arrives twice only if `verify` says so.
void rollbacks_in_any_order(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator central = platform.at("central");
  std::vector<Platform::Disks> copies;
  int next = 0;
  for (int step = 0; step < 4; ++step) {
    write_some(platform, next, below(3));
    if (below(3) > 0) await_copies(platform);
    const bool is_paused = below(2) == 0;
    if (is_paused) central.tool("link pause eu");
    copies.push_back(platform.take_disks("eu"));
    if (step > 0 && below(3) > 0) copies.resize(1 + os::chance().below(copies.size() - 1));
    start_region(platform, copies.back());
    write_some(platform, next, 1 + below(4));
    EVENTUALLY(central.attempt("link resume eu") && centre_has_all(platform, "orders"));
    await_copies(platform);
  }
  const Words orders = platform.values("central", "eu.orders"), bids = platform.values("central", "bids");
  EXPECT(set_of(orders).size() == orders.size());
  const Json audit = platform.run("verify", "--deep --output json").json();
  if (set_of(bids).size() < bids.size()) EXPECT(audit.at("doubled") > 0);
  EXPECT(audit.at("missing") == 0);
  expect_leftovers(platform);
}

void leftovers_admit_forgotten_rollbacks(Site& site) {
  Platform platform(site);
  platform.begin();
  const Platform::Disks copy = platform.take_disks("eu");
  for (int round = 0; round < 10; ++round) {
    platform.take_disks("eu");
    start_region(platform, copy);
    for (int value = 100 * round; value < 100 * round + 8; ++value)
      platform.at("eu").produce("bids", Range{value, value + 1});
    EVENTUALLY(centre_has_all(platform, "bids"));
  }
  says(platform.run("leftovers", "eu"), 0, {"records from earlier losses are not listed"});
}

// The link is paused, so only `verify` can notice.
void verify_notices_a_rollback_before_the_link(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu");
  const Platform::Disks copy = platform.take_disks("eu");
  start_region(platform, copy);
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{0, 20});
  await_copies(platform);
  platform.at("central").tool("link pause eu");
  platform.take_disks("eu");
  start_region(platform, copy);
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{20, 25});
  for (const char* options : {"", "--deep"})
    EXPECT(count_of(platform.run("verify", options).errors, "ends at offset 5, but the link has read") == 2);
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{25, 40});
  EXPECT(count_of(platform.run("verify").errors, "differ from those that the link has read") == 2);
  says(platform.run("leftovers", "eu"), 1, {"its link is paused"});
}

void archive_keeps_one_history_of_an_empty_partition(Site& site) {
  Platform platform(site);
  platform.use_archive();
  platform.begin();
  const Operator eu = platform.at("eu");
  const Platform::Disks copy = platform.take_disks("eu");
  start_region(platform, copy);
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{0, 3});
  await_copies(platform);
  platform.wait_until_archived("eu");
  platform.take_disks("eu");
  start_region(platform, copy);
  for (int number = 10; number < 15; ++number)
    for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{number, number + 1});
  EVENTUALLY(platform.at("central").attempt("link resume eu") && centre_has_all(platform, "orders"));
  await_copies(platform);
  status_says(eu, 1, {"rolled back"});
  platform.start_empty("eu");
  for (int turn = 0; turn < 2; ++turn)
    says(platform.run("recover", "eu"), 1, {"orders partition 0", "had been rolled back"});
  EXPECT(eu.read("orders") == Words(Range{0, 3}));
  expect_leftovers(platform);
}

void group_configs_follow_the_source(Site& site) {
  Platform platform(site);
  platform.link()["groups"] = "work.*";
  platform.link()["group_sync_ms"] = 1000;
  platform.begin();
  const Operator eu = platform.at("eu"), central = platform.at("central");
  const auto here = [&](const char* group) { return central.tool("config list --group {}", group); };
  central.tool("config set --group workers share.record.lock.duration.ms=44000");
  for (const char* group : {"workers", "others"})
    eu.tool("config set --group {} share.isolation.level=read_committed share.record.lock.duration.ms=33000",
            group);
  EVENTUALLY(has(here("workers"), "read_committed"));
  EVENTUALLY(has(central.attempt("link describe eu --output json").output, "keeps its own"));
  EXPECT(has(here("workers"), "44000") && !has(here("others"), "read_committed"));
  eu.tool("config unset --group workers share.isolation.level share.record.lock.duration.ms");
  EVENTUALLY(!has(here("workers"), "read_committed"));
  EXPECT(has(here("workers"), "44000"));
  eu.tool("config set --group working share.isolation.level=read_committed");
  EVENTUALLY(has(here("working"), "read_committed"));
  central.tool("link pause eu");
  eu.tool("config unset --group working share.isolation.level");
  central.tool("link resume eu");
  EVENTUALLY(!has(here("working"), "read_committed") ||
             has(central.attempt("link describe eu --output json").output, "group working"));
}

const Subject kSubject("forks",
                       {SCENARIO(mirror_goes_on_after_resume), SCENARIO(source_ends_one_record_early),
                        SCENARIO(rollbacks_in_any_order), SCENARIO(suspected_fork_loses_its_evidence),
                        SCENARIO(verify_notices_a_rollback_before_the_link),
                        SCENARIO(archive_keeps_one_history_of_an_empty_partition),
                        SCENARIO(leftovers_admit_forgotten_rollbacks),
                        SCENARIO(group_configs_follow_the_source)});

}  // namespace
}  // namespace tributary::sim::daemon::forks
