// An erasure finds every topic that has copies of the records, and spares those that only share a name with
// one.
#include <re2/re2.h>

#include "scenarios/erased.h"
#include "scenarios/failed_over.h"

namespace tributary::sim::daemon::erased_copies {
namespace {

using namespace erased;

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

void copy_comes_and_goes_between_two_rounds(Site& site) {
  use_bucket(site, ".*");
  site.settings["log.segment.delete.delay.ms"] = "0";
  site.start_alone();
  site.tool("topic create orders -p 1");
  produce_plain(site, "orders", orders(0, 10));
  wait_for_upload("orders", 10);
  overload("DELETE", "/orders/");
  const std::string id = erase(site);
  os::sleep(5 * kMinute);
  site.tool("topic create hop -p 1");
  produce_plain(site, "hop", orders(0, 10));
  site.tool("replay orders --into hop --wait");
  EVENTUALLY(!keys_with({"/hop/", ".log"}).empty());
  site.tool("topic delete hop");
  os::sleep(5 * kSecond);
  admit_all();
  expect_state(site, id, "done");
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

const Subject kSubject(
    "erased-copies",
    {SCENARIO(deleted_topics_and_copies), SCENARIO(target_of_a_replay),
     SCENARIO(copy_is_replayed_back_before_the_order), SCENARIO(copy_comes_and_goes_between_two_rounds),
     SCENARIO(mirror_of_a_namesake_of_a_copy_stays), SCENARIO(name_of_a_deleted_copy_is_used_again),
     SCENARIO(backups_of_namesakes_of_a_copy_stay), SCENARIO(dead_letters_that_have_failed_twice),
     SCENARIO(dead_letters_of_a_removed_region), SCENARIO(some_topics_of_another_cluster),
     SCENARIO(renamed_restores_from_another_cluster), SCENARIO(archive_of_a_former_cluster)});

}  // namespace
}  // namespace tributary::sim::daemon::erased_copies
