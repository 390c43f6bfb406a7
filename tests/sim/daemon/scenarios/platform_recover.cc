// `platform recover` brings a lost cluster back, whatever clients have written to it meanwhile and wherever
// it is interrupted, and it names what is lost.
#include <csignal>

#include "scenarios/archived.h"
#include "scenarios/clients.h"
#include "scenarios/platform.h"

namespace tributary::sim::daemon::platform_recover {
namespace {

Words joined(Words one, const Words& other) {
  one.insert(one.end(), other.begin(), other.end());
  return one;
}

// `eu` has the orders and bids 0 to 99 in its archive and in the centre.
void begin_with_records(Platform& platform) {
  platform.use_archive();
  platform.begin();
  for (const char* topic : {"orders", "bids"}) platform.at("eu").produce(topic, Range{0, 100});
  for (const char* topic : {"eu.orders", "bids"}) EVENTUALLY(platform.values("central", topic).size() == 100);
  platform.wait_until_archived("eu");
}

void expect_no_leftovers(const Platform& platform) {
  EXPECT(!has(platform.at("eu").tool("topic list --internal"), "__tributary_"));
  EVENTUALLY(!has(platform.at("eu").tool("link list"), "aside-"));
  EXPECT(keys_with({"__tributary_"}).empty());
}

void region(Site& site) {
  Platform platform(site);
  platform.cluster("eu")["archive"]["topics"] = "bids,orders,notes,gone,__consumer_offsets";
  platform.cluster("eu")["topics"]["clicks"] = {{"partitions", 1}};
  begin_with_records(platform);
  const Operator eu = platform.at("eu");
  says(platform.run("recover", "eu"), 1, {"nothing to recover"});
  says(platform.run("recover", "asia"), 2, {"no cluster asia"});
  eu.tool("topic create notes gone -p 1");
  for (const char* topic : {"notes", "gone"}) eu.produce(topic, Range{0, 5});
  eu.tool("group seek billing --to-offset 70 --topics orders");
  eu.tool("config set --broker-defaults log.retention.ms=864000000");
  platform.wait_until_archived("eu");
  eu.tool("topic delete gone");
  platform.wait_until_archived("eu");
  deny("PUT");
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{100, 120});
  for (const char* topic : {"eu.orders", "bids"}) EVENTUALLY(platform.values("central", topic).size() == 120);
  platform.start_empty("eu");
  eu.produce("orders", Range{500, 510});
  eu.tool("topic alter-config orders -s segment.ms=7777777");
  const Words losses{"orders: the archived configs replace segment.ms=7777777", "are not restored: gone",
                     "start empty: clicks", "only other clusters still have"};
  const Outcome dry = platform.run("recover", "eu --dry-run");
  says(dry, 0, losses);
  EXPECT(has(dry.output, "central/eu.orders: offsets 100 to 119") &&
         has(dry.output, "central/bids: offsets 100 to 119"));
  EXPECT(eu.read("orders") == Words(Range{500, 510}) &&
         has(eu.attempt("archive status").errors, "started empty"));
  const Outcome done = platform.run("recover", "eu --output json");
  says(done, 0, joined(losses, {"the link eu -> central is running"}));
  const Json last = done.json().at("partitions").back();
  EXPECT(last.at("topic") == "orders" && last.at("end_offset") == 100 &&
         last.at("archived_until").is_string());
  EXPECT(last.at("later_copies").at(0).at("end_offset") == 120);
  EXPECT(eu.read("orders") == joined(Range{0, 100}, Range{500, 510}) &&
         eu.read("notes") == Words(Range{0, 5}));
  EXPECT(!eu.attempt("topic describe gone") && has(eu.tool("config list --broker-defaults"), "864000000"));
  EXPECT(eu.json("group describe billing").at(0).at("offsets").at(0).at("committed_offset") == 70);
  platform.at("central").expect_records("eu.orders", joined(Range{0, 120}, Range{500, 510}));
  expect_no_leftovers(platform);
  platform.wait_until_archived("eu");
  const Outcome again = platform.run("recover", "eu");
  says(again, 0, {"already restored by an earlier command"});
  EXPECT(has(again.output, "central/bids: offsets 100 to 119"));
  const Outcome leftovers = platform.run("leftovers", "eu");
  says(leftovers, 0, {"found 40 records"});
  for (const std::string& line : lines_of(leftovers.output)) {
    const Json record = Json::parse(line);
    EXPECT(record.at("value") == record.at("offset").dump() && record.at("offset") >= 100);
  }
}

// Each attempt lives a little longer. All the while a producer writes, and its records keep their order.
void interrupted_under_load(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  platform.start_empty("eu");
  EVENTUALLY(platform.at("eu").attempt("topic describe orders"));
  const Handle producer = open_client(RD_KAFKA_PRODUCER, site, 1, {{"enable.idempotence", "true"}});
  int next = 100;
  const auto send = [&] {
    for (const char* topic : {"orders", "bids"})
      send_record(producer, {topic, 0}, {}, std::to_string(next), hour(1));
    ++next;
  };
  while (next < 110) send();
  EXPECT(rd_kafka_flush(producer.get(), 10'000) == 0);
  for (Nanos life = 20 * kMillisecond; !platform.run("recover", "eu", life); life += life / 8) {
    EXPECT(life < kMinute);
    send();
  }
  EXPECT(rd_kafka_flush(producer.get(), 60'000) == 0);
  for (const char* topic : {"orders", "bids"}) platform.at("eu").expect_records(topic, Range{0, next});
  EXPECT(platform.at("eu").tool(R"(consume orders -o 105 -n 1 -f %d)") == std::to_string(hour(1)));
  for (const char* topic : {"eu.orders", "bids"})
    EVENTUALLY(platform.values("central", topic) == sorted(Words(Range{0, next})));
  expect_no_leftovers(platform);
}

// Sends batches to the leader of `orders` at once, and returns whether all get this answer.
bool all_get(Site& site, int producer, const Ids& sequences, ErrorCode error, int first_value = 0) {
  std::vector<Write> writes;
  for (const int sequence : sequences)
    writes.push_back(
        {{{"orders", 0}}, first_value + producer + sequence, ProducerId{producer}, sequence, 0, hour(23)});
  for (const int node : Platform::nodes("eu"))
    if (Line(site, node).produce(writes) == std::vector(writes.size(), error)) return true;
  return false;
}

// Producer 100 has written to the held region, and producer 200 begins while the topic is closed. When it
// opens, their later batches arrive before the first refused one.
void batches_in_flight(Site& site) {
  using enum ErrorCode;
  Platform platform(site);
  begin_with_records(platform);
  platform.start_empty("eu");
  EVENTUALLY(all_get(site, 100, {0, 1, 2}, kNone));
  overload("GET", ".log");
  says(platform.run("recover", "eu", 20 * kSecond), -SIGKILL);
  EXPECT(all_get(site, 100, {3, 4, 5}, kNotEnoughReplicas) &&
         all_get(site, 200, {0, 1, 2}, kNotEnoughReplicas));
  admit_all();
  says(platform.run("recover", "eu"), 0);
  EXPECT(all_get(site, 100, {4, 5}, kOutOfOrderSequenceNumber));
  EXPECT(all_get(site, 200, {1, 2}, kNotEnoughReplicas));
  platform.deploy("eu");
  EVENTUALLY(all_get(site, 100, {0}, kOutOfOrderSequenceNumber, 900));  // other records are no repeat
  EVENTUALLY(all_get(site, 100, {2, 3, 4, 5}, kNone));
  EVENTUALLY(all_get(site, 200, {0, 1, 2}, kNone));
  platform.at("eu").expect_records("orders", joined(Range{0, 106}, Range{200, 203}));
  platform.at("central").expect_records("eu.orders", joined(Range{0, 106}, Range{200, 203}));
}

// A record without a key stops the copy in the middle of a committed transaction. Then its producer aborts
// the next one.
void abort_while_a_transaction_is_half_copied(Site& site) {
  Platform platform(site);
  platform.use_archive();
  platform.begin();
  const Operator eu = platform.at("eu");
  eu.tool("topic alter-config bids -s cleanup.policy=compact");
  eu.produce_with_keys("bids", {"0"});
  platform.wait_until_archived("eu");
  platform.start_empty("eu");
  Teller teller(site, "teller");
  teller.send("bids", 1).send("bids", 2, {}).commit();
  says(platform.run("recover", "eu"), 1, {"has no key"});
  teller.send_in_vain("bids", 3).abort();
  eu.tool("topic alter-config bids -s cleanup.policy=delete -s retention.ms=-1");
  says(platform.run("recover", "eu"), 0);
  Teller(site, "teller").send("bids", 4).commit();
  for (const char* name : {"eu", "central"})
    EVENTUALLY(platform.values(name, "bids") == Words{"0", "<value-1>", "<value-2>", "<value-4>"});
}

void open_transaction_in_the_held_region(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  platform.start_empty("eu");
  Teller teller(site, "teller");
  teller.send("bids", 1).abort();
  teller.send("bids", 2);
  says(platform.run("recover", "eu", 8 * kSecond), -SIGKILL, {"open transaction"});
  teller.commit();
  says(platform.run("recover", "eu"), 0);
  teller.send("bids", 3).commit();
  for (const char* name : {"eu", "central"})
    EVENTUALLY(platform.values(name, "bids") == sorted(joined(Range{0, 100}, {"<value-2>", "<value-3>"})));
  says(platform.run("verify", "--deep"), 0);
}

// First during the recovery. Then before the archive has all of the restored topic, but with new records.
void lost_again(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  const Operator eu = platform.at("eu");
  platform.start_empty("eu");
  platform.run("recover", "eu", os::between(100 * kMillisecond, kSecond));
  platform.start_empty("eu");
  deny("PUT", "/0/0");
  says(platform.run("recover", "eu"), 0);
  eu.produce("bids", Range{100, 110}, 1);
  wait_for_upload("bids", 10, 1);
  platform.start_empty("eu");
  says(platform.run("recover", "eu"), 0);
  eu.produce("bids", Range{110, 120});
  EXPECT(platform.values("eu", "bids") == sorted(Words(Range{0, 120})) &&
         eu.read("orders") == Words(Range{0, 100}));
  EVENTUALLY(platform.values("central", "bids") == sorted(Words(Range{0, 120})));
}

void centre(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  const Operator eu = platform.at("eu"), central = platform.at("central");
  central.tool("group seek billing --to-offset 70 --topics eu.orders");
  platform.wait_until_archived("central");
  platform.lose("central");
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{100, 120});
  platform.start_empty("central");
  central.produce("bids", {"own"});
  says(platform.run("recover", "central"), 0, {"the link eu -> central is running"});
  central.expect_records("eu.orders", Range{0, 120});
  EVENTUALLY(platform.values("central", "bids") == sorted(joined(Range{0, 120}, {"own"})));
  EXPECT(central.json("group describe billing").at(0).at("offsets").at(0).at("committed_offset") == 70);
}

// The archive gets only one partition of the first recovery's gathered topic, and nothing of its mirror.
void centre_lost_twice(Site& site) {
  const auto values = [](int first, int end) {
    Words all;
    for (int number = first; number < end; ++number) all.push_back(fmt::format("<value-{}>", number));
    return all;
  };
  Platform platform(site);
  platform.use_archive("bids,eu.orders");
  platform.begin();
  const auto send = [&](int first, int partition) {
    for (const int offset : {0, 100}) {
      std::string lines;
      for (const std::string& value : values(first + offset, first + offset + 10))
        lines += fmt::format("{} {}\n", hour(1), value);
      platform.at("eu").feed(lines).tool(R"(produce {} -p {} -f '%d %v\n')", offset == 0 ? "bids" : "orders",
                                         offset == 0 ? partition : 0);
    }
  };
  send(0, 0);
  EVENTUALLY(hourly_rows().size() == 20);
  platform.start_empty("central");
  deny("PUT", "/0/0");
  says(platform.run("recover", "central"), 0);
  send(10, 1);
  EVENTUALLY(hourly_rows().size() == 30);
  platform.start_empty("central");
  says(platform.run("recover", "central"), 0);
  send(20, 0);
  EVENTUALLY(platform.values("central", "bids") == sorted(values(0, 30)));
  platform.at("central").expect_records("eu.orders", values(100, 130));
  EVENTUALLY(hourly_rows().size() >= 60);
  THROUGHOUT(5 * kSecond, hourly_rows().size() == 60);
}

void centre_whose_source_has_deleted_records(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  platform.wait_until_archived("central");
  platform.lose("central");
  platform.at("eu").produce("bids", Range{100, 120});
  platform.at("eu").tool("topic trim-prefix bids -p 0 -o 110 --no-confirm");
  platform.start_empty("central");
  says(platform.run("recover", "central"), 1, {"eu no longer has offsets 100 to 109 of bids partition 0"});
}

void way_back_copies_nothing(Site& site) {
  Platform platform(site);
  platform.description["links"].push_back(Json::parse(R"({"from": "central", "to": "eu",
      "flows": [{"name": "back", "topics": "{cluster}.orders", "into": "{link}.{topic}"}]})"));
  begin_with_records(platform);
  for (const char* name : {"eu", "central"}) {
    platform.wait_until_archived(name);
    platform.start_empty(name);
    says(platform.run("recover", name), 0, {"central -> eu is running, and copies nothing until a failback"});
  }
}

void record_without_a_key_in_a_compacted_topic(Site& site) {
  Platform platform(site);
  platform.use_archive();
  platform.begin();
  const Operator eu = platform.at("eu");
  eu.tool("topic alter-config bids -s cleanup.policy=compact");
  for (const char* topic : {"orders", "bids"}) eu.produce_with_keys(topic, Range{0, 10});
  platform.wait_until_archived("eu");
  platform.start_empty("eu");
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{10, 20});
  const std::string way_out =
      "topic alter-config bids -s cleanup.policy=delete -s retention.ms=-1 -s retention.bytes=-1";
  says(platform.run("recover", "eu"), 1, {way_out, "no longer awaiting recovery"});
  eu.produce("orders", Range{20, 30});
  platform.at("central").expect_records("eu.orders", Range{0, 30});
  says(platform.run("recover", "eu"), 1, {way_out});
  eu.tool("{}", way_out);
  says(platform.run("recover", "eu"), 0);
  eu.produce("bids", Range{20, 30});
  for (const char* name : {"eu", "central"})
    EVENTUALLY(platform.values(name, "bids") == sorted(Words(Range{0, 30})));
  expect_no_leftovers(platform);
}

void partition_is_not_archived(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  const Operator eu = platform.at("eu");
  deny("PUT");
  eu.tool("topic add-partitions orders -p 2");
  eu.produce("orders", Range{100, 110}, 1);
  EVENTUALLY(platform.values("central", "eu.orders").size() == 110);
  platform.start_empty("eu");
  const Outcome done = platform.run("recover", "eu --timeout 10s");
  says(done, 1, {"orders had 2 partitions", "Run 'tributary topic add-partitions orders -p 2' in eu"});
  EXPECT(has(done.output, "central/eu.orders: offsets 0 to 9"));
  eu.tool("topic add-partitions orders -p 2");
  says(platform.run("recover", "eu"), 0);
  eu.produce("orders", Range{110, 120}, 1);
  EVENTUALLY(platform.values("central", "eu.orders") == sorted(Words(Range{0, 120})));
}

void another_id(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  const std::string lost = platform.id_of("eu");
  platform.cluster("eu")["id"] = "EOOK7ipRRr6F0uyLkdVAqA";
  platform.render();
  platform.start_empty("eu");
  says(platform.run("recover", "eu"), 1, {lost});
  says(platform.run("recover", "eu --cluster=" + lost), 0);
  platform.at("eu").produce("orders", Range{100, 110});
  platform.at("central").expect_records("eu.orders", Range{0, 110});
}

const Subject kSubject("platform-recover",
                       {SCENARIO(region), SCENARIO(interrupted_under_load), SCENARIO(batches_in_flight),
                        SCENARIO(abort_while_a_transaction_is_half_copied),
                        SCENARIO(open_transaction_in_the_held_region), SCENARIO(lost_again), SCENARIO(centre),
                        SCENARIO(centre_lost_twice), SCENARIO(centre_whose_source_has_deleted_records),
                        SCENARIO(way_back_copies_nothing),
                        SCENARIO(record_without_a_key_in_a_compacted_topic),
                        SCENARIO(partition_is_not_archived), SCENARIO(another_id)});

}  // namespace
}  // namespace tributary::sim::daemon::platform_recover
