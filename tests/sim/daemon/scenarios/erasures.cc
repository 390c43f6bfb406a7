// An erasure takes one customer's records from every disk and every object, and leaves all others. Its proof
// waits for what it cannot reach.
#include <re2/re2.h>

#include "scenarios/archived.h"
#include "scenarios/failed_over.h"
#include "unit/table/table_reader.h"

namespace tributary::sim::daemon::erasures {
namespace {

constexpr const char* kCustomer = R"(--filter 'json("/customer") == "secret"')";

// Every tenth record is the customer's.
Words orders(int from, int until, bool with_customer = true) {
  Words values;
  for (int n = from; n < until; ++n) {
    if (n % 10 != 3 || with_customer)
      values.push_back(fmt::format(R"({{"customer":"{}","n":{}}})", n % 10 == 3 ? "secret" : "other", n));
  }
  return values;
}

void produce_plain(const Operator& site, const std::string& topic, const Words& values, int partition = 0) {
  site.feed(fmt::format("{}\n", fmt::join(values, "\n"))).tool("produce {} -p {} -z none", topic, partition);
}

std::string erase(const Site& site, const std::string& topic = "orders", const char* options = "") {
  return site
      .attempt("topic erase {} {} --no-confirm --force --wait 0s --output json {}", topic, kCustomer, options)
      .json()["id"];
}

void expect_state(const Site& site, const std::string& id, std::string_view state) {
  WITHIN(3 * kMinute, site.json("erasure status {}", id)["state"] == state);
  EXPECT((site.attempt("erasure status {}", id).code == 0) == (state == "done"));
}

Words files_with(const Site& site, int node, std::string_view text) {
  Words paths = site[node].disk("/disk0").find("/disk0");
  EXPECT(!paths.empty());
  std::erase_if(paths, [&](const std::string& path) { return !site[node].read(path).contains(text); });
  return paths;
}

void expect_no_trace(Site& site, const Ids& nodes = {1, 2, 3}) {
  for (const auto& [key, content] : bucket().objects.objects())
    if (as_text(content).contains("secret")) found("exposed", "the object {} has the customer", key);
  for (const int node : nodes) {
    for (const std::string& path : files_with(site, node, "secret"))
      found("exposed", "{} of node {} has the customer", path, node);
    EXPECT(!has(site.log(node), "secret"));
  }
}

Words rows_in_table(const std::string& topic) {
  const Words versions = keys_with({"tables/", fmt::format("/{}/metadata/", topic)});
  if (versions.empty()) return {};
  Words values;
  for (const Json& row : table::test::TableContent(bucket().objects.objects(),
                                                   versions[0].substr(0, versions[0].rfind('/') + 1))
                             .rows)
    values.push_back(row["value_text"].get<std::string>());
  return sorted(values);
}

void logs_lose_only_the_customer(Site& site) {
  site.form();
  site.tool("topic create orders -p 2");
  produce_plain(site, "orders", orders(0, 100));
  site.produce("orders", orders(100, 200), 1);
  EXPECT(
      says(site.attempt("topic erase orders {} --no-confirm", kCustomer), 1, {"20 of the 200", "--force"}));
  EXPECT(says(site.attempt("topic erase orders {} --force", kCustomer), 2, {"--no-confirm"}));
  EXPECT(says(site.attempt("topic erase orders --key nobody --no-confirm"), 1, {"matches no record"}));
  EXPECT(says(site.attempt("topic erase orders --filter 'offset == 3' --no-confirm"), 2, {"offset"}));
  EXPECT(says(site.attempt("topic erase order {} --no-confirm", kCustomer), 1, {"no topic order"}));
  EXPECT(site.json("topic erase orders {} --dry-run", kCustomer)[0]["found"] == 20 &&
         site.json("erasure list").empty());
  site.expect_records("orders", orders(0, 100));

  const std::string id = erase(site);
  expect_state(site, id, "done");
  EXPECT(site.json("erasure status {}", id)["places"][0]["erased"] == 20);
  expect_no_trace(site);
  site.kill({1, 2, 3});
  site.form();
  site.expect_records("orders", orders(0, 100, false));
  site.expect_records("orders", orders(100, 200, false), 1);
  EXPECT(site.partition("orders").end == 100);
}

void later_records_stay(Site& site) {
  site.form();
  site.tool("topic create orders -p 1");
  produce_plain(site, "orders", orders(0, 10));
  site.stop({3});
  const std::string id = erase(site);
  produce_plain(site, "orders", orders(10, 20));
  site.form({3});
  expect_state(site, id, "done");
  Words expected = orders(0, 10, false);
  expected.append_range(orders(10, 20));
  site.expect_records("orders", expected);
}

void proof_waits_for_a_broker(Site& site) {
  site.form();
  site.tool("topic create orders -p 1");
  produce_plain(site, "orders", orders(0, 100));
  site.kill({3});
  EVENTUALLY(site.broker(3).state != "up" && site.partition("orders").isr.size() == 2);
  const std::string id = erase(site);
  site.expect_records("orders", orders(0, 100, false));
  os::sleep(2 * kMinute);
  EXPECT(says(site.attempt("erasure status {}", id), 1, {"broker 3", "it is down", "pending"}));
  site.kill({1, 2});
  site.form();
  expect_state(site, id, "done");
  expect_no_trace(site);
}

void cancelling_deletes_the_filter(Site& site) {
  site.form();
  site.tool("topic create orders -p 1");
  produce_plain(site, "orders", orders(0, 10));
  site.stop({3});
  const std::string id = erase(site);
  site.expect_records("orders", orders(0, 10, false));
  site.tool("erasure cancel {}", id);
  expect_state(site, id, "cancelled");
  EVENTUALLY(files_with(site, 1, "/customer").empty() && files_with(site, 2, "/customer").empty());
}

void archive_files_and_table(Site& site) {
  use_hourly_files(site, "orders");
  site.form();
  site.tool("topic create orders -p 1 -c tributary.table=records {}", kTiered);
  for (int n = 0; n < 200; n += 50) {
    std::string lines;
    for (const std::string& value : orders(n, n + 50)) lines += fmt::format("{} {}\n", hour(n / 50), value);
    site.feed(lines).tool(R"(produce orders -z none -f '%d %v\n')");
    wait_for_upload("orders", n + 50);
  }
  leave_disks(site, "orders", 150);
  site.expect_records("orders", orders(0, 200));
  EVENTUALLY(rows_in_table("orders") == sorted(orders(0, 200)) &&
             keys_with({"orders/hourly", ".avro"}).size() == 4);
  const Words files = keys_with({"orders/hourly", ".avro"});
  Objects originals;
  for (const std::string& key : stored_segments("orders")) originals[key] = object_at(key);

  deny("PUT", ".log");
  const std::string id = erase(site);
  EVENTUALLY(says(site.attempt("erasure status {}", id), 1, {"archive", "AccessDenied"}));
  admit_all();
  expect_state(site, id, "done");
  expect_no_trace(site);
  EXPECT(keys_with({"orders/hourly", ".avro"}) == files &&
         rows_in_table("orders") == sorted(orders(0, 200, false)));
  EXPECT(keys_with({"tables/", ".parquet"}).size() <= 8);
  site.expect_records("orders", orders(0, 200, false));
  site.tool("archive verify --deep");
  site.tool("table verify orders");

  put_back(originals);
  site.tool("restore orders --into again --include-deleted --wait");
  site.expect_records("again", orders(0, 200, false));
}

void deleted_topics_and_copies(Site& site) {
  use_bucket(site, "orders");
  site.form();
  for (const int first : {0, 100}) {
    if (first > 0) site.tool("topic delete orders");
    site.tool("topic create orders -p 1");
    produce_plain(site, "orders", orders(first, first + 50));
    EVENTUALLY(std::ssize(keys_with({"/orders/", ".log"})) > first / 100);
  }
  site.tool("restore orders --into restored --wait");
  site.tool("topic create unrelated -p 1");
  site.produce("unrelated", orders(0, 10));
  expect_state(site, erase(site), "done");
  site.expect_records("restored", orders(100, 150, false));
  site.expect_records("unrelated", orders(0, 10));
  site.tool("topic delete unrelated");
  os::sleep(70 * kSecond);
  expect_no_trace(site);
}

void target_of_a_replay(Site& site) {
  site.form();
  site.tool("topic create orders -p 1");
  produce_plain(site, "orders", orders(0, 50));
  site.tool("replay orders --into again --name again");
  EVENTUALLY(has(site.tool("topic list"), "again"));
  site.expect_records("again", orders(0, 50));
  site.tool("replay again --into between --wait");
  site.tool("replay between --into last --wait");
  site.tool("topic delete between");
  expect_state(site, erase(site), "done");
  for (const char* topic : {"again", "last"}) site.expect_records(topic, orders(0, 50, false));
  expect_no_trace(site);
}

// The search of the copy is held up, so the records return after the search of their topic.
void copy_is_replayed_back_before_the_order(Site& site) {
  use_bucket(site, "copy");
  site.form();
  site.tool("topic create orders -p 1");
  produce_plain(site, "orders", orders(0, 10));
  site.tool("replay orders --into copy --wait");
  EVENTUALLY(!keys_with({"/copy/", ".log"}).empty());
  overload("GET", ".log");
  std::string id;
  os::Thread& command = os::start_thread(os::current_process(), [&] { id = erase(site); });
  os::sleep(kSecond / 5);
  site.tool("replay copy --into orders --wait");
  admit_all();
  os::join(command);
  expect_state(site, id, "done");
  expect_no_trace(site);
  EXPECT(site.read("orders").size() == 18);
}

void deleted_segment_does_not_return_after_a_power_cut(Site& site) {
  site.settings["log.retention.check.interval.ms"] = "1000";
  site.start_alone();
  site.tool("topic create orders -p 1 -c retention.ms=5000 -c file.delete.delay.ms=20000");
  produce_plain(site, "orders", orders(0, 10));
  EVENTUALLY(std::ranges::any_of(files_with(site, 1, "secret"),
                                 [](const std::string& path) { return path.ends_with(".deleted"); }));
  expect_state(site, erase(site), "done");
  site[1].cut_power();
  expect_no_trace(site, {1});
}

void mirror_of_a_namesake_of_a_copy_stays(Site& site) {
  Platform platform(site);
  platform.link()["flows"][1]["topics"] = "orders|scr.*";
  platform.link()["flows"].push_back(
      {{"name", "all"}, {"topics", "orders|scr.*"}, {"mode", "gather"}, {"into", "all"}});
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  const auto wait_for_records = [&](const char* topic, size_t count) {
    EVENTUALLY(centre.attempt("topic describe {}", topic));
    EVENTUALLY(platform.values("central", topic).size() == count);
  };
  produce_plain(eu, "orders", orders(0, 10));
  eu.tool("replay orders --into scratch --wait");
  wait_for_records("eu.scratch", 10);
  wait_for_records("all", 20);
  eu.tool("topic delete scratch");
  os::sleep(5 * kSecond);
  centre.tool("topic delete eu.scratch");
  eu.tool("topic create scratch -p 1");
  const Words unrelated{R"({"customer":"secre\u0074"})"};
  produce_plain(eu, "scratch", unrelated);
  wait_for_records("eu.scratch", 1);
  wait_for_records("all", 21);
  const auto erase_in = [&](const char* topics) {
    return platform.run("erase", fmt::format("{} {} --no-confirm --force", topics, kCustomer));
  };
  EXPECT(has(erase_in("orders").errors, "name all too"));
  erase_in("orders all");
  EXPECT(platform.values("central", "all").size() == 18);
  EXPECT(platform.values("eu", "scratch") == unrelated);
  EXPECT(platform.values("central", "eu.scratch") == unrelated);
}

void name_of_a_deleted_copy_is_used_again(Site& site) {
  use_bucket(site, ".*");
  site.form();
  site.tool("topic create orders -p 1");
  produce_plain(site, "orders", orders(0, 10));
  site.tool("replay orders --into scratch --wait");
  EVENTUALLY(!keys_with({"/scratch/", ".log"}).empty());
  site.tool("replay scratch --into of-old --wait");
  site.tool("topic delete scratch");
  site.tool("topic create scratch -p 1");
  const Words unrelated{R"({"customer":"secre\u0074"})"};
  produce_plain(site, "scratch", unrelated);
  site.tool("replay scratch --into of-new --wait");
  expect_state(site, erase(site), "done");
  site.expect_records("of-old", orders(0, 10, false));
  for (const char* topic : {"scratch", "of-new"}) site.expect_records(topic, unrelated);
  expect_no_trace(site);
}

// The copy is the second of three topics with its name.
void backups_of_namesakes_of_a_copy_stay(Site& site) {
  use_hourly_files(site, "scratch");
  site.settings["tributary.archive.topics"] = ".*";
  site.start_alone();
  const auto hours = [] { return keys_with({"scratch/hourly", ".avro"}).size(); };
  const auto unrelated_objects = [] {
    return std::ranges::count_if(bucket().objects.objects(), [](const auto& one) {
      return as_text(one.second).contains(R"(secre\u0074)");
    });
  };
  site.tool("topic create orders -p 1");
  site.feed(fmt::format("{} {}\n", hour(0), orders(3, 4)[0])).tool(R"(produce orders -z none -f '%d %v\n')");
  for (const size_t turn : {0, 1, 2}) {
    site.tool("topic create scratch -p 1");
    if (turn == 1) site.tool("replay orders --into scratch --wait");
    if (turn != 1)
      site.feed(fmt::format(R"({} {{"customer":"secre\u0074"}}{})", hour(0), '\n'))
          .tool(R"(produce scratch -z none -f '%d %v\n')");
    EVENTUALLY(hours() > turn);
    site.tool("topic delete scratch");
  }
  const auto before = unrelated_objects();
  const auto files = keys_with({"scratch/hourly", ".avro"});
  const auto earlier = bucket().objects.objects();
  EXPECT(before >= 2);
  expect_state(site, erase(site), "done");
  EXPECT(unrelated_objects() == before);
  EXPECT(std::ranges::count_if(files, [&](const std::string& key) {
           return bucket().objects.objects().at(key) != earlier.at(key);
         }) == 1);
  expect_no_trace(site, {1});
}

void write_letter(const Operator& site, const char* topic, const char* origin, const std::string& value) {
  site.feed(value + "\n").tool("produce {} -z none -H __dlq.errors.topic={}", topic, origin);
}

void dead_letters_that_have_failed_twice(Site& site) {
  site.form();
  site.tool("topic create orders -p 1");
  for (const char* topic : {"dlq.a", "dlq.b"})
    site.tool("topic create {} -p 1 -c errors.deadletterqueue.group.enable=true", topic);
  const std::string other = R"({"customer":"secre\u0074"})";
  write_letter(site, "dlq.a", "payments", other);
  write_letter(site, "dlq.a", "orders", orders(3, 4)[0]);
  site.tool("replay dlq.a --into retries --wait");
  produce_plain(site, "retries", {other});
  site.feed(orders(3, 4)[0] + "\n")
      .tool("produce dlq.b -z none -H __dlq.errors.topic=retries -H __tributary.errors.earlier.topic=orders");
  write_letter(site, "dlq.b", "retries", other);
  site.tool("config unset --topic dlq.a errors.deadletterqueue.group.enable");
  expect_state(site, erase(site), "done");
  for (const char* topic : {"dlq.a", "dlq.b"}) site.expect_records(topic, Words{other});
  site.expect_records("retries", Words{other, other});
  expect_no_trace(site);
}

void dead_letters_of_a_removed_region(Site& site) {
  Platform platform(site);
  platform.link()["flows"][1]["topics"] = "orders|dlq.*";
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  produce_plain(eu, "orders", orders(0, 10));
  eu.tool("topic create dlq.a -p 1 -c errors.deadletterqueue.group.enable=true");
  write_letter(eu, "dlq.a", "orders", orders(3, 4)[0]);
  EVENTUALLY(centre.attempt("topic describe eu.dlq.a") && centre.attempt("topic describe eu.orders"));
  EVENTUALLY(platform.values("central", "eu.dlq.a").size() == 1);
  centre.tool("link promote eu");
  EVENTUALLY(centre.attempt("topic erase eu.orders --key nobody --dry-run"));
  centre.tool("link delete eu");
  centre.tool("topic create orders -p 1");
  centre.tool("topic create dlq.own -p 1 -c errors.deadletterqueue.group.enable=true");
  write_letter(centre, "dlq.own", "orders", orders(3, 4)[0]);
  centre.tool("topic erase orders {} --no-confirm --force", kCustomer);
  EXPECT(platform.values("central", "eu.dlq.a").size() == 1 && platform.values("central", "dlq.own").empty());
  write_letter(centre, "dlq.own", "orders", orders(3, 4)[0]);
  centre.tool("topic erase eu.orders {} --no-confirm --force", kCustomer);
  EXPECT(platform.values("central", "eu.dlq.a").empty() && platform.values("central", "dlq.own").size() == 1);
}

void some_topics_of_another_cluster(Site& site) {
  use_bucket(site, ".*");
  site.start_alone();
  site.tool("topic create orders -p 1");
  produce_plain(site, "orders", orders(0, 10));
  for (const char* copy : {"copy", "left"}) site.tool("replay orders --into {} --wait", copy);
  os::sleep(kMinute);
  const std::string lost = site.json("cluster info").at("cluster_id");
  site.kill({1});
  site[1].erase(site[1].log_dirs);
  site.start_alone();
  site.tool("restore orders --into old --cluster={} --wait", lost);
  site.tool("restore copy --cluster={} --wait", lost);
  const std::string id = erase(site, "old");
  expect_state(site, id, "incomplete");
  site.expect_records("copy", orders(0, 10, false));
  EXPECT(
      says(site.attempt("erasure status {}", id), 1, {lost + "/orders/", lost + "/copy/", lost + "/left/"}));
}

void renamed_restores_from_another_cluster(Site& site) {
  use_bucket(site, ".*");
  site.start_alone();
  for (const char* topic : {"orders", "bids"}) {
    site.tool("topic create {} -p 1", topic);
    produce_plain(site, topic, orders(0, 10));
  }
  site.tool("replay orders --into copy --wait");
  os::sleep(kMinute);
  const std::string lost = site.json("cluster info").at("cluster_id");
  site.kill({1});
  site[1].erase(site[1].log_dirs);
  site.start_alone();
  site.tool("topic create bids -p 1");
  for (const char* topic : {"orders", "bids", "copy"})
    site.tool("restore {0} --into old-{0} --cluster={1} --wait", topic, lost);
  expect_state(site, erase(site), "incomplete");
  for (const char* topic : {"old-orders", "old-copy"}) site.expect_records(topic, orders(0, 10, false));
  // This cluster's own topic has nothing to do with the restored one.
  expect_state(site, erase(site, "bids"), "done");
  site.expect_records("old-bids", orders(0, 10));
}

void archive_of_a_former_cluster(Site& site) {
  use_hourly_files(site, "orders");
  site.settings["tributary.archive.topics"] = ".*";
  site.start_alone();
  site.tool("topic create orders -p 1");
  site.feed(fmt::format("{} {}\n", hour(0), orders(3, 4)[0])).tool(R"(produce orders -z none -f '%d %v\n')");
  EVENTUALLY(!keys_with({"orders/hourly", ".avro"}).empty());
  site.tool("replay orders --into copy --wait");
  EVENTUALLY(!keys_with({"/copy/", ".log"}).empty());
  site.tool("topic delete copy");
  for (int losses = 0; losses < 2; ++losses) {
    os::sleep(kMinute);
    const std::string lost = site.json("cluster info").at("cluster_id");
    site.kill({1});
    site[1].erase(site[1].log_dirs);
    site.start_alone();
    site.tool("restore --all --cluster={} --wait", lost);
  }
  const std::string id = erase(site);
  expect_state(site, id, "incomplete");
  const std::string errors = site.attempt("erasure status {}", id).errors;
  std::string folder;
  for (re2::StringPiece rest(errors); re2::RE2::FindAndConsume(&rest, R"(delete the folder (\S+))", &folder);)
    for (const std::string& key : keys_with({folder}))
      if (key.starts_with(folder)) EXPECT(bucket().objects.remove(key));
  expect_state(site, erase(site), "done");
  expect_no_trace(site, {1});
}

void archive_has_moved(Site& site) {
  use_bucket(site, "orders");
  site.form();
  site.tool("topic create orders -p 1");
  produce_plain(site, "orders", orders(0, 10));
  wait_for_upload("orders", 10);
  site.stop({1, 2, 3});
  site.settings["tributary.archive.s3.prefix"] = "moved/";
  site.form();
  const std::string id = erase(site);
  expect_state(site, id, "incomplete");
  const std::string errors = site.attempt("erasure status {}", id).errors;
  std::string way_out;
  EXPECT(re2::RE2::PartialMatch(errors, "earlier archive.*'tributary (config unset [^']*)'", &way_out));
  for (const std::string& key : keys_with({}))
    if (!key.starts_with("moved/")) EXPECT(bucket().objects.remove(key));
  site.tool("{}", way_out);
  expect_state(site, erase(site), "done");
  expect_no_trace(site);
}

void changed_values_need_a_second_confirmation(Site& site) {
  site.form();
  site.tool("topic create orders -p 1");
  std::ofstream("ids.txt") << "4200\r\n4.201E+03\r\n4202.0\r\n4203;\r\n12e34\r\n";
  EXPECT(says(site.attempt("topic erase orders --values-file ids.txt --no-confirm"), 1,
              {"3 of the 5 lines", "--force"}));
}

void earlier_value_of_a_key_does_not_return(Site& site) {
  use_bucket(site, "orders");
  site.form();
  site.tool("topic create orders -p 1 -c cleanup.policy=compact -c tributary.table=latest");
  const auto write = [&](const char* key, const std::string& value) {
    site.feed(value + "\n").tool("produce orders -z none -k {}", key);
  };
  write("a", orders(0, 1)[0]);
  write("b", orders(1, 2)[0]);
  write("a", orders(3, 4)[0]);
  EVENTUALLY(rows_in_table("orders").size() == 2);
  expect_state(site, erase(site), "done");
  site.expect_records("orders", orders(1, 2));
  EXPECT(rows_in_table("orders") == orders(1, 2));
  site.tool("restore orders --into again --wait");
  site.expect_records("again", orders(1, 2));
}

void what_stays_is_named(Site& site) {
  use_bucket(site, "orders");
  site.form();
  site.tool("topic create orders -p 1");
  produce_plain(site, "orders", orders(0, 10));
  wait_for_upload("orders", 10);
  deny("DELETE", ".log");
  std::string id = erase(site);
  expect_state(site, id, "incomplete");
  EXPECT(says(site.attempt("erasure status {}", id), 1, {"archive", "incomplete", "AccessDenied"}));
  admit_all();
  expect_state(site, erase(site), "done");

  produce_plain(site, "orders", {"secret, but not JSON"});
  id = erase(site);
  expect_state(site, id, "incomplete");
  EXPECT(says(site.attempt("erasure status {}", id), 1, {"cannot read", "offset 10 of partition 0"}));
  site.tool(R"(topic erase orders --filter 'contains("secret")' --no-confirm --force)");
  expect_no_trace(site);
  site.expect_records("orders", orders(0, 10, false));
}

std::string erase_everywhere(const Platform& platform) {
  return platform
      .run("erase",
           R"(orders bids --filter 'contains("secret")' --no-confirm --force --wait 0s --output json)")
      .json()["id"];
}

// It goes down right after the order, with records that the centre has not copied yet.
void region_is_down_for_a_day(Site& site) {
  Platform platform(site);
  platform.use_archive("bids");
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  for (const char* topic : {"orders", "bids"}) produce_plain(eu, topic, orders(0, 20));
  EVENTUALLY(platform.values("central", "bids").size() == 20);
  centre.tool("link pause eu");
  for (const char* topic : {"orders", "bids"}) produce_plain(eu, topic, orders(20, 40));
  const std::string id = erase_everywhere(platform);
  site.kill(Platform::nodes("eu"));
  centre.tool("link resume eu");
  EVENTUALLY(platform.values("central", "bids") == sorted(orders(0, 20, false)));
  for (Node* node : site.cluster.nodes) node->machine.wall_offset += 24 * kHour;
  os::sleep(3 * kMinute);
  EXPECT(says(platform.run("erasure", id), 1, {"pending"}));
  platform.deploy("central");
  platform.start("eu");
  WITHIN(5 * kMinute, platform.run("erasure", id));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
  for (const char* topic : {"eu.orders", "bids"})
    EXPECT(platform.values("central", topic) == sorted(orders(0, 40, false)));
  EVENTUALLY(platform.run("verify", "--deep"));

  platform.wait_until_archived("eu");
  platform.start_empty("eu");
  EVENTUALLY(platform.run("recover", "eu"));
  EXPECT(platform.values("eu", "orders") == sorted(orders(0, 40, false)));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
}

void region_is_down_at_the_order(Site& site) {
  Platform platform(site);
  platform.link()["flows"][1]["topics"] = "orders|again|dlq.*";
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  for (const char* topic : {"orders", "bids"}) produce_plain(eu, topic, orders(0, 20));
  eu.tool("replay orders --into again --wait");
  eu.tool("topic create dlq.a -p 1 -c errors.deadletterqueue.group.enable=true");
  write_letter(eu, "dlq.a", "again", orders(3, 4)[0]);
  EVENTUALLY(centre.attempt("topic describe eu.again") && centre.attempt("topic describe eu.dlq.a"));
  EVENTUALLY(platform.values("central", "eu.dlq.a").size() == 1);
  EVENTUALLY(platform.values("central", "eu.again").size() == 20);
  centre.tool("link pause eu");
  for (const char* topic : {"orders", "bids"}) produce_plain(eu, topic, orders(20, 40));
  write_letter(eu, "dlq.a", "orders", orders(3, 4)[0]);
  site.kill(Platform::nodes("eu"));
  centre.tool("link resume eu");
  const std::string id = erase_everywhere(platform);
  for (Node* node : site.cluster.nodes) node->machine.wall_offset += 24 * kHour;
  os::sleep(3 * kMinute);
  platform.deploy("central");
  platform.start("eu");
  WITHIN(5 * kMinute, platform.run("erasure", id));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
  for (const char* topic : {"eu.orders", "bids"})
    EXPECT(platform.values("central", topic) == sorted(orders(0, 40, false)));
  EXPECT(platform.values("central", "eu.again") == sorted(orders(0, 20, false)));
}

void failed_over_region_gets_the_order(Site& site) {
  Platform platform(site);
  platform.begin();
  produce_plain(platform.at("eu"), "orders", orders(0, 10));
  EVENTUALLY(platform.at("central").attempt("topic describe eu.orders"));
  EVENTUALLY(platform.values("central", "eu.orders").size() == 10);
  site.kill(Platform::nodes("eu"));
  EVENTUALLY(platform.run("failover", "eu"));
  const std::string filter = R"(orders --filter 'contains("secret")' --no-confirm --wait 0s --output json)";
  produce_plain(platform.at("central"), "eu.orders", Words(200, "other"));
  const std::string careful = platform.run("erase", filter).json()["id"];
  platform.start("eu");
  WITHIN(5 * kMinute, says(platform.run("erasure", careful), 1, {"incomplete", "1 of the 10"}));
  EXPECT(platform.values("eu", "orders").size() == 10);

  site.kill(Platform::nodes("eu"));
  const std::string forced = platform.run("erase", filter + " --force").json()["id"];
  os::sleep(3 * kMinute);
  platform.start("eu");
  WITHIN(5 * kMinute, platform.run("erasure", forced));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
}

void copies_are_known_after_recoveries(Site& site) {
  Platform platform(site);
  platform.use_archive();
  platform.link()["flows"].push_back(
      {{"name", "all"}, {"topics", "orders"}, {"mode", "gather"}, {"into", "all"}});
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  produce_plain(eu, "orders", orders(0, 10));
  EVENTUALLY(centre.attempt("topic describe all"));
  EVENTUALLY(platform.values("central", "all").size() == 10);
  platform.wait_until_archived("eu");
  eu.tool("restore orders --into restored --wait");
  eu.tool("replay orders --into replayed --wait");
  platform.link()["flows"].erase(2);
  platform.render();
  platform.deploy("central");
  for (const char* cluster : {"eu", "central", "eu"}) {
    os::sleep(5 * kSecond);
    platform.wait_until_archived(cluster);
    platform.start_empty(cluster);
    EVENTUALLY(platform.run("recover", cluster));
  }
  const std::string id = erase_everywhere(platform);
  WITHIN(3 * kMinute, platform.run("erasure", id));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
  for (const char* topic : {"restored", "replayed"})
    EXPECT(platform.values("eu", topic) == sorted(orders(0, 10, false)));
  EXPECT(platform.values("central", "all") == sorted(orders(0, 10, false)));
}

void records_that_a_failback_has_saved(Site& site) {
  Platform platform(site);
  fail_over_orders(platform);
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  produce_plain(eu, "orders", orders(0, 10));
  produce_plain(centre, "eu.orders", orders(10, 20));
  EVENTUALLY(platform.run("failback", "eu"));
  EXPECT(platform.values("eu", "orders.saved-1") == sorted(orders(0, 10)));
  const std::string id = erase_everywhere(platform);
  WITHIN(5 * kMinute, platform.run("erasure", id));
  EXPECT(platform.values("eu", "orders.saved-1") == sorted(orders(0, 10, false)));
  EXPECT(platform.values("eu", "orders").size() == 11 &&
         platform.values("eu", "orders") == platform.values("central", "eu.orders"));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
}

// After a restart, a log no longer knows whether compaction has removed tombstones.
void link_copies_on_through_erased_batches(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu");
  produce_plain(eu, "orders", orders(0, 10));
  EVENTUALLY(platform.at("central").attempt("topic describe eu.orders"));
  EVENTUALLY(platform.values("central", "eu.orders").size() == 10);
  site.kill(Platform::nodes("central"));
  produce_plain(eu, "orders", orders(10, 20));
  const std::string missed = erase_everywhere(platform);
  EVENTUALLY(eu.attempt("erasure status {}", missed));
  platform.deploy("eu");
  platform.start("central");
  EVENTUALLY(platform.values("central", "eu.orders").size() == 19);
  for (const int node : Platform::nodes("central")) EXPECT(!has(site.log(node), "copies them again"));
  WITHIN(3 * kMinute, says(platform.run("erasure", missed), 1) &&
                          has(platform.run("erasure", missed).output, "incomplete"));
  const std::string id = erase_everywhere(platform);
  WITHIN(3 * kMinute, platform.run("erasure", id));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
}

void failback_copies_nothing_twice(Site& site) {
  Platform platform(site);
  platform.cluster("central")["topics"]["all"] = {{"partitions", 1}};
  platform.link()["flows"].push_back(
      {{"name", "all"}, {"topics", "orders"}, {"mode", "gather"}, {"into", "all"}});
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  produce_plain(eu, "orders", orders(0, 10));
  EVENTUALLY(centre.attempt("topic describe eu.orders"));
  EVENTUALLY(platform.values("central", "eu.orders").size() == 10 &&
             platform.values("central", "all").size() == 10);
  site.kill(Platform::nodes("eu"));
  EVENTUALLY(platform.run("failover", "eu"));
  produce_plain(centre, "eu.orders", orders(10, 20));
  erase_everywhere(platform);
  EVENTUALLY(platform.values("central", "eu.orders").size() == 18);
  platform.deploy_unhealthy("central");
  platform.start("eu");
  EVENTUALLY(platform.run("failback", "eu"));
  const std::string id = erase_everywhere(platform);
  WITHIN(3 * kMinute, platform.run("erasure", id));
  EXPECT(platform.values("central", "all") == sorted(orders(0, 20, false)));
  EXPECT(platform.values("eu", "orders") == sorted(orders(0, 20, false)));
  EVENTUALLY(platform.run("verify", "--deep"));
}

// Each cluster has then been the source of the other one.
void region_was_failed_back_and_recovered(Site& site) {
  Platform platform(site);
  platform.use_archive();
  fail_over_orders(platform);
  const Operator eu = platform.at("eu");
  EVENTUALLY(platform.run("failback", "eu"));
  produce_plain(eu, "orders", orders(0, 10));
  platform.wait_until_archived("eu");
  platform.start_empty("eu");
  EVENTUALLY(platform.run("recover", "eu"));
  const std::string id = erase_everywhere(platform);
  WITHIN(3 * kMinute, platform.run("erasure", id));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
  EVENTUALLY(platform.run("failover", "eu --handover"));
}

void centre_awaits_recovery(Site& site) {
  Platform platform(site);
  platform.use_archive();
  platform.begin();
  for (const char* topic : {"orders", "bids"}) produce_plain(platform.at("eu"), topic, orders(0, 10));
  EVENTUALLY(platform.values("central", "bids").size() == 10 &&
             platform.values("central", "eu.orders").size() == 10);
  platform.wait_until_archived("central");
  platform.start_empty("central");
  const std::string early = erase_everywhere(platform);
  EVENTUALLY(platform.at("eu").attempt("erasure status {}", early));
  EXPECT(says(platform.run("erasure", early), 1, {"central", "awaiting recovery"}));

  site.kill(Platform::nodes("eu"));
  platform.run("recover", "central --timeout 20s");
  erase_everywhere(platform);
  for (const char* topic : {"eu.orders", "bids"})
    EVENTUALLY(platform.values("central", topic) == sorted(orders(0, 10, false)));
  platform.start("eu");
  const std::string id = erase_everywhere(platform);
  WITHIN(3 * kMinute, platform.run("erasure", id));
  os::sleep(3 * kMinute);  // for the erasure that the region has missed
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
}

void centre_has_started_with_another_archive(Site& site) {
  Platform platform(site);
  platform.use_archive();
  platform.begin();
  produce_plain(platform.at("eu"), "bids", orders(0, 10));
  EVENTUALLY(platform.values("central", "bids").size() == 10);
  platform.wait_until_archived("central");
  for (const int node : Platform::nodes("central"))
    site[node].settings["tributary.archive.s3.prefix"] = "typo/";
  platform.start_empty("central");
  EXPECT(
      says(platform.run("erase", "bids --key 1 --no-confirm --force"), 1, {"central", "s3.prefix", "typo/"}));
  EXPECT(platform.at("eu").json("erasure list").empty());
}

void links_compare_an_erased_last_batch(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu");
  for (const char* topic : {"orders", "bids"}) {
    produce_plain(eu, topic, orders(0, 3));
    produce_plain(eu, topic, orders(3, 4));
  }
  EVENTUALLY(platform.values("central", "bids").size() == 4);
  const std::string id = erase_everywhere(platform);
  WITHIN(3 * kMinute, platform.run("erasure", id));
  for (const char* cluster : {"eu", "central"}) platform.deploy(cluster);
  EVENTUALLY(platform.run("failover", "eu"));
  EVENTUALLY(platform.run("failback", "eu"));
  for (const char* topic : {"orders", "bids"}) produce_plain(eu, topic, orders(4, 5));
  for (const char* topic : {"eu.orders", "bids"})
    EVENTUALLY(platform.values("central", topic) == orders(0, 5, false));
  for (int node = 1; node <= 6; ++node) EXPECT(!has(site.log(node), "without a check for a rollback"));
}

void decommissioned_broker_stays_in_the_proof(Site& site) {
  site.separate({1}, {2, 3, 4, 5});
  site.form({1, 2, 3, 4, 5});
  site.tool("topic create orders -p 4");
  produce_plain(site, "orders", orders(0, 10));
  site.kill({5});
  EVENTUALLY(site.broker(5).state == "OFFLINE");
  const std::string id = erase(site);
  EVENTUALLY(has(site.attempt("erasure status {}", id).errors, "broker 5"));
  site.tool("broker decommission 5 --wait");
  expect_state(site, id, "incomplete");
  EXPECT(says(site.attempt("erasure status {}", id), 1, {"broker 5", "wipe its disks"}));
  expect_state(site, erase(site), "done");
}

const Subject kSubject("erasures", {SCENARIO(logs_lose_only_the_customer),
                                    SCENARIO(later_records_stay),
                                    SCENARIO(copy_is_replayed_back_before_the_order),
                                    SCENARIO(deleted_segment_does_not_return_after_a_power_cut),
                                    SCENARIO(mirror_of_a_namesake_of_a_copy_stays),
                                    SCENARIO(backups_of_namesakes_of_a_copy_stay),
                                    SCENARIO(renamed_restores_from_another_cluster),
                                    SCENARIO(proof_waits_for_a_broker),
                                    SCENARIO(cancelling_deletes_the_filter),
                                    SCENARIO(archive_files_and_table),
                                    SCENARIO(deleted_topics_and_copies),
                                    SCENARIO(earlier_value_of_a_key_does_not_return),
                                    SCENARIO(what_stays_is_named),
                                    SCENARIO(centre_has_started_with_another_archive),
                                    SCENARIO(centre_awaits_recovery),
                                    SCENARIO(region_was_failed_back_and_recovered),
                                    SCENARIO(links_compare_an_erased_last_batch),
                                    SCENARIO(link_copies_on_through_erased_batches),
                                    SCENARIO(failback_copies_nothing_twice),
                                    SCENARIO(decommissioned_broker_stays_in_the_proof),
                                    SCENARIO(region_is_down_for_a_day),
                                    SCENARIO(records_that_a_failback_has_saved),
                                    SCENARIO(target_of_a_replay),
                                    SCENARIO(name_of_a_deleted_copy_is_used_again),
                                    SCENARIO(dead_letters_that_have_failed_twice),
                                    SCENARIO(archive_of_a_former_cluster),
                                    SCENARIO(some_topics_of_another_cluster),
                                    SCENARIO(dead_letters_of_a_removed_region),
                                    SCENARIO(archive_has_moved),
                                    SCENARIO(region_is_down_at_the_order),
                                    SCENARIO(failed_over_region_gets_the_order),
                                    SCENARIO(copies_are_known_after_recoveries),
                                    SCENARIO(changed_values_need_a_second_confirmation)});

}  // namespace
}  // namespace tributary::sim::daemon::erasures
