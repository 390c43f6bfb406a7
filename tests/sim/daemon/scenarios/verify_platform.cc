// `platform verify` names the records that are planted as lost or doubled at each stage, and no others.
#include <fstream>

#include "scenarios/archived.h"
#include "scenarios/clients.h"
#include "scenarios/platform.h"
#include "tributary/base/crc32c.h"
#include "tributary/wire/record_batch.h"

namespace tributary::sim::daemon::verify_platform {
namespace {

struct Audited : Platform {
  explicit Audited(Site& site, const Words& regions = {"eu"})
      : Platform(site, regions), eu(at("eu")), centre(at("central")) {}

  Json& flow(size_t index) { return link()["flows"][index]; }
  Json verify(const std::string& options = "") const {
    const Outcome done = run("verify", "--output json " + options);
    EXPECT(done.code == (done.json().at("findings").empty() ? 0 : 1));
    return done.json();
  }
  Words findings(const std::string& options) const {
    Words all;
    const Json audit = verify(options);
    for (const Json& one : audit.at("findings")) {
      const auto text = [&](const char* name) {
        return one.at(name).is_string() ? one.at(name).get<std::string>() : one.at(name).dump();
      };
      say("verify {}: {}", options, one.dump());
      all.push_back(fmt::format("{} {} {}-{} {}-{}", text("kind"), text("stage"), text("topic"),
                                text("partition"), text("first_offset"), text("last_offset")));
    }
    return sorted(all);
  }
  // In both forms.
  bool finds(const Words& expected, const std::string& options = "") const {
    return findings(options) == sorted(expected) && findings(options + " --deep") == sorted(expected);
  }
  bool is_clean(const std::string& options = "") const { return finds({}, options); }

  // To partition 0 of both topics.
  void write(Range values) const {
    for (const char* topic : {"bids", "orders"}) eu.produce(topic, values);
  }
  void write_hours(const Ids& hours) const {
    for (const int number : hours) {
      for (const char* topic : {"bids", "orders"}) write_hour(eu, topic, number);
    }
  }
  void arrives(int bids, int orders = -1) const {
    for (const auto& one : {std::pair("bids", bids), {"eu.orders", orders < 0 ? bids : orders}})
      EVENTUALLY(centre.attempt("topic describe {}", one.first) &&
                 std::ssize(values("central", one.first)) == one.second);
  }
  void trim_region(int offset) const {
    for (const char* topic : {"bids", "orders"})
      eu.tool("topic trim-prefix --no-confirm {} -p 0 -o {}", topic, offset);
  }
  void set_link(const char* verb) const {
    centre.tool("link {} eu", verb);
    os::sleep(2 * kSecond);
  }

