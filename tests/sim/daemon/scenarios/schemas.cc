// The schema registry in a cluster, and between regions.
#include <fstream>

#include "os/network.h"
#include "scenarios/archived.h"
#include "scenarios/platform.h"
#include "scenarios/schema_calls.h"

namespace tributary::sim::daemon::schemas {
namespace {

int any_node() { return 1 + static_cast<int>(os::chance().below(3)); }

void form(Site& site) {
  site.settings["schema.registry.listen"] = "0.0.0.0:8081";
  site.form();
}

void begin(Platform& platform) {
  int range = 0;
  for (Json& cluster : platform.description.at("clusters")) cluster["schema_ids"] = ++range;
  platform.link()["flows"][0]["filter"] = R"(json("/event") == "win")";
  platform.begin();
}

// Each writer reads on another node what it has written.
void writers_on_all_brokers_with_kills(Site& site) {
  form(site);
  std::map<int, int> number_of_id;
  int next = 0;
  bool goes_on = true;
  std::vector<os::Thread*> writers;
  for (const int node : {1, 1, 2, 3}) {
    writers.push_back(&os::start_thread(os::current_process(), [&, node] {
      while (goes_on) {
        os::sleep(20 * kMillisecond);
        const int number = next++, id = register_schema(site, node, fmt::format("s{}", number % 2), number);
        if (id == 0) continue;
        EXPECT(number_of_id.emplace(id, number).second);
        const Json uses = call_registry(site, any_node(), "GET", fmt::format("/schemas/ids/{}/versions", id));
        EXPECT(uses.is_array() ? uses.size() == 1 : uses != 40403);
      }
    }));
  }
  for (int round = 0; round < 3; ++round) {
    const size_t before = number_of_id.size();
    EVENTUALLY(number_of_id.size() > before + 10);
    const int node = round == 1 ? any_node() : site.partition("_schemas").leader;
    site.kill({node});
    os::sleep(kSecond);
    site.start({node});
    site.wait_until_healthy();
  }
  goes_on = false;
  for (os::Thread* writer : writers) os::join(*writer);
  for (const auto& [id, number] : number_of_id) EXPECT(number_of_schema(site, any_node(), id) == number);
  for (const char* subject : {"s0", "s1"}) {
    const Json versions = call_registry(site, 1, "GET", fmt::format("/subjects/{}/versions", subject));
    EXPECT(versions.back() == versions.size());
  }
}

void deletion_is_seen_everywhere(Site& site) {
  form(site);
  const int id = register_schema(site, 1, "s", 7);
  EXPECT(call_registry(site, 2, "DELETE", "/subjects/s").is_array());
  EXPECT(number_of_schema(site, 3, id) == 7);
  EXPECT(call_registry(site, 1, "DELETE", "/subjects/s?permanent=true").is_array());
  EXPECT(number_of_schema(site, 3, id) == -1);
}

void topic_is_protected_and_may_have_foreign_records(Site& site) {
  form(site);
  const int id = register_schema(site, 1, "s", 7);
  says(site.attempt("topic delete _schemas"), 1, {"cannot be decoded"});
  says(site.attempt("config set --topic _schemas cleanup.policy=delete"), 1, {"holds the schemas"});
  says(site.attempt("config set --topic _schemas schema.validation.value=subject"), 1, {"holds the schemas"});
  says(site.attempt("topic add-partitions _schemas -n 1"), 1, {"only one partition"});
  site.produce_with_keys("_schemas", {"no", "schema"});
  EXPECT(register_schema(site, 2, "s", 8) == id + 1);
  EXPECT(site.metric(2, "tributary_schema_skipped_records") == 2);
}

void copied_schemas_cannot_be_trimmed(Site& site) {
  Platform platform(site, {"eu"});
  begin(platform);
  const int id = register_schema(site, 1, "bids-value", 7);
  EVENTUALLY(number_of_schema(site, 4, id) == 7);
  const Operator central = platform.at("central");
  EXPECT(says(central.attempt("topic trim-prefix _schemas.eu -o end --no-confirm"), 1, {"POLICY_VIOLATION"}));
  EXPECT(says(central.attempt("topic delete _schemas.eu --dry-run"), 0, {"could no longer be decoded"}));
}

void rewritten_file_lacks_a_deleted_schema(Site& site) {
  use_hourly_files(site, "orders");
  form(site);
  site.tool("topic create orders -p 1");
  wire::BatchBuilder batch({});
  const std::string value = value_with_schema(register_schema(site, 1, "orders-value", 1), "win");
  batch.append(hour(3), std::nullopt, as_bytes(value));
  EXPECT(produce_at_leader(site.cluster, {"orders", 0}, batch.build()).error == ErrorCode::kNone);
  EVENTUALLY(keys_with({".avro"}).size() == 1);
  const std::string file = keys_with({".avro"}).front();
  EVENTUALLY(!keys_with({file.substr(0, file.rfind('/')), "_SUCCESS"}).empty());
  const auto rewrite_warns = [&] {
    lose(keys_with({".avro"}));
    const Outcome outcome = site.attempt("archive rewrite-hourly");
    EXPECT(says(outcome, 0) && has(outcome.output, "WRITTEN"));
    return has(outcome.errors, "without typed fields");
  };
  EXPECT(!rewrite_warns());
  for (const char* path : {"/subjects/orders-value", "/subjects/orders-value?permanent=true"})
    EXPECT(call_registry(site, 1, "DELETE", path).is_array());
  EVENTUALLY(rewrite_warns());
}

void known_ids_are_served_without_the_topic(Site& site) {
  site.make_brokers({4});
  site.settings["schema.registry.listen"] = "0.0.0.0:8081";
  site.form({1, 2, 3, 4});
  const int id = register_schema(site, 4, "s", 7);
  site.place("_schemas", {1, 2, 3});
  EXPECT(number_of_schema(site, 4, id) == 7);
  site.pause({1, 2, 3});
  os::sleep(kSecond);
  EXPECT(number_of_schema(site, 4, id) == 7);
  EXPECT(call_registry(site, 4, "GET", fmt::format("/schemas/ids/{}", id + 1)) == 50002);
  site.resume({1, 2, 3});
  EVENTUALLY(register_schema(site, 4, "s", 8) == id + 1);
}

void topic_demands_a_schema(Site& site) {
  form(site);
  site.tool("topic create bids -p 1 -c schema.validation.value=subject");
  const int leader = site.partition("bids").leader, other = others(leader).first;
  const auto outcome = [&](const std::string& value) { return produce_value(site, leader, "bids", value); };
  const int foreign = register_schema(site, other, "other-value", 0);
  for (int number = 1; number < 5; ++number)  // the leader has not read them yet
    EXPECT(outcome(value_with_schema(register_schema(site, other, "bids-value", number), "win")) ==
           ErrorCode::kNone);
  for (const std::string& value :
       {std::string("text"), value_with_schema(99, "win"), value_with_schema(foreign, "win")})
    EXPECT(outcome(value) == ErrorCode::kInvalidRecord);
  site.tool("config set --topic bids schema.validation.value=registered");
  EVENTUALLY(outcome(value_with_schema(foreign, "win")) == ErrorCode::kNone);
  EXPECT(site.partition("bids").end == 5);
}

void no_registry_no_demand(Site& site) {
  site.form();
  says(site.attempt("topic create bids -c schema.validation.value=subject"), 1, {"schema.registry.listen"});
  EXPECT(call_registry(site, 1, "GET", "/subjects") == 0);
}

void regions_register_while_cut_off(Site& site) {
  Platform platform(site, {"eu", "us"});
  begin(platform);
  for (const int from : {1, 2, 3, 7, 8, 9})
    for (const int to : Platform::nodes("central")) site.cut(from, to);
  std::map<int, int> number_of_id;
  for (const int node : {1, 7}) {
    const int id = register_schema(site, node, "bids-value", node);
    number_of_id[id] = node;
    for (const char* event : {"loss", "win", "loss"})
      EXPECT(produce_value(site, node, "bids", value_with_schema(id, event)) == ErrorCode::kNone);
  }
  os::heal_network();
  EVENTUALLY(schema_ids_in(platform.at("central"), "bids").size() == 2);
  for (const int id : schema_ids_in(platform.at("central"), "bids")) {
    EXPECT(number_of_schema(site, 5, id, "bids-value") == number_of_id.at(id));
    EXPECT(number_of_schema(site, 6, id) == number_of_id.at(id));
  }
  EXPECT(call_registry(site, 4, "GET", "/contexts") == Json({".", ".eu", ".us"}));
  EXPECT(says(platform.run("status", "--strict"), 0));
  EXPECT(says(platform.run("verify", "--deep"), 0));
}

// The centre has no registry, and so no copy of the schemas.
void filter_asks_the_source(Site& site) {
  Platform platform(site);
  platform.cluster("eu")["schema_ids"] = 1;
  platform.link()["flows"][0]["filter"] = R"(json("/event") == "win")";
  platform.begin();
  const int id = register_schema(site, 1, "bids-value", 1);
  for (const std::string& value :
       {value_with_schema(id, "loss"), value_with_schema(7, "win"), value_with_schema(id, "win")})
    EXPECT(produce_value(site, 1, "bids", value) == ErrorCode::kNone);
  EVENTUALLY(schema_ids_in(platform.at("central"), "bids") == Ids{id});
  EXPECT(says(platform.run("verify", "--deep"), 0));
}

void pattern_for_all_topics_spares_the_own_schemas(Site& site) {
  Platform platform(site);
  platform.link()["flows"][1] = {{"name", "all"}, {"topics", ".*"}, {"exclude", "bids"}};
  begin(platform);
  const int id = register_schema(site, 1, "orders-value", 1);
  EVENTUALLY(number_of_schema(site, 4, id) == 1);
  os::sleep(2 * kSecond);
  EXPECT(register_schema(site, 4, "own-value", 2) > 0);
  EXPECT(says(platform.run("status", "--strict"), 0));
  EXPECT(says(platform.run("verify"), 0));
}

void described_schemas_are_applied(Site& site) {
  Platform platform(site);
  Json& schemas = platform.cluster("eu")["schemas"];
  schemas["a-kind"] = {{"schema", R"({"type":"enum","name":"Kind","symbols":["win"]})"}};
  schemas["bids-value"] = {{"schema", R"({"type":"array","items":"Kind"})"},
                           {"references", {{"Kind", "a-kind"}}},
                           {"compatibility", "full"}};
  begin(platform);
  const auto differs = [&] { return platform.run("status", "--strict").code != 0; };
  EXPECT(differs());
  EXPECT(has(platform.run("apply", "--dry-run").output, "3 of 3 differences would be applied"));
  EXPECT(says(platform.run("apply"), 0) && !differs());
  EXPECT(call_registry(site, 2, "GET", "/config/bids-value").at("compatibilityLevel") == "FULL");
  schemas["bids-value"]["schema"] = R"({"type":"map","values":"Kind"})";
  says(platform.run("apply"), 1, {"bids-value", "cannot read"});
}

// The copy of the schemas cannot be committed, because it demands more replicas than it has.
void records_wait_for_their_schema(Site& site) {
  Platform platform(site);
  begin(platform);
  const Operator centre = platform.at("central");
  const auto send = [&](int id) {
    EXPECT(produce_value(site, 1, "orders", value_with_schema(id, "new")) == ErrorCode::kNone);
  };
  const int first = register_schema(site, 1, "orders-value", 1);
  send(first);
  send(12345);  // only looks like an id
  EVENTUALLY(schema_ids_in(centre, "eu.orders") == Ids{first, 12345});
  centre.tool("config set --topic _schemas.eu min.insync.replicas=3");
  const int stopped = centre.partition("_schemas.eu").leader == 4 ? 5 : 4;
  site.stop({stopped});
  const int second = register_schema(site, 1, "orders-value", 2);
  send(first);
  send(second);
  EVENTUALLY(
      has(centre.attempt("link describe eu").output, fmt::format("waiting for the schema {}", second)));
  EXPECT(schema_ids_in(centre, "eu.orders") == Ids{first, 12345, first});
  send(second);
  const auto lag = [&] {
    for (const Json link = centre.json("link describe eu"); const Json& one : link.at("partitions"))
      if (one.at("topic") == "eu.orders") return one.at("lag");
    return Json();
  };
  EVENTUALLY(lag() == 2);
  site.start({stopped});
  EVENTUALLY(schema_ids_in(centre, "eu.orders").back() == second);
  EXPECT(number_of_schema(site, 6, second, "eu.orders-value") == 2);
}

void records_wait_for_their_schema_on_a_second_link(Site& site) {
  site.settings["schema.registry.listen"] = "0.0.0.0:8081";
  for (const int node : {1, 4, 7}) site.start_alone(node);
  const Operator hub = site.via(4), last = site.via(7);
  const auto send = [&](int number) {
    const int id = register_schema(site, 1, "bids-value", number);
    EXPECT(produce_value(site, 1, "bids", value_with_schema(id, "win")) == ErrorCode::kNone);
    return id;
  };
  site.via(1).tool("topic create bids");
  const int first = send(1);
  hub.tool("link create eu --source {} --topic bids", site.address(1));
  std::ofstream("link.json") << fmt::format(
      R"({{"bootstrap": "{}", "flows": [{{"topics": "bids"}}, {{"topics": "_schemas[.].*", "mode": "gather"}}]}})",
      site.address(4));
  last.tool("link create hub --file link.json");
  EVENTUALLY(last.attempt("topic describe bids") && schema_ids_in(last, "bids") == Ids{first});
  EXPECT(number_of_schema(site, 7, first, "bids-value") == 1);
  last.tool("config set --topic _schemas.eu max.message.bytes=100");
  const int second = send(2);
  EVENTUALLY(has(last.attempt("link describe hub").output, fmt::format("waiting for the schema {}", second)));
  EXPECT(schema_ids_in(last, "bids") == Ids{first});
}

void restored_topic_owns_its_subject(Site& site) {
  site.settings["schema.registry.listen"] = "0.0.0.0:8081";
  use_bucket(site, "bids");
  site.start_alone();
  site.tool("topic create bids");
  const int id = register_schema(site, 1, "bids-value", 1);
  EXPECT(produce_value(site, 1, "bids", value_with_schema(id, "win")) == ErrorCode::kNone);
  EVENTUALLY(!stored_segments("bids").empty());
  site.tool("restore bids --into old-bids --wait");
  EVENTUALLY(call_registry(site, 1, "GET", "/subjects/old-bids-value/versions") == Json({1}));
  EXPECT(register_schema(site, 1, "old-bids-value", 1) == id);
}

void replay_compares_keys_by_their_schema(Site& site) {
  site.settings["schema.registry.listen"] = "0.0.0.0:8081";
  site.settings["schema.registry.id.range"] = "0";
  site.start_alone();
  site.tool("topic create orders");
  EXPECT(
      call_registry(site, 1, "POST", "/subjects/orders-key/versions", {{"schema", R"("string")"}}).at("id") ==
      1);
  wire::BatchBuilder batch({});
  for (const std::string region : {"eu-1", "us-1"})
    batch.append(wall_ms(), as_bytes(value_with_schema(1, region)), as_bytes(region));
  EXPECT(produce_at_leader(site.cluster, {"orders", 0}, batch.build()).error == ErrorCode::kNone);
  site.tool(R"(replay orders --into again --filter 'key == "eu-1"' --wait)");
  site.expect_records("again", {"eu-1"});
}

// The producers go on in the centre, register a version there, and come back.
void subjects_follow_a_failover_and_back(Site& site) {
  site.settings["schema.registry.listen"] = "0.0.0.0:8081";
  site[1].settings["schema.registry.id.range"] = "1";
  site[4].settings["schema.registry.id.range"] = "2";
  site.start_alone(1);
  site.start_alone(4);
  const Operator region = site.via(1), centre = site.via(4);
  const auto is_promoted = [](const Operator& cluster, const char* link) {
    return has(cluster.attempt("link describe {}", link).output, "promoted");
  };
  region.tool("topic create bids -c schema.validation.value=registered");
  const int first = register_schema(site, 1, "bids-value", 1);
  EXPECT(produce_value(site, 1, "bids", value_with_schema(first, "win")) == ErrorCode::kNone);
  centre.tool("link create eu --source {} --topic bids", site.address(1));
  EVENTUALLY(centre.attempt("topic describe bids") && schema_ids_in(centre, "bids") == Ids{first});
  centre.tool("link failover eu");
  EVENTUALLY(is_promoted(centre, "eu"));
  EXPECT(produce_value(site, 4, "bids", "no schema") == ErrorCode::kInvalidRecord);
  const int second = register_schema(site, 4, "bids-value", 2);
  EXPECT(produce_value(site, 4, "bids", value_with_schema(second, "win")) == ErrorCode::kNone);
  region.tool("link create centre --source {} --topic bids", site.address(4));
  EVENTUALLY(region.attempt("link failback centre"));
  EVENTUALLY(schema_ids_in(region, "bids") == Ids{first, second});
  region.tool("link promote centre");
  EVENTUALLY(is_promoted(region, "centre"));
  EVENTUALLY(call_registry(site, 1, "GET", "/subjects/bids-value/versions") == Json({1, 2}));
  EXPECT(call_registry(site, 1, "GET", "/subjects/bids-value/versions/2").at("id") == second);
}

void begin_with_copied_schema(Site& site) {
  Platform platform(site);
  begin(platform);
  const int first = register_schema(site, 1, "orders-value", 1);
  EVENTUALLY(number_of_schema(site, 4, first) == 1);
}

void promote(const Operator& cluster, const char* link) {
  EVENTUALLY(cluster.attempt("link promote {}", link));
  EVENTUALLY(has(cluster.tool("link describe {}", link), "promoted"));
}

// No record is written, so both promotions end at the same offsets.
void second_failover_adopts_new_subjects(Site& site) {
  const Operator region = site.via(Platform::nodes("eu")), centre = site.via(Platform::nodes("central"));
  begin_with_copied_schema(site);
  promote(centre, "eu");
  EVENTUALLY(region.attempt("link failback central"));
  promote(region, "central");
  EVENTUALLY(centre.attempt("link failback eu"));
  const int key = register_schema(site, 1, "orders-key", 2);
  EVENTUALLY(number_of_schema(site, 4, key) == 2);
  promote(centre, "eu");
  const auto has_key = [&] {
    return call_registry(site, 4, "GET", "/subjects/eu.orders-key/versions") == Json({1});
  };
  EVENTUALLY(has_key());
  THROUGHOUT(3 * kSecond, has_key());
}

void failback_reports_versions_that_were_never_compared(Site& site) {
  const Operator region = site.via(Platform::nodes("eu")), centre = site.via(Platform::nodes("central"));
  begin_with_copied_schema(site);
  centre.tool("link failover eu");
  EVENTUALLY(has(centre.tool("link describe eu"), "promoted"));
  const int in_centre = register_schema(site, 4, "eu.orders-value", 2);
  EVENTUALLY(number_of_schema(site, 1, in_centre) == 2 && region.attempt("link failback central --dry-run"));
  EXPECT(!has(region.attempt("link failback central --dry-run").errors, "orders-value"));
  const int in_region = register_schema(site, 1, "orders-value", 3);
  for (const int node : {1, 4}) {
    register_schema(site, node, "shop.Same", 4);
    register_schema(site, node, "shop.Fee", 4 + node);
  }
  EVENTUALLY(has(region.attempt("link failback central --dry-run").errors, "new versions of shop.Fee"));
  EXPECT(!has(region.attempt("link failback central --dry-run").errors, "shop.Same"));
  EXPECT(says(region.attempt("link failback central"), 0,
              {"both clusters have new versions of orders-value", fmt::format("ID {} here", in_region),
               fmt::format("ID {} in the other", in_centre)}));
}

// The region has a version that the centre never got, and the centre deletes subjects meanwhile.
void failback_reports_versions_that_outlive_a_deletion(Site& site) {
  const Operator region = site.via(Platform::nodes("eu")), centre = site.via(Platform::nodes("central"));
  begin_with_copied_schema(site);
  register_schema(site, 1, "orders-key", 2);
  const int shared = register_schema(site, 1, "shop.Fee", 3);
  EVENTUALLY(number_of_schema(site, 4, shared) == 3);
  promote(centre, "eu");
  EVENTUALLY(has(call_registry(site, 4, "GET", "/subjects").dump(), R"("shop.Fee")"));  // adopted
  const int lost = register_schema(site, 1, "orders-value", 4);
  for (const char* subject : {"eu.orders-key", "eu.orders-value", "shop.Fee"})
    centre.tool("schema delete {}", subject);
  const int last = register_schema(site, 4, "last", 5);
  EVENTUALLY(number_of_schema(site, 1, last) == 5 && region.attempt("link failback central --dry-run"));
  const Words warnings = {fmt::format("orders-value keeps version 2 (ID {}) in this cluster", lost),
                          fmt::format("shop.Fee keeps version 1 (ID {}) in this cluster", shared)};
  const Outcome failback = region.attempt("link failback central");
  EXPECT(says(failback, 0, warnings) && !has(failback.errors, "orders-key"));
  EVENTUALLY(says(region.attempt("link promote central"), 0, warnings));
  EVENTUALLY(call_registry(site, 1, "GET", "/subjects/orders-value/versions") == Json({2}));
  EVENTUALLY(!has(call_registry(site, 1, "GET", "/subjects").dump(), R"("orders-key")"));
}

void failback_reports_a_subject_that_was_deleted_permanently(Site& site) {
  const Operator region = site.via(Platform::nodes("eu")), centre = site.via(Platform::nodes("central"));
  begin_with_copied_schema(site);
  promote(centre, "eu");
  EVENTUALLY(has(call_registry(site, 4, "GET", "/subjects").dump(), R"("eu.orders-value")"));  // adopted
  call_registry(site, 4, "DELETE", "/subjects/eu.orders-value");
  call_registry(site, 4, "DELETE", "/subjects/eu.orders-value?permanent=true");
  const int last = register_schema(site, 4, "last", 5);
  EVENTUALLY(number_of_schema(site, 1, last) == 5 && region.attempt("link failback central --dry-run"));
  EXPECT(says(region.attempt("link failback central"), 0, {"orders-value keeps version 1"}));
}

// The clients are still in the centre after the first step of the failback.
void promotion_reports_versions_that_were_never_compared(Site& site) {
  const Operator region = site.via(Platform::nodes("eu")), centre = site.via(Platform::nodes("central"));
  begin_with_copied_schema(site);
  EXPECT(!has(centre.attempt("link promote eu").errors, "orders-value"));
  EVENTUALLY(has(centre.tool("link describe eu"), "promoted"));
  EVENTUALLY(has(call_registry(site, 4, "GET", "/subjects").dump(), R"("eu.orders-value")"));  // adopted
  register_schema(site, 1, "orders-value", 2);
  EVENTUALLY(region.attempt("link failback central"));
  const int late = register_schema(site, 4, "eu.orders-value", 3);
  EVENTUALLY(number_of_schema(site, 1, late) == 3);
  EVENTUALLY(says(region.attempt("link promote central --dry-run"), 0, {"new versions of orders-value"}));
  EXPECT(says(region.attempt("link failover central"), 0, {"new versions of orders-value"}));
}

// After a restart, a link knows no partitions until its source responds.
void failover_compares_versions_without_its_source(Site& site) {
  const Operator region = site.via(Platform::nodes("eu")), centre = site.via(Platform::nodes("central"));
  begin_with_copied_schema(site);
  promote(centre, "eu");
  EVENTUALLY(has(call_registry(site, 4, "GET", "/subjects").dump(), R"("eu.orders-value")"));  // adopted
  register_schema(site, 1, "orders-value", 2);
  EVENTUALLY(region.attempt("link failback central"));
  const int late = register_schema(site, 4, "eu.orders-value", 3);
  EVENTUALLY(number_of_schema(site, 1, late) == 3);
  EVENTUALLY(says(region.attempt("link promote central --dry-run"), 0, {"new versions of orders-value"}));
  site.kill({1, 2, 3, 4, 5, 6});
  site.start(Platform::nodes("eu"));
  region.wait_for_brokers(3);
  EVENTUALLY(says(region.attempt("link failover central --dry-run"), 0, {"new versions of orders-value"}));
}

void failback_reports_subjects_that_it_may_not_compare(Site& site) {
  Platform platform(site);
  platform.use_acls();
  begin(platform);
  const int first = register_schema(site, 1, "orders-value", 1);
  EVENTUALLY(number_of_schema(site, 4, first) == 1);
  const Operator region = platform.at("eu");
  promote(platform.at("central"), "eu");
  const int in_centre = register_schema(site, 4, "eu.orders-value", 2);
  EVENTUALLY(number_of_schema(site, 1, in_centre) == 2 && region.attempt("link failback central --dry-run"));
  EXPECT(!has(region.attempt("link failback central --dry-run").errors, "cannot determine"));
  const int of_record = register_schema(site, 4, "com.acme.Order", 3);
  EVENTUALLY(number_of_schema(site, 1, of_record) == 3);
  const std::string hidden = "User:ANONYMOUS -o all -t @schema::.central:com. --prefix --deny --force";
  region.tool("acl add {}", hidden);
  EVENTUALLY(says(region.attempt("link failback central --dry-run"), 0, {"may not list all subjects"}));
  region.tool("acl remove {}", hidden);
  EVENTUALLY(!has(region.attempt("link failback central --dry-run").errors, "cannot determine"));
  region.tool("acl add User:ANONYMOUS -o describe -t orders --force");
  region.tool(
      "acl add User:ANONYMOUS -o read -o write -t @schema: -t orders -t eu.orders --prefix --deny --force");
  EVENTUALLY(says(region.attempt("link failback central --dry-run"), 0, {"cannot determine whether both"}));
}

void link_that_may_only_describe_the_schemas_copies_the_records(Site& site) {
  site[7].settings.insert(
      {{"schema.registry.listen", ""},
       {"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
       {"allow.everyone.if.no.acl.found", "true"}});
  form(site);
  site.start_alone(7);
  const Operator region = site.via(7), centre = site.via({1, 2, 3});
  region.tool("topic create _schemas orders -p 1");
  region.produce_with_keys("_schemas", {"foreign"});
  region.tool("acl add User:ANONYMOUS -o describe -t _schemas");
  EXPECT(produce_value(site, 7, "orders", value_with_schema(7, "new")) == ErrorCode::kNone);
  centre.tool("link create eu --source {} --topic orders", site.address(7));
  EVENTUALLY(centre.attempt("topic describe orders"));
  EVENTUALLY(schema_ids_in(centre, "orders") == Ids{7});
  const auto health = [&] {
    const Outcome outcome = centre.attempt("cluster health");
    return outcome.output + outcome.errors;
  };
  EVENTUALLY(has(health(), "grant its user READ"));
  region.tool("acl add User:ANONYMOUS -o read -t _schemas");
  EVENTUALLY(!has(health(), "grant its user READ"));
}

void link_does_not_wait_for_the_own_schemas(Site& site) {
  Platform platform(site);
  begin(platform);
  const Operator centre = platform.at("central");
  EXPECT(register_schema(site, 4, "own-value", 1) > 0);
  const int stopped = centre.partition("eu.orders").leader == 4 ? 5 : 4;
  centre.place("_schemas", {stopped});
  site.kill({stopped});
  EXPECT(produce_value(site, 1, "orders", value_with_schema(12345, "new")) == ErrorCode::kNone);
  EVENTUALLY(schema_ids_in(centre, "eu.orders") == Ids{12345});
}

// The archive's patterns do not name _schemas, and it lacks the second schema.
void recovered_region_gives_no_id_twice(Site& site) {
  Platform platform(site);
  platform.use_archive();
  platform.description["archive"]["topics"] = "bids|orders";
  begin(platform);
  const int first = register_schema(site, 1, "bids-value", 1);
  platform.wait_until_archived("eu");
  deny("PUT", platform.id_of("eu"));
  const int second = register_schema(site, 1, "bids-value", 2);
  EVENTUALLY(number_of_schema(site, 4, second) == 2);
  platform.lose("eu");
  admit_all();
  platform.start("eu");
  EXPECT(register_schema(site, 1, "bids-value", 3) == 0);  // it is held
  EXPECT(says(platform.run("recover", "eu"), 0));
  EXPECT(number_of_schema(site, 2, first) == 1);
  const int third = register_schema(site, 3, "bids-value", 3);
  EXPECT(third > second);
  EVENTUALLY(number_of_schema(site, 4, third) == 3);
  EXPECT(number_of_schema(site, 4, second) == 2);
}

const Subject kSubject("schemas", {SCENARIO(writers_on_all_brokers_with_kills),
                                   SCENARIO(deletion_is_seen_everywhere),
                                   SCENARIO(topic_is_protected_and_may_have_foreign_records),
                                   SCENARIO(copied_schemas_cannot_be_trimmed),
                                   SCENARIO(rewritten_file_lacks_a_deleted_schema),
                                   SCENARIO(known_ids_are_served_without_the_topic),
                                   SCENARIO(topic_demands_a_schema),
                                   SCENARIO(no_registry_no_demand),
                                   SCENARIO(regions_register_while_cut_off),
                                   SCENARIO(filter_asks_the_source),
                                   SCENARIO(pattern_for_all_topics_spares_the_own_schemas),
                                   SCENARIO(described_schemas_are_applied),
                                   SCENARIO(records_wait_for_their_schema),
                                   SCENARIO(link_that_may_only_describe_the_schemas_copies_the_records),
                                   SCENARIO(records_wait_for_their_schema_on_a_second_link),
                                   SCENARIO(restored_topic_owns_its_subject),
                                   SCENARIO(replay_compares_keys_by_their_schema),
                                   SCENARIO(subjects_follow_a_failover_and_back),
                                   SCENARIO(promotion_reports_versions_that_were_never_compared),
                                   SCENARIO(failback_reports_subjects_that_it_may_not_compare),
                                   SCENARIO(failover_compares_versions_without_its_source),
                                   SCENARIO(second_failover_adopts_new_subjects),
                                   SCENARIO(failback_reports_versions_that_were_never_compared),
                                   SCENARIO(failback_reports_versions_that_outlive_a_deletion),
                                   SCENARIO(failback_reports_a_subject_that_was_deleted_permanently),
                                   SCENARIO(link_does_not_wait_for_the_own_schemas),
                                   SCENARIO(recovered_region_gives_no_id_twice)});

}  // namespace
}  // namespace tributary::sim::daemon::schemas
