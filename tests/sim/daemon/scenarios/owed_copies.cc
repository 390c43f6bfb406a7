// What a link owes and has not copied shows in its state and in `platform verify`, and holds back _SUCCESS
// and the offsets of groups.
#include "scenarios/archived.h"
#include "scenarios/platform.h"
#include "world/ledger.h"

namespace tributary::sim::daemon::owed_copies {
namespace {

struct Owing : Platform {
  explicit Owing(Site& site, const Words& regions = {"eu"})
      : Platform(site, regions), eu(at("eu")), centre(at("central")) {}

  Json link_state(const std::string& name = "eu") const { return centre.json("link describe {}", name); }
  void arrive(int bids) const { EVENTUALLY(std::ssize(values("central", "bids")) == bids); }
  void set_link(const char* verb, const std::string& name = "eu") const {
    centre.tool("link {} {}", verb, name);
    os::sleep(kSecond);
  }
  void replace_bids() const {
    eu.tool("topic delete bids");
    EVENTUALLY(eu.attempt("topic create bids -p 2"));
    os::sleep(kSecond);
  }

  const Operator eu, centre;
};

void first_records_of_an_empty_mirror_expire(Site& site) {
  Owing platform(site);
  platform.begin();
  site.kill(Platform::nodes("central"));
  platform.eu.produce("orders", Range{0, 110});
  platform.eu.tool("topic trim-prefix orders -o 100 --no-confirm");
  platform.start("central");
  EVENTUALLY(says(platform.run("status"), 1, {"the source deleted offsets 0 to 99"}));
  EXPECT(says(platform.run("verify"), 1, {"orders-0: missing offsets 0 to 99"}));
  platform.link()["flows"][1]["lost"] = "gap";
  EXPECT(says(platform.run("apply"), 0));
  platform.centre.expect_records("eu.orders", Range{100, 110});
  platform.deploy("central");
  EXPECT(says(platform.run("verify"), 1, {"orders-0: missing offsets 0 to 99"}));
}

void mirror_archives_what_its_source_trims(Site& site) {
  Owing platform(site);
  platform.use_archive();
  platform.description["archive"]["interval.ms"] = 3'600'000;
  platform.begin();
  platform.eu.produce("orders", Range{0, 100});
  platform.centre.expect_records("eu.orders", Range{0, 100});
  platform.eu.tool("topic trim-prefix orders -o 100 --no-confirm");
  platform.eu.produce("orders", Range{100, 101});
  platform.centre.expect_records("eu.orders", Range{100, 101});
  const Words archived = stored_segments("eu.orders");
  EXPECT(!archived.empty() && offsets_of(archived.front()).first == 0);
  EXPECT(says(platform.centre.attempt("archive verify eu.orders"), 0));
}

void older_records_than_the_flow_are_not_owed(Site& site) {
  Owing platform(site);
  const Json flows = std::exchange(platform.link()["flows"], Json::array({platform.link()["flows"][0]}));
  platform.begin();
  platform.eu.produce("orders", Range{0, 110});
  platform.eu.tool("topic trim-prefix orders -o 100 --no-confirm");
  platform.link()["flows"] = flows;
  EXPECT(says(platform.run("apply"), 0));
  platform.centre.expect_records("eu.orders", Range{100, 110});
  EXPECT(says(platform.run("verify", "--deep"), 0));
}

void topics_come_and_go_while_the_link_is_away(Site& site) {
  Owing platform(site);
  platform.link()["flows"][0]["topics"] = "bids.*";
  platform.use_archive();
  platform.begin();
  platform.eu.produce("bids", {"0", "loss"});
  platform.arrive(1);
  os::sleep(6 * kSecond);
  platform.set_link("pause");
  platform.eu.tool("topic create bids-short bids-trimmed -p 1");
  os::sleep(kSecond);  // for the upload of their settings
  for (const char* topic : {"bids", "bids-short", "bids-trimmed"}) platform.eu.produce(topic, Range{10, 20});
  platform.eu.tool("topic trim-prefix bids-trimmed -o 4 --no-confirm");
  platform.eu.tool("topic delete bids-short");
  platform.replace_bids();
  platform.set_link("resume");
  platform.arrive(7);
  EXPECT(says(platform.run("verify"), 1,
              {"bids-0: missing offsets 2 to 11", "bids-short-0: missing offsets 0 to 9",
               "bids-trimmed-0: missing offsets 0 to 3"}));
  EXPECT(has(platform.link_state().at("reason").get<std::string>(), "link waive eu"));
  EXPECT(says(platform.centre.attempt("link waive eu"), 0, {"bids may lack records of bids"}));
  EVENTUALLY(says(platform.run("verify", "--deep"), 0));
  EVENTUALLY(platform.link_state().at("notes").empty());
}

// Only an archive can tell that nothing came after the last copied record.
void replace_a_copied_topic(Site& site, bool has_archive) {
  Owing platform(site);
  if (has_archive) platform.use_archive();
  platform.begin();
  platform.eu.produce("bids", {"0", "loss"});
  platform.arrive(1);
  platform.eu.produce("bids", {"loss"});
  os::sleep(kSecond);
  platform.replace_bids();
  os::sleep(6 * kSecond);
  EXPECT(has_archive ? says(platform.run("verify"), 0)
                     : says(platform.run("verify"), 1, {"unchecked", "from offset 3 on"}));
  EXPECT(says(platform.run("verify", fmt::format("--from {}", wall_ms())), 0));
}
void copied_topic_is_replaced(Site& site) { replace_a_copied_topic(site, false); }
void copied_and_archived_topic_is_replaced(Site& site) { replace_a_copied_topic(site, true); }

void right_is_revoked(Site& site) {
  Owing platform(site);
  platform.link()["flows"][0]["topics"] = "bids|orders";
  platform.link()["flows"].erase(1);
  platform.use_acls();
  platform.begin();
  platform.eu.produce("orders", Range{0, 10});
  platform.arrive(10);
  platform.eu.tool("acl add nobody -o read --topic orders --force");
  EVENTUALLY(platform.link_state().at("state") == "degraded");
  platform.deploy("central");
  EVENTUALLY(has(platform.link_state().at("reason").get<std::string>(), "no longer shows its topic orders"));
  platform.eu.tool("acl remove nobody --topic orders --force");
  platform.eu.produce("orders", Range{10, 20});
  platform.arrive(20);
  EVENTUALLY(platform.link_state().at("state") == "running");
  EXPECT(says(platform.run("verify", "--deep"), 0));
}

void second_flow_into_one_topic(Site& site) {
  Owing platform(site);
  platform.begin();
  platform.link()["flows"].push_back({{"name", "losses"},
                                      {"topics", {"bids", "orders"}},
                                      {"mode", "gather"},
                                      {"into", "bids"},
                                      {"filter", R"(value =~ "loss")"}});
  EXPECT(says(platform.run("apply"), 0, {"warning", "flow losses does not copy bids into bids"}));
  EVENTUALLY(platform.link_state().at("state") == "degraded");
  EXPECT(says(platform.run("verify"), 1, {"flow losses copies none of its records"}));
  platform.link()["flows"][2]["exclude"] = "bids";
  EXPECT(says(platform.run("apply"), 0));
  EVENTUALLY(platform.run("status") && platform.run("verify"));
}

void idle_link_writes_no_metadata(Site& site) {
  Owing platform(site);
  platform.begin();
  os::sleep(5 * kSecond);
  const auto settings = [&] { return platform.centre.tool("config list --broker-defaults"); };
  const std::string before = settings();
  const auto written = [&] { return count_of(site.files(4).content("__cluster_metadata-0"), "tributary."); };
  const size_t records = written();
  EXPECT(has(before, "tributary.account.eu/bids/bids") && records > 0);
  platform.eu.produce("orders", Range{0, 10});
  os::sleep(2 * kMinute);
  EXPECT(settings() == before && written() == records);
}

bool is_marked(const std::string& file) {
  return !keys_with({file.substr(0, file.rfind('/')) + "/_SUCCESS"}).empty();
}

// Returns a file of the hour that waits for the bids of `us`.
std::string lose_contact_with_us(Site& site, const Owing& platform) {
  site.kill(Platform::nodes("central"));
  for (const char* region : {"us", "eu"}) write_hour(platform.at(region), "bids", 0);
  site.kill(Platform::nodes("us"));
  platform.start("central");
  EVENTUALLY(!keys_with({".avro"}).empty());
  const std::string file = keys_with({".avro"}).front();
  THROUGHOUT(10 * kSecond, !is_marked(file));
  status_says(platform.centre, 1, {"the hourly files of bids get no _SUCCESS", "link us"});
  double problems = 0;
  for (const int node : Platform::nodes("central"))
    problems += site.metric(node, R"(tributary_archive_problems{kind="hourly_source"})");
  EXPECT(problems == 1);
  return file;
}

void hour_waits_for_a_region(Site& site) {
  Owing platform(site, {"eu", "us"});
  platform.use_archive("bids");
  platform.begin();
  const std::string file = lose_contact_with_us(site, platform);
  site.start(Platform::nodes("us"));
  EVENTUALLY(is_marked(file));
  platform.set_link("pause", "eu");
  platform.set_link("pause", "us");
  EXPECT(says(platform.run("verify", "--deep"), 0) && platform.values("central", "bids").size() == 200);
}

void dead_region_is_waived(Site& site) {
  Owing platform(site, {"eu", "us"});
  platform.use_archive("bids");
  platform.begin();
  const std::string file = lose_contact_with_us(site, platform);
  EXPECT(says(platform.centre.attempt("link waive us --dry-run"), 0,
              {"get their _SUCCESS marker without its records"}));
  THROUGHOUT(3 * kSecond, !is_marked(file));
  platform.centre.tool("link waive us");
  EVENTUALLY(is_marked(file));
  platform.deploy("central");
  EXPECT(platform.link_state("us").at("is_waived") && has(platform.centre.tool("link list"), "waived at"));
  platform.start("us");
  platform.arrive(200);
  EVENTUALLY(platform.link_state("us").at("is_waived") == false);
}

void group_has_read_only_one_region(Site& site) {
  Owing platform(site, {"eu", "us"});
  platform.link().update({{"groups", "billing"}, {"group_sync_ms", 500}});
  platform.begin();
  platform.eu.produce("bids", Range{0, 10});
  platform.arrive(10);
  platform.at("us").produce("bids", Range{100, 200});
  platform.arrive(110);
  platform.eu.produce("bids", Range{10, 20});
  platform.arrive(120);
  platform.deploy("central");  // so that the log has to be searched
  platform.eu.tool("group seek billing --to end -t bids");
  const auto unread = [&] {
    const Offset at = platform.centre.committed("billing", "bids");
    return at < 0 ? Words{"none"}
                  : lines_of(platform.centre.tool(R"(consume bids -p 0 -o {}:end -f %v\n)", at));
  };
  EVENTUALLY(unread().size() == 110);
  THROUGHOUT(3 * kSecond, unread().front() == "100");
  platform.at("us").tool("group seek billing --to end -t bids");
  EVENTUALLY(unread().empty());
}

void waiver_skips_no_unread_record(Site& site) {
  Owing platform(site, {"eu", "us"});
  platform.link().update({{"groups", "billing"}, {"group_sync_ms", 500}});
  platform.begin();
  platform.at("us").produce("bids", Range{0, 5});
  platform.arrive(5);
  platform.eu.produce("bids", Range{5, 10});
  platform.arrive(10);
  platform.at("us").tool("group seek billing --to-offset 2 -t bids:0");
  platform.eu.tool("group seek billing --to end -t bids");
  const auto next = [&] {
    const Offset at = platform.centre.committed("billing", "bids");
    return at < 0 ? "none" : platform.centre.tool("consume bids -p 0 -o {}:end -n 1 -f %v", at);
  };
  EVENTUALLY(next() == "2");
  site.kill(Platform::nodes("us"));
  EVENTUALLY(platform.link_state("us").at("state") == "unreachable");
  platform.centre.tool("link waive us");
  THROUGHOUT(3 * kSecond, next() == "2");
  platform.deploy("central");
  THROUGHOUT(3 * kSecond, next() == "2");
}

void waiver_does_not_cover_a_source_that_answers(Site& site) {
  Owing platform(site);
  platform.begin();
  platform.centre.tool("topic alter-config bids --set max.message.bytes=2000");
  platform.eu.produce("bids", {std::string(5000, 'x')});
  EVENTUALLY(platform.link_state().at("failed") == 1);
  EXPECT(says(platform.centre.attempt("link waive eu"), 0, {"hourly files still wait"}));
  THROUGHOUT(2 * kSecond, platform.link_state().at("is_waived") == false);
}

void gathered_source_fails_back(Site& site) {
  Owing platform(site);
  platform.link()["flows"][0]["topics"] = "bids|orders";
  platform.begin();
  platform.centre.tool("link failover eu");
  EVENTUALLY(platform.centre.feed("own\n").attempt("produce eu.orders"));
  EVENTUALLY(platform.eu.attempt("link failback central"));
  EVENTUALLY(has(platform.centre.tool("link list"), "its source orders is failing back"));
  EXPECT(platform.link_state().at("state") == "degraded");
  EVENTUALLY(platform.eu.attempt("link promote central --topic orders"));
  platform.arrive(1);
  EVENTUALLY(platform.link_state().at("state") == "running");
}

void promotion_shows_without_the_source(Site& site) {
  Owing platform(site);
  platform.begin();
  site.kill(Platform::nodes("eu"));
  platform.deploy("central");
  platform.centre.tool("link failover eu");
  EVENTUALLY(has(platform.centre.tool("link describe eu"), "promoted"));
  EXPECT(platform.link_state().at("lag").is_null());
}

void mirror_becomes_a_gathered_topic(Site& site) {
  Owing platform(site);
  platform.begin();
  platform.eu.produce("orders", Range{0, 10});
  platform.centre.expect_records("eu.orders", Range{0, 10});
  platform.link()["flows"][1]["mode"] = "gather";
  platform.run("apply");
  platform.centre.tool("link failover eu --topic eu.orders");
  platform.eu.produce("orders", Range{10, 20});
  platform.centre.expect_records("eu.orders", Range{0, 20});
  EXPECT(says(platform.run("verify", "--deep"), 0));
}

void flow_began_at_the_end_by_mistake(Site& site) {
  Owing platform(site);
  platform.begin();
  platform.eu.produce("orders", Range{0, 10});
  platform.link()["flows"][0].update({{"topics", "bids|orders"}, {"start", "latest"}});
  EXPECT(says(platform.run("apply"), 0));
  os::sleep(7 * kSecond);
  EXPECT(says(platform.run("verify"), 0));
  platform.link()["flows"][0].erase("start");
  EXPECT(says(platform.run("apply"), 0));
  EXPECT(says(platform.run("verify"), 1, {"orders-0: missing offsets 0 to 9"}));
  platform.centre.tool("link rewind eu --flow wins --to-offset earliest");
  platform.arrive(10);
  EVENTUALLY(platform.run("verify", "--deep"));
}

void reading_the_archive_hides_no_earlier_loss(Site& site) {
  Owing platform(site);
  platform.link()["flows"][0]["topics"] = "bids.*";
  platform.use_archive();
  platform.begin();
  platform.set_link("pause");
  platform.eu.tool("topic create bids-late -p 1");
  platform.eu.produce("bids-late", Range{0, 10});
  platform.eu.tool("topic trim-prefix bids-late -o 4 --no-confirm");
  platform.set_link("resume");
  platform.arrive(6);
  EXPECT(has(platform.centre.tool("link list"), "had already deleted records when the link first saw it"));
  platform.link()["flows"][0]["archive"] = true;
  EXPECT(says(platform.run("apply"), 0));
  EXPECT(says(platform.run("verify"), 1, {"bids-late-0: missing offsets 0 to 3"}));
}

void source_of_a_mirror_is_deleted_early(Site& site) {
  Owing platform(site);
  platform.use_archive();
  platform.begin();
  platform.eu.produce("orders", Range{0, 10});
  platform.centre.expect_records("eu.orders", Range{0, 10});
  platform.set_link("pause");
  platform.eu.produce("orders", Range{10, 12});
  platform.eu.tool("topic delete orders");
  platform.set_link("resume");
  const Outcome loss = platform.run("verify");
  EXPECT(says(loss, 1, {"orders-0: missing offsets 10 to 11", "'tributary restore orders --topic-id"}));
  EXPECT(!has(loss.errors, "--into"));
  platform.eu.tool("restore orders --wait");
  platform.centre.expect_records("eu.orders", Range{0, 12});
  EVENTUALLY(platform.run("verify"));
}

void records_expire_while_their_mirror_has_another_topic(Site& site) {
  Owing platform(site);
  platform.begin();
  platform.eu.produce("orders", Range{0, 10});
  platform.centre.expect_records("eu.orders", Range{0, 10});
  platform.eu.tool("topic delete orders");
  platform.eu.tool("topic create orders -p 1");
  platform.eu.wait_until_healthy();
  platform.eu.produce("orders", Range{10, 20});
  platform.eu.tool("topic trim-prefix orders -p 0 -o 3 --no-confirm");
  EXPECT(says(platform.run("verify"), 1, {"orders-0: unchecked offsets 0 to 9"}));
}

// The deleted mirror waits for a restore, and its source is replaced meanwhile.
void source_is_deleted_while_its_mirror_is_missing(Site& site) {
  Owing platform(site);
  platform.use_archive();
  platform.link()["flows"][1]["retention_ms"] = -1;
  platform.begin();
  platform.eu.produce("orders", Range{0, 10});
  platform.centre.expect_records("eu.orders", Range{0, 10});
  platform.wait_until_archived("central");
  platform.eu.tool("topic trim-prefix orders -p 0 -o 3 --no-confirm");
  platform.centre.tool("topic delete eu.orders");
  EVENTUALLY(has(platform.run("status").errors, "tributary restore eu.orders"));
  platform.eu.produce("orders", Range{10, 12});
  platform.eu.tool("topic delete orders");
  os::sleep(3 * kSecond);
  platform.eu.tool("topic create orders -p 1");
  EVENTUALLY(platform.centre.attempt("topic describe eu.orders"));
  THROUGHOUT(3 * kSecond, says(platform.run("verify"), 1, {"orders-0: missing offsets 0 to 11"}));
  platform.centre.tool("link waive eu");
  EVENTUALLY(platform.run("verify"));
}

void files_of_a_gathered_topic_are_lost(Site& site) {
  Owing platform(site);
  platform.use_archive("bids");
  platform.begin();
  for (int round = 0; round < 3; ++round) {
    platform.eu.feed(fmt::format("{} <value-{}>\n", hour(3), round))
        .tool(R"(produce bids -p 0 -f '%d %v\n')");
    EVENTUALLY(std::ssize(hourly_rows()) == round + 1);
    platform.eu.produce("bids", {"loss"});
    os::sleep(8 * kSecond);  // for a position without records
  }
  lose(keys_with({".avro"}));
  platform.centre.tool("archive rewrite-hourly");
  EXPECT(hourly_rows().size() == 3);
}

void failback_names_groups_that_stay_behind(Site& site) {
  Owing platform(site);
  platform.link()["exclude_groups"] = "billing";
  platform.begin();
  platform.eu.produce("orders", Range{0, 10});
  platform.eu.tool("group seek billing --to end -t orders");
  platform.centre.expect_records("eu.orders", Range{0, 10});
  platform.centre.tool("link promote eu");
  EVENTUALLY(says(platform.eu.attempt("link failback central --dry-run"), 0, {"consumer group billing"}));
}

void promotion_waits_for_a_group_that_is_hidden(Site& site) {
  site[7].settings.insert(
      {{"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
       {"allow.everyone.if.no.acl.found", "true"}});
  site.form();
  site.start_alone(7);
  const Operator region = site.via(7), centre = site.via({1, 2, 3});
  region.tool("topic create orders -p 1");
  region.produce("orders", Range{0, 10});
  for (const char* group : {"billing", "gone"}) region.tool("group seek {} --to end -t orders", group);
  centre.tool("link create eu --source {} --topic orders --group .*", site.address(7));
  EVENTUALLY(has(centre.tool("group list"), "billing") && has(centre.tool("group list"), "gone"));
  region.tool("group delete gone");
  region.tool("acl add User:other -o read -g billing");
  region.tool("acl add User:ANONYMOUS -o all --cluster");
  region.tool("acl add User:ANONYMOUS -o describe --cluster --deny --force");
  EVENTUALLY(has(centre.tool("link describe eu"), "group billing at the source: GROUP_AUTHORIZATION_FAILED"));
  centre.tool("link promote eu");
  os::sleep(20 * kSecond);
  EXPECT(!has(centre.tool("link describe eu"), "promoted"));
  centre.tool("link alter eu --source {} --topic orders --group gone", site.address(7));
  EVENTUALLY(has(centre.tool("link describe eu"), "promoted"));
}

void status_names_a_group_that_is_hidden(Site& site) {
  Owing platform(site);
  platform.use_acls();
  platform.link()["groups"] = "billing";
  platform.begin();
  platform.eu.produce("orders", Range{0, 10});
  platform.eu.tool("group seek billing --to end -t orders");
  EVENTUALLY(has(platform.centre.tool("group list"), "billing"));
  platform.eu.tool("acl add User:other -o read -g billing --force");
  const char* fault = "consumer group offsets are not copied";
  EVENTUALLY(has(platform.run("status").output, fault));
  EXPECT(says(platform.run("status", "--strict"), 1, {fault}));
  EXPECT(says(platform.centre.attempt("link promote eu --dry-run"), 0, {fault}));
}

void promotion_names_a_group_with_members_here(Site& site) {
  Owing platform(site);
  platform.link()["groups"] = "billing";
  platform.begin();
  const auto warns = [&] {
    return has(platform.centre.attempt("link promote eu --dry-run").errors, "offsets of billing");
  };
  EXPECT(!warns());
  platform.centre.begin("consume bids -g billing");
  EVENTUALLY(warns());
}

void records_are_replayed_during_a_move(Site& site) {
  Owing platform(site);
  platform.link()["flows"].push_back(
      {{"name", "all"}, {"topics", "orders"}, {"mode", "gather"}, {"into", "all"}});
  platform.begin();
  const Operator &eu = platform.eu, &centre = platform.centre;
  centre.tool("topic create held -p 1");
  centre.produce("held", Range{0, 10});
  EXPECT(says(centre.attempt("replay held --into eu.orders"), 2, {"read-only mirror"}));
  centre.tool("link promote eu");
  EVENTUALLY(has(centre.tool("link describe eu"), "promoted"));
  centre.tool("replay held --into eu.orders --wait");
  EVENTUALLY(eu.attempt("link failback central"));
  eu.expect_records("orders", Range{0, 10});
  EVENTUALLY(has(centre.attempt("link failback eu").errors, "eu.orders is unchanged"));
  EXPECT(!has(centre.attempt("link failback eu").errors, "all is unchanged"));
  EVENTUALLY(eu.attempt("link promote central"));
  centre.expect_records("all", Range{0, 10});
}

void failback_of_a_trimmed_copy(Site& site) {
  Owing platform(site);
  platform.begin();
  const Operator &eu = platform.eu, &centre = platform.centre;
  eu.produce("orders", Range{0, 10});
  centre.expect_records("eu.orders", Range{0, 10});
  EXPECT(says(centre.attempt("topic trim-prefix eu.orders -o 4 --no-confirm"), 0, {"original topic orders"}));
  centre.tool("link promote eu");
  EVENTUALLY(has(centre.tool("link describe eu"), "promoted"));
  EVENTUALLY(says(eu.attempt("link failback central --dry-run"), 0, {"would be saved in orders.kept-1"}));
  EXPECT(eu.json("link failback central --dry-run").at(0).at("trimmed_offsets") == 4);
  eu.tool("topic trim-prefix orders -o 4 --no-confirm");
  EXPECT(!has(eu.attempt("link failback central --dry-run").errors, "kept"));
  centre.tool("topic trim-prefix eu.orders -o 5 --no-confirm");
  EXPECT(says(eu.attempt("link failback central --lossless"), 1, {"has trimmed"}));
  EXPECT(says(eu.attempt("link failback central"), 0, {"orders.kept-1"}));
  eu.expect_records("orders.kept-1", Range{4, 5});
  EVENTUALLY(eu.tool("consume orders -o start:end -n 1 -f %o") == "5");
  EXPECT(says(eu.attempt("link failback central --topic orders"), 1, {"already a mirror"}));
}

void failback_of_a_copy_that_was_trimmed_after_the_common_end(Site& site) {
  Owing platform(site);
  platform.begin();
  const Operator &eu = platform.eu, &centre = platform.centre;
  centre.tool("link promote eu");
  EVENTUALLY(has(centre.tool("link describe eu"), "promoted"));
  centre.produce("eu.orders", Range{0, 10});
  centre.tool("topic trim-prefix eu.orders -o 7 --no-confirm");
  EVENTUALLY(eu.attempt("link failback central"));
  eu.expect_records("orders", Range{7, 10});
}

void failback_cannot_read_the_trims(Site& site) {
  Owing platform(site);
  platform.begin();
  const Operator &eu = platform.eu, &centre = platform.centre;
  eu.produce("orders", Range{0, 10});
  centre.expect_records("eu.orders", Range{0, 10});
  centre.tool("link promote eu");
  EVENTUALLY(has(centre.tool("link describe eu"), "promoted"));
  EVENTUALLY(eu.attempt("link failback central --dry-run"));
  centre.tool("topic trim-prefix eu.orders -o 4 --no-confirm");
  site.kill(Platform::nodes("central"));
  EXPECT(says(eu.attempt("link failback central --dry-run"), 0, {"cannot determine"}));
  EXPECT(says(eu.attempt("link failback central"), 1, {"cannot determine", "Nothing was changed"}));
  EXPECT(eu.json("link failback central --dry-run").at(0).at("trimmed_offsets").is_null());
  platform.deploy_unhealthy("eu");
  EVENTUALLY(says(eu.attempt("link failback central"), 1, {"no topic that can", "link is unreachable"}));
  platform.start("central");
  EVENTUALLY(eu.attempt("link failback central"));
  eu.expect_records("orders.kept-1", Range{0, 4});
}

void failback_of_a_topic_that_was_trimmed_here(Site& site) {
  Owing platform(site);
  platform.begin();
  const Operator& centre = platform.centre;
  centre.tool("link promote eu");
  EVENTUALLY(has(centre.tool("link describe eu"), "promoted"));
  centre.produce("eu.orders", Range{0, 10});
  centre.tool("topic trim-prefix eu.orders -o end --no-confirm");
  centre.produce("eu.orders", Range{10, 13});
  EVENTUALLY(centre.attempt("link failback eu --topic eu.orders --dry-run"));
  EXPECT(centre.json("link failback eu --topic eu.orders --dry-run").at(0).at("cut_records") == 3);
}

void begin_with_archive(Owing& platform, int interval_ms) {
  platform.use_archive();
  platform.description["archive"]["interval.ms"] = interval_ms;
  platform.begin();
}

void delete_and_restore(const Operator& cluster, const char* topic) {
  cluster.tool("topic delete {}", topic);
  os::sleep(kSecond);  // for the last upload
  cluster.tool("restore {} --wait", topic);
}

// The archive hears of the promotion only after an interval, but gets the last records at the deletion.
void topic_is_restored_right_after_its_failback(Site& site) {
  Owing platform(site);
  begin_with_archive(platform, 20'000);
  const Operator &eu = platform.eu, &centre = platform.centre;
  eu.produce("orders", Range{0, 10});
  centre.expect_records("eu.orders", Range{0, 10});
  centre.tool("link promote eu");
  EVENTUALLY(eu.attempt("link failback central"));
  const auto manifests = [&] { return keys_with({platform.id_of("eu"), "/orders/", "topic-"}).size(); };
  const size_t before = manifests();
  EVENTUALLY(manifests() > before);
  eu.tool("link promote central");
  EVENTUALLY(centre.attempt("link failback eu"));
  eu.produce("orders", Range{10, 20});
  centre.expect_records("eu.orders", Range{0, 20});
  delete_and_restore(eu, "orders");
  eu.produce("orders", Range{20, 30});
  centre.expect_records("eu.orders", Range{0, 30});
}

void mirror_is_restored_right_after_its_source(Site& site) {
  Owing platform(site);
  begin_with_archive(platform, 60'000);
  const Operator &eu = platform.eu, &centre = platform.centre;
  eu.produce("orders", Range{0, 10});
  os::sleep(70 * kSecond);  // both archives have the topic
  delete_and_restore(eu, "orders");
  eu.produce("orders", Range{10, 20});
  centre.expect_records("eu.orders", Range{0, 20});
  platform.set_link("pause");  // or it would create the mirror again
  delete_and_restore(centre, "eu.orders");
  platform.set_link("resume");
  eu.produce("orders", Range{20, 30});
  centre.expect_records("eu.orders", Range{0, 30});
}

void files_of_a_late_hour_are_lost(Site& site) {
  Owing platform(site);
  platform.use_archive("eu.orders");
  platform.begin();
  std::string lines;
  for (int i = 0; i < 200; ++i) lines += fmt::format("{} <value-{}>\n", hour(i < 100 ? 5 : 3), i);
  platform.eu.feed(lines).tool(R"(produce orders -f '%d %v\n')");
  EVENTUALLY(hourly_rows().size() == 200 && platform.run("verify"));
  const Objects lost = lose({keys_with({".avro"}).front()});
  EXPECT(says(platform.run("verify"), 1, {"missing offsets 100 to 199"}));
  EXPECT(has(platform.centre.tool("archive rewrite-hourly --dry-run"), lost.begin()->first));
  EXPECT(hourly_rows().size() == 100);
  EXPECT(has(platform.centre.tool("archive rewrite-hourly eu.orders"), "WRITTEN"));
  EXPECT(object_at(lost.begin()->first) == lost.begin()->second && says(platform.run("verify", "--deep"), 0));
  EXPECT(has(platform.centre.tool("archive rewrite-hourly"), "no file was written"));

  lose({lost.begin()->first});
  platform.cluster("central")["archive"]["hourly"]["layout"] = "hive";
  platform.render();
  platform.deploy("central");
  EXPECT(says(platform.centre.attempt("archive rewrite-hourly"), 1,
              {"does not follow the current naming scheme"}));
  EXPECT(hourly_rows().size() == 100);
}

void lost_files_follow_the_end_of_the_range(Site& site) {
  Owing platform(site);
  platform.use_archive("eu.orders");
  platform.begin();
  for (const int number : {5, 3, 7}) {
    platform.eu.feed(fmt::format("{} <value-{}>\n", hour(number), number))
        .tool(R"(produce orders -f '%d %v\n')");
    EVENTUALLY(std::ranges::count(hourly_rows(), number) == 1);
  }
  for (const char* depth : {"", "--deep"}) {
    const std::string range = fmt::format("--from {} --to {} {}", hour(3), hour(4), depth);
    EVENTUALLY(platform.run("verify", range));
    lose(keys_with({".avro"}));
    const Outcome verified = platform.run("verify", range + " --output json");
    EXPECT(verified.code == 1 && verified.json().at("missing") == 1);
    platform.centre.tool("archive rewrite-hourly {}", range);
    EXPECT(hourly_rows() == Ids{3});
  }
}

void verify_waits_once_for_the_store(Site& site) {
  Owing platform(site);
  for (int i = 0; i < 15; ++i)
    platform.cluster("central")["topics"][fmt::format("orders-{}", i)] = {{"partitions", 1}};
  platform.use_archive("orders-.*");
  platform.begin();
  overload();
  const Outcome done = platform.run("verify", "", kMinute);
  EXPECT(says(done, 1, {"orders-14: unchecked", "topics that the source has deleted"}));
}

const Subject kSubject("owed-copies", {SCENARIO(first_records_of_an_empty_mirror_expire),
                                       SCENARIO(older_records_than_the_flow_are_not_owed),
                                       SCENARIO(topics_come_and_go_while_the_link_is_away),
                                       SCENARIO(copied_topic_is_replaced),
                                       SCENARIO(copied_and_archived_topic_is_replaced),
                                       SCENARIO(right_is_revoked),
                                       SCENARIO(second_flow_into_one_topic),
                                       SCENARIO(idle_link_writes_no_metadata),
                                       SCENARIO(hour_waits_for_a_region),
                                       SCENARIO(dead_region_is_waived),
                                       SCENARIO(group_has_read_only_one_region),
                                       SCENARIO(waiver_skips_no_unread_record),
                                       SCENARIO(waiver_does_not_cover_a_source_that_answers),
                                       SCENARIO(gathered_source_fails_back),
                                       SCENARIO(promotion_shows_without_the_source),
                                       SCENARIO(mirror_becomes_a_gathered_topic),
                                       SCENARIO(flow_began_at_the_end_by_mistake),
                                       SCENARIO(reading_the_archive_hides_no_earlier_loss),
                                       SCENARIO(source_of_a_mirror_is_deleted_early),
                                       SCENARIO(records_expire_while_their_mirror_has_another_topic),
                                       SCENARIO(source_is_deleted_while_its_mirror_is_missing),
                                       SCENARIO(files_of_a_gathered_topic_are_lost),
                                       SCENARIO(failback_names_groups_that_stay_behind),
                                       SCENARIO(promotion_waits_for_a_group_that_is_hidden),
                                       SCENARIO(promotion_names_a_group_with_members_here),
                                       SCENARIO(records_are_replayed_during_a_move),
                                       SCENARIO(failback_of_a_trimmed_copy),
                                       SCENARIO(mirror_is_restored_right_after_its_source),
                                       SCENARIO(topic_is_restored_right_after_its_failback),
                                       SCENARIO(failback_cannot_read_the_trims),
                                       SCENARIO(failback_of_a_topic_that_was_trimmed_here),
                                       SCENARIO(failback_of_a_copy_that_was_trimmed_after_the_common_end),
                                       SCENARIO(files_of_a_late_hour_are_lost),
                                       SCENARIO(lost_files_follow_the_end_of_the_range),
                                       SCENARIO(status_names_a_group_that_is_hidden),
                                       SCENARIO(mirror_archives_what_its_source_trims),
                                       SCENARIO(verify_waits_once_for_the_store)});

}  // namespace
}  // namespace tributary::sim::daemon::owed_copies