  const Operator eu, centre;
};

int64_t sum_of(const Json& tallies, const std::string& topic, const char* field) {
  int64_t sum = 0;
  for (const Json& tally : tallies) {
    if (tally.at("topic") == topic && tally.at(field).is_number()) sum += tally.at(field).get<int64_t>();
  }
  return sum;
}

// Each hour has 1,000 bids in ten batches, and every other one wins.
void write_bids(const Operator& region, int hours, int partition) {
  for (int batch = 0; batch < 10 * hours; ++batch) {
    std::string lines;
    for (int i = 0; i < 100; ++i)
      lines += fmt::format("{} {}-{:0200}\n", hour(batch / 10), i % 2 == 0 ? "win" : "loss", 100 * batch + i);
    region.feed(lines).tool(R"(produce bids -p {} -f '%d %v\n')", partition);
  }
}

// ---- nothing is wrong

void counts_each_hour(Site& site) {
  Audited platform(site, {"eu", "us"});
  platform.use_archive("bids|.*orders");
  platform.begin();
  EXPECT(platform.centre.json("link describe eu").at("audit").is_null());
  EXPECT(platform.is_clean());
  write_bids(platform.eu, 4, 0);
  write_bids(platform.at("us"), 3, 0);
  platform.centre.produce("bids", Range{0, 7}, 1);
  for (const int number : {0, 1, 5}) write_hour(platform.eu, "orders", number);
  EVENTUALLY(sum_of(platform.verify("--deep").at("hourly_files"), "eu.orders", "found") == 300);
  EXPECT(platform.is_clean());
  const Json quick = platform.verify().at("flows"), deep = platform.verify("--deep").at("flows");
  EXPECT(quick.size() == 4 + 3 + 3);
  for (const Json& tally : quick) {
    const bool is_bids = tally.at("topic") == "bids";
    EXPECT(tally.at("read") == (is_bids ? 1000 : 100) && tally.at("kept") == (is_bids ? 500 : 100) &&
           tally.at("held") == tally.at("kept"));
  }
  EXPECT(sum_of(deep, "bids", "records") == 7000 && sum_of(deep, "bids", "found") == 3500);
  const Json part = platform.verify(fmt::format("--deep --from {} --to {}", hour(1), hour(3))).at("flows");
  EXPECT(sum_of(part, "bids", "found") == 2000 && sum_of(part, "bids", "kept") == 2000 &&
         sum_of(part, "orders", "found") == 100);
  const Json audit = platform.centre.json("link list").at(0).at("audit");
  EXPECT(audit.at("missing") == 0 && audit.at("deep") == true && audit.at("from_ms") == hour(1));
  EXPECT(has(platform.run("verify").output, "0 missing, 0 duplicated, 0 parts unchecked"));
  EXPECT(says(platform.run("verify", "--from -1h --to -2h"), 2, {"--to must be later"}));
}

// The two regions write into one partition: three hours with 6 MB, and three with 36 MB.
void quick_form_does_not_grow(Site& site) {
  Audited platform(site, {"eu", "us"});
  platform.use_archive("bids");
  platform.begin();
  const auto sent = [&] {
    double sum = 0;
    for (const int node : site.running())
      sum += site.metric(node, "kafka_server_brokertopicmetrics_bytesout_total");
    return sum;
  };
  const auto bytes_to_verify = [&](int first_hour, int parts) {
    for (int part = 0; part < 3 * parts; ++part) {
      std::string lines;
      for (int i = 0; i < 100; ++i) lines += fmt::format("{} {:01000}\n", hour(first_hour + part / parts), i);
      for (const char* region : {"eu", "us"})
        platform.at(region).feed(lines).tool(R"(produce bids -p 0 -f '%d %v\n')");
    }
    os::sleep(10 * kSecond);
    const double before = sent();
    const Json audit = platform.verify(fmt::format("--from {}", hour(first_hour)));
    EXPECT(audit.at("clean") == true && sum_of(audit.at("flows"), "bids", "held") == 600 * parts);
    say("verify has read {} bytes", sent() - before);
    return sent() - before;
  };
  const double few = bytes_to_verify(0, 10);
  EXPECT(few > 0 && bytes_to_verify(3, 60) < 2 * few);
}

void transactions_are_aborted_and_open(Site& site) {
  Audited platform(site);
  platform.use_archive("bids|.*orders");
  platform.begin();
  Teller teller(site, "teller"), other(site, "other");
  teller.send("bids", 1, "key", 3).send("orders", 1, "key", 3).abort();
  teller.send("bids", 2, "key", 3).send("orders", 2, "key", 3);
  other.send("bids", 3, "key", 3).send("orders", 3, "key", 3);
  teller.commit();
  platform.write({0, 10});
  os::sleep(3 * kSecond);
  EXPECT(platform.is_clean() && platform.verify().at("lag") == 2 * 12);
  other.abort();
  platform.arrives(11);
  EXPECT(platform.is_clean() && sum_of(platform.verify("--deep").at("flows"), "bids", "found") == 11);
}

void compaction_and_retention(Site& site) {
  Audited platform(site);
  const Json often = {{"log.cleaner.backoff.ms", 300}, {"log.retention.check.interval.ms", 300}};
  platform.cluster("eu")["settings"] = platform.cluster("central")["settings"] = often;
  platform.begin();
  platform.eu.tool("topic alter-config orders -s cleanup.policy=compact -s segment.ms=1000");
  platform.centre.tool("topic alter-config bids -s retention.ms=7200000 -s segment.ms=1000");
  for (int round = 0; round < 4; ++round) {
    platform.eu.produce_with_keys("orders", Range{0, 50});
    write_hour(platform.eu, "bids", round);
    os::sleep(2 * kSecond);
    EXPECT(platform.is_clean());
  }
  EVENTUALLY(platform.centre.partition("bids").start > 0 && platform.values("eu", "orders").size() < 200);
  EXPECT(platform.is_clean());
  platform.centre.tool("topic alter-config bids -s cleanup.policy=compact");
  for (int round = 0; round < 4; ++round) {
    platform.eu.produce_with_keys("bids", Range{0, 50});
    os::sleep(2 * kSecond);
  }
  EVENTUALLY(platform.values("central", "bids").size() < 200);
  platform.eu.tool("topic trim-prefix --no-confirm bids -p 0 -o 250");
  EXPECT(platform.is_clean());
}

void flows_begin_late_and_change(Site& site) {
  Audited platform(site);
  platform.flow(0)["start"] = platform.flow(1)["start"] = "latest";
  platform.flow(0)["filter"] = R"(value == "nothing")";
  platform.render();
  platform.start("eu");
  EVENTUALLY(platform.eu.attempt("topic describe orders bids"));
  platform.write({0, 50});
  platform.start("central");
  EXPECT(says(platform.run("status", "--wait 1m"), 0));
  platform.write({50, 100});
  EXPECT(platform.is_clean());
  platform.flow(0)["filter"] = R"(value =~ "7")";
  platform.render();
  platform.deploy("central");
  EXPECT(platform.is_clean());
  platform.eu.tool("topic add-partitions bids orders -n 2");
  platform.centre.tool("topic add-partitions bids -n 1");
  platform.write({100, 150});
  for (const char* topic : {"bids", "orders"}) platform.eu.produce(topic, Range{0, 10}, 2);
  EXPECT(platform.is_clean() && sum_of(platform.verify("--deep").at("flows"), "bids", "found") == 5 + 1);
}

// The centre's bids are the source of a second link.
void records_do_not_go_back(Site& site) {
  Audited platform(site);
  platform.begin();
  Json back = Json::parse(R"({"flows": [{"name": "back", "topics": "bids", "mode": "gather", "into": "all"},
                                        {"name": "copies", "topics": "eu.*", "into": "{link}.{topic}"}]})");
  platform.link() = {{"from", "central"}, {"to", "eu"}, {"flows", back["flows"]}};
  back["bootstrap"] = {site.address(4)};
  std::ofstream("link.json") << back.dump();
  platform.eu.tool("link alter central --file link.json");
  platform.write({0, 50});
  platform.centre.produce("bids", Range{50, 60});
  platform.arrives(60, 50);
  EXPECT(platform.is_clean() && sum_of(platform.verify("--deep").at("flows"), "bids", "found") == 10);
}

void restore(Audited& platform, const std::string& name) {
  platform.lose(name);
  admit_all();
  platform.start(name);
  EXPECT(has(platform.run("verify").errors, "has started empty"));
  platform.at(name).tool("restore --all --wait");
  platform.at(name).tool("archive resume");
}

// Each time, the centre has 20 records that the region's archive lacks.
void clusters_are_restored(Site& site) {
  Audited platform(site);
  platform.use_archive("bids|.*orders");
  platform.begin();
  for (const int round : {0, 1}) {
    platform.write_hours({2 * round});
    platform.wait_until_archived("eu");
    deny("PUT", platform.id_of("eu"));
    platform.write({0, 20});
    platform.arrives(220 * round + 120);
    restore(platform, "eu");
    EXPECT(platform.is_clean());
    platform.write_hours({2 * round + 1});
    EXPECT(platform.is_clean());
  }
  platform.wait_until_archived("central");
  deny("PUT", platform.id_of("central"));
  platform.write_hours({4});
  restore(platform, "central");
  platform.arrives(540);
  platform.wait_until_archived("central");
  EXPECT(platform.is_clean());
  const Json quick = platform.verify().at("flows"), deep = platform.verify("--deep").at("flows");
  for (const char* topic : {"bids", "orders"})
    EXPECT(sum_of(quick, topic, "held") == 500 && sum_of(deep, topic, "found") == 500);
  platform.centre.tool("link rewind eu --flow wins --to-offset earliest");
  platform.arrives(1040, 540);
  EXPECT(platform.findings("--deep") == Words{"doubled link bids-0 0-499"} &&
         platform.verify().at("clean") == false);
}

void mirror_fails_over_and_back(Site& site) {
  Audited platform(site);
  platform.begin();
  platform.write({0, 100});
  platform.arrives(100);
  platform.centre.tool("link failover eu");
  EVENTUALLY(platform.centre.feed("own\n").attempt("produce eu.orders"));
  EXPECT(platform.is_clean());
  platform.write({100, 130});
  EXPECT(platform.finds({"missing link orders-0 100-129"}));
  EVENTUALLY(platform.eu.attempt("link failback central --topic orders"));
  EVENTUALLY(platform.values("eu", "orders").size() == 101);
  EXPECT(platform.is_clean());
  EVENTUALLY(platform.eu.attempt("link promote central"));
  EVENTUALLY(platform.eu.feed("back\n").attempt("produce orders"));
  EVENTUALLY(platform.finds({"missing link orders-0 101-101"}));
  EVENTUALLY(platform.centre.attempt("link failback eu --topic eu.orders"));
  platform.arrives(130, 102);
  EXPECT(platform.is_clean());
}

// The centre is lost during the failback, and its archive is from before the failover.
void flows_stand_still_in_a_failback(Site& site) {
  Audited platform(site);
  platform.use_archive();
  platform.cluster("central")["topics"]["all"] = {{"partitions", 1}};
  platform.link()["flows"].push_back(
      {{"name", "all"}, {"topics", "orders"}, {"mode", "gather"}, {"into", "all"}});
  platform.description["links"].push_back(
      Json::parse(R"({"from": "central", "to": "eu", "metadata_refresh_ms": 1000,
      "flows": [{"name": "back", "topics": "{cluster}.orders", "into": "{link}.{topic}"}]})"));
  platform.begin();
  platform.write({0, 100});
  platform.arrives(100);
  EXPECT(platform.is_clean());
  platform.wait_until_archived("central");
  deny("PUT", platform.id_of("central"));
  platform.centre.tool("link failover eu");
  EVENTUALLY(platform.centre.feed("own\n").attempt("produce eu.orders"));
  EVENTUALLY(platform.eu.attempt("link failback central"));
  EVENTUALLY(platform.values("eu", "orders").size() == 101);
  const std::string waits = "unchecked link orders-null null-null";
  EXPECT(platform.finds({waits}));
  EXPECT(says(platform.run("verify"), 1, {"link promote central --topic orders' in eu"}));

  platform.lose("central");
  admit_all();
  platform.start("central");
  const Outcome recovered = platform.run("recover", "central --timeout 10s");
  const std::string way_out = "link failover central --topic orders' in eu";
  EXPECT(says(recovered, 1, {way_out}) && !has(recovered.errors, "continues automatically"));
  EXPECT(platform.finds({waits, waits, "unchecked link eu.orders-null null-null"}));
  EXPECT(says(platform.run("verify"), 1, {way_out}));
  platform.eu.tool("link failover central --topic orders");
  platform.arrives(100, 101);
  EVENTUALLY(platform.values("central", "all").size() == 101);
  EXPECT(platform.is_clean());
}

// Records keep coming, retention deletes them on both sides, and brokers fail.
void under_load(Site& site) {
  Audited platform(site);
  const Json brief = {
      {"log.retention.check.interval.ms", 300}, {"log.roll.ms", 2000}, {"log.retention.ms", 45000}};
  platform.cluster("eu")["settings"] = platform.cluster("central")["settings"] = brief;
  platform.use_archive("bids|.*orders");
  platform.begin();
  os::start_process(os::current_process().machine, "producer", [&]() -> int {
    const Handle producer = open_client(RD_KAFKA_PRODUCER, site, 1, {{"enable.idempotence", "true"}});
    for (int number = 0;; ++number) {
      for (const Partition& partition : {Partition{"bids", number % 2}, Partition{"orders", 0}})
        send_record(producer, partition, "key", number % 3 == 0 ? "win" : "loss");
      rd_kafka_poll(producer.get(), 0);
      os::sleep(100 * kMillisecond);
    }
  });
  for (const int node : {2, 5, 3, 4, 6, 1}) {
    os::sleep(5 * kSecond);
    EXPECT(platform.is_clean());
    site.kill({node});
    const Json audit = platform.verify("--deep");
    EXPECT(audit.at("missing") == 0 && audit.at("doubled") == 0);
    site.start({node});
    EVENTUALLY(platform.run("status"));
  }
}

void link_is_behind(Site& site) {
  Audited platform(site);
  platform.link().update({{"max_bytes_per_second", 20'000}, {"fetch_max_bytes", 16'384}});
  platform.begin();
  write_bids(platform.eu, 8, 0);
  const Json audit = platform.verify("--deep");
  EXPECT(audit.at("clean") == true && audit.at("lag") > 0);
  EXPECT(sum_of(audit.at("flows"), "bids", "read") + audit.at("lag").get<int64_t>() == 8000);
}

// ---- links

void link_skips_a_gap(Site& site) {
  Audited platform(site);
  platform.flow(0)["lost"] = platform.flow(1)["lost"] = "gap";
  platform.begin();
  platform.write_hours({0});
  platform.arrives(100);
  platform.set_link("pause");
  EXPECT(platform.is_clean());
  platform.write_hours({1, 2, 3});
  EXPECT(platform.finds({"unchecked link bids-0 100-399", "unchecked link orders-0 100-399"}));
  platform.trim_region(200);
  platform.set_link("resume");
  EXPECT(platform.finds({"missing link bids-0 100-199", "missing link orders-0 100-199"}));
  EXPECT(says(platform.run("verify"), 1, {"link eu -> central, bids-0: missing offsets 100 to 199"}));
  EXPECT(platform.centre.json("link describe eu").at("audit").at("missing") == 200);
  EXPECT(platform.is_clean(fmt::format("--from {}", hour(3))));
  platform.trim_region(300);
  EVENTUALLY(platform.centre.partition("eu.orders").start == 300);
  EXPECT(platform.finds({"missing link bids-0 100-199", "missing link orders-0 100-199"}));
  os::sleep(kMinute);  // until the start of the log is on the disks
  platform.deploy("central");
  EXPECT(platform.finds({"missing link bids-0 100-199", "missing link orders-0 100-199"}));
}

void link_skips_more_gaps_than_a_position_has(Site& site) {
  Audited platform(site);
  platform.flow(0)["lost"] = "gap";
  platform.begin();
  Words gaps;
  for (int first = 0; first < 200; first += 10) {
    platform.set_link("pause");
    platform.eu.produce("bids", Range{first, first + 10});
    platform.eu.tool("topic trim-prefix --no-confirm bids -p 0 -o {}", first + 3);
    platform.set_link("resume");
    gaps.push_back(fmt::format("missing link bids-0 {}-{}", first, first + 2));
  }
  EXPECT(platform.finds(gaps));
}

void link_stops_or_is_cut_off(Site& site) {
  Audited platform(site);
  platform.begin();
  platform.write({0, 100});
  platform.arrives(100);
  for (const int from : Platform::nodes("eu")) {
    for (const int to : Platform::nodes("central")) site.cut(from, to);
  }
  platform.write({100, 200});
  EXPECT(platform.finds({"unchecked link bids-0 100-199", "unchecked link orders-0 100-199"}));
  platform.trim_region(130);
  EXPECT(platform.finds({"missing link bids-0 100-129", "unchecked link bids-0 130-199",
                         "missing link orders-0 100-129", "unchecked link orders-0 130-199"}));
  site.kill(Platform::nodes("eu"));
  EXPECT(platform.finds({"unchecked link null-null null-null", "unchecked hourly null-null null-null"},
                        "--timeout 2s"));
}

void link_is_rewound(Site& site) {
  Audited platform(site);
  platform.flow(0)["filter"] = R"(value =~ "[0-4]$" and value =~ "^1.?.?$")";
  platform.begin();
  platform.write_hours({0, 1});
  EXPECT(platform.is_clean());
  platform.flow(0)["filter"] = R"(value =~ "^1[5-9].$|^2..$")";
  platform.render();
  platform.deploy("central");
  platform.write_hours({2});
  EXPECT(platform.is_clean());
  platform.centre.tool("link rewind eu --flow wins --to-time {}", hour(1));
  EVENTUALLY(platform.values("central", "bids").size() == 56 + 100 + 150);
  Words doubled = {"doubled link bids-0 200-299"};
  for (int first = 150; first < 200; first += 10)
    doubled.push_back(fmt::format("doubled link bids-0 {}-{}", first, first + 4));
  EXPECT(platform.finds(doubled));
}

// ---- the centre

void centre_deletes_records(Site& site) {
  Audited platform(site);
  platform.begin();
  platform.eu.produce("bids", Words{"loss", "loss"});
  platform.eu.produce("bids", Range{2, 100});
  EVENTUALLY(platform.values("central", "bids").size() == 98);
  const Words offsets = lines_of(platform.centre.tool(R"(consume bids -p 0 -o :end -f %o\n)"));
  platform.centre.tool("topic trim-prefix --no-confirm bids -p 0 -o {}", offsets.at(0));
  EXPECT(platform.is_clean());
  platform.centre.tool("topic trim-prefix --no-confirm bids -p 0 -o {}", offsets.at(40));
  EXPECT(platform.finds({"missing centre bids-0 2-41"}));
  platform.centre.tool("link rewind eu --flow wins --to-offset earliest");
  EVENTUALLY(platform.values("central", "bids").size() == 58 + 98);
  EXPECT(platform.findings("--deep") == Words{"doubled link bids-0 42-99"});
}

// A gathered batch that has changed no longer fits its position.
void centre_has_other_records(Site& site) {
  Audited platform(site);
  platform.begin();
  platform.eu.produce("orders", Words{"first", "genuine", "third"});
  platform.eu.produce("bids", Words{"first", "genuine", "third"});
  platform.write({3, 100});
  platform.arrives(100);
  EXPECT(platform.is_clean());
  site.stop(Platform::nodes("central"));
  for (const int node : Platform::nodes("central")) {
    Files::Copy files = site.files(node).copy();
    for (auto& [name, content] : files) {
      if (!name.ends_with(".log") || !has(content, "genuine")) continue;
      const size_t at = content.find("genuine");
      content.replace(at, 7, "altered");
      ByteView rest = as_bytes(content);
      while (content.size() - rest.size() + wire::BatchView::parse(rest)->size() < at)
        rest = rest.subspan(wire::BatchView::parse(rest)->size());
      const ByteView batch = wire::BatchView::parse(rest)->bytes();
      store_be(mutable_bytes(batch).data() + 17, crc32c(batch.subspan(21)));
    }
    site.files(node).replace_by(files);
  }
  platform.start("central");
  EXPECT(platform.findings("--deep") == Words{"missing centre bids-0 0-2", "missing centre orders-0 1-1"});
}

// ---- hourly files

void check_hourly_files(Site& site, const char* format, const char* layout) {
  Audited platform(site);
  platform.use_archive("bids|.*orders");
  platform.cluster("central")["archive"]["hourly"].update(
      {{"format", format}, {"layout", layout}, {"codec", "snappy"}});
  platform.begin();
  for (const int number : {0, 1, 2}) {
    platform.write_hours({number});
    EVENTUALLY(sum_of(platform.verify("--deep").at("hourly_files"), "eu.orders", "found") ==
               100 * number + 100);
  }
  EVENTUALLY(sum_of(platform.verify("--deep").at("hourly_files"), "bids", "found") == 300);
  EXPECT(platform.is_clean());
  const Words files = keys_with({"/eu.orders.0.", format});
  EXPECT(files.size() == 3);

  const Objects second = lose({files[1]});
  EXPECT(platform.finds({"missing hourly eu.orders-0 100-199"}));
  EXPECT(platform.centre.json("link describe eu").at("audit").at("missing") == 100);
  EXPECT(platform.is_clean(fmt::format("--from {}", hour(2))));
  put_back({{files[1], object_at(files[2])}});
  EXPECT(platform.findings("--deep") ==
         Words{"doubled hourly eu.orders-0 200-299", "missing hourly eu.orders-0 100-199"});
  put_back({{files[1], second.at(files[1]).substr(0, 200)}});
  EXPECT(platform.findings("--deep") == Words{"unchecked hourly eu.orders-0 100-199"});
  put_back(second);
  for (const std::string& copy :
       {files[0] + ".copy", files[0].substr(0, files[0].rfind('.') - 8) + "00000000." + format}) {
    put_back({{copy, object_at(files[0])}});
    EXPECT(platform.finds({"doubled hourly eu.orders-0 0-99"}));
    lose({copy});
  }
  const Objects gathered = lose({keys_with({"/bids.0.", format}).at(0)});
  EXPECT(platform.verify().at("missing") == 100 && platform.verify("--deep").at("missing") == 100);
  put_back(gathered);

  deny("PUT", "hourly/");
  write_hour(platform.eu, "orders", 3);
  EVENTUALLY(is_in<std::string>("unchecked hourly eu.orders-0 300-399", platform.findings("")));
  admit_all();
  WITHIN(3 * kMinute, platform.is_clean());
}

void avro_files_differ(Site& site) { check_hourly_files(site, "avro", "camus"); }
void parquet_files_differ(Site& site) { check_hourly_files(site, "parquet", "hive"); }

// One group of objects has three hours.
void one_file_of_a_group_is_lost(Site& site) {
  Audited platform(site);
  platform.use_archive("eu.orders");
  platform.begin();
  platform.set_link("pause");
  platform.write_hours({0, 1, 2});
  platform.set_link("resume");
  EVENTUALLY(keys_with({"/eu.orders.0.0.299."}).size() == 3);
  const Words files = keys_with({"/eu.orders.0.0.299."});
  for (size_t i = 0; i < files.size(); ++i) {
    const Objects lost = lose({files[i]});
    EVENTUALLY(platform.finds({fmt::format("missing hourly eu.orders-0 {}-{}", 100 * i, 100 * i + 99)}));
    put_back(lost);
  }
}

// The records that are cut have the offsets and timestamps of those that take their place.
void files_have_rows_of_a_cut_log(Site& site) {
  Audited platform(site);
  platform.use_archive("eu.orders");
  platform.begin();
  platform.write_hours({0});
  platform.arrives(100);
  platform.centre.tool("link failover eu");
  std::string own;
  for (int i = 0; i < 50; ++i) own += fmt::format("{} own\n", hour(1) + i);
  EVENTUALLY(platform.centre.feed(own).attempt(R"(produce eu.orders -p 0 -f '%d %v\n')"));
  EVENTUALLY(sum_of(platform.verify().at("hourly_files"), "eu.orders", "filed") == 150);
  platform.write_hours({1});
  EVENTUALLY(platform.centre.attempt("link failback eu --topic eu.orders"));
  EVENTUALLY(sum_of(platform.verify().at("hourly_files"), "eu.orders", "filed") == 200);
  EXPECT(keys_with({"/eu.orders.0.100."}).size() == 2 && platform.is_clean());
  const std::string file = keys_with({"/eu.orders.0.100.199."}).at(0);
  put_back({{file + ".copy", object_at(file)}});
  EXPECT(platform.finds({"doubled hourly eu.orders-0 100-199"}));
}

void losses_are_too_long_to_read(Site& site) {
  Audited platform(site);
  platform.use_archive("eu.orders");
  platform.begin();
  platform.set_link("pause");
  std::string lines;
  for (int i = 0; i < 10'000; ++i) lines += fmt::format("{} {}\n", hour(0), i);
  for (int part = 0; part < 24; ++part)
    platform.eu.feed(lines).tool(R"(produce {} -p 0 -f '%d %v\n')", part % 2 == 0 ? "bids" : "orders");
  platform.set_link("resume");
  EVENTUALLY(sum_of(platform.verify().at("hourly_files"), "eu.orders", "filed") == 120'000);
  lose(keys_with({"/eu.orders.0."}));
  platform.centre.tool("topic trim-prefix --no-confirm bids -p 0 -o end");
  const std::string files = "missing hourly eu.orders-0 0-119999";
  EXPECT(platform.findings("") ==
         Words{"missing centre bids-0 0-99999", files, "unchecked centre bids-0 100000-119999"});
  EXPECT(platform.findings("--deep") == Words{"missing centre bids-0 0-119999", files});
}

const Subject kSubject("verify", {SCENARIO(counts_each_hour),
                                  SCENARIO(quick_form_does_not_grow),
                                  SCENARIO(transactions_are_aborted_and_open),
                                  SCENARIO(compaction_and_retention),
                                  SCENARIO(flows_begin_late_and_change),
                                  SCENARIO(records_do_not_go_back),
                                  SCENARIO(clusters_are_restored),
                                  SCENARIO(under_load),
                                  SCENARIO(link_is_behind),
                                  SCENARIO(losses_are_too_long_to_read),
                                  SCENARIO(link_skips_a_gap),
                                  SCENARIO(link_skips_more_gaps_than_a_position_has),
                                  SCENARIO(link_stops_or_is_cut_off),
                                  SCENARIO(link_is_rewound),
                                  SCENARIO(mirror_fails_over_and_back),
                                  SCENARIO(flows_stand_still_in_a_failback),
                                  SCENARIO(files_have_rows_of_a_cut_log),
                                  SCENARIO(centre_deletes_records),
                                  SCENARIO(centre_has_other_records),
                                  SCENARIO(avro_files_differ),
                                  SCENARIO(parquet_files_differ),
                                  SCENARIO(one_file_of_a_group_is_lost)});

}  // namespace
}  // namespace tributary::sim::daemon::verify_platform
