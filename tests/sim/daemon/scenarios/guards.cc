// A dry run says what would be lost, and no slip of the operator locks the nodes out.
#include <fstream>

#include "scenarios/clients.h"

namespace tributary::sim::daemon::guards {
namespace {

constexpr const char* kAllowEveryone = "allow.everyone.if.no.acl.found";

// The topic orders gets 100 records that are two minutes old, and 20 new ones. The group billing has read 30.
void form_with_orders(Site& site) {
  site.form();
  site.tool("topic create orders -p 1 -c retention.ms=30d");
  site.produce("orders", Range{0, 100, 100});
  os::sleep(2 * kMinute);
  site.produce("orders", Range{100, 120, 100});
  site.tool("group seek billing -t orders --to-offset 30");
}

void shorter_retention_is_counted(Site& site) {
  form_with_orders(site);
  const Words loss = {
      "topic orders: records older than 1min would be deleted; this currently affects up to 100 of 120 "
      "records",
      "group billing has not read 70 of these records in topic orders"};
  const Outcome shorter = site.attempt("topic alter-config orders --set retention.ms=1m --dry-run");
  says(shorter, 0, loss);
  says(shorter, 0, {"retention.ms would change from 2592000000 (30d) to 60000 (1min)"});
  EXPECT(!has(site.attempt("config set --topic orders retention.ms 60d --dry-run").errors, "delete"));
  says(site.attempt("topic alter-config orders --set retention.bytes=0 --dry-run"), 0,
       {"about 120 of 120 records"});
  says(site.attempt("topic alter-config orders --append cleanup.policy=compact --dry-run"), 0,
       {"from delete to delete,compact", "their number is unknown"});
  std::ofstream("orders.yaml") << "topics: {orders: {config: {retention.ms: 1m}}}";
  says(site.attempt("apply orders.yaml --dry-run"), 1, loss);
  const Json body = {{"set", {"retention.ms=1m"}}, {"dry_run", true}};
  EXPECT(has(ask_admin_port(site, 1, "PATCH", "/v1/topics/orders/settings?report=true", body), loss[0]));
  EXPECT(site.partition("orders").start == 0);

  EXPECT(!has(site.attempt("config set --cluster log.retention.ms=1m --dry-run").errors, "topic orders"));
  site.tool("config set --cluster log.retention.ms=1m");
  EVENTUALLY(has(site.attempt("topic alter-config orders --delete retention.ms --dry-run").errors, loss[0]));
  site.tool("config unset --cluster log.retention.ms");
  site.tool("topic alter-config orders --delete retention.ms");
  os::sleep(kSecond);
  says(site.attempt("config set --cluster log.retention.ms=1m --dry-run"), 0,
       {"from log.retention.hours=168 (7d) to 60000 (1min)", loss[0]});
  says(site.attempt("config set --broker 2 log.retention.ms=1m --dry-run"), 0, loss);
  site.tool("topic alter-config orders --set cleanup.policy= --set retention.ms=1m");
  EVENTUALLY(
      has(site.attempt("topic alter-config orders --set cleanup.policy=delete --dry-run").errors, loss[0]));
}

// DescribeConfigs does not name this default among the synonyms of retention.ms.
void default_in_minutes_is_counted(Site& site) {
  site.settings["log.retention.minutes"] = "1";
  form_with_orders(site);
  says(site.attempt("topic alter-config orders --delete retention.ms --dry-run"), 0,
       {"to 60000 (1min), the default", "up to 100 of 120"});
}

void brokers_with_other_defaults(Site& site) {
  site[1].settings["log.retention.ms"] = "1000";
  site.form();
  site.tool("topic create orders -p 1");
  site.place("orders", {2, 3});
  site.produce("orders", Range{0, 100});
  os::sleep(2 * kMinute);
  says(site.via(1).attempt("topic alter-config orders --set retention.ms=1m --dry-run"), 0,
       {"up to 100 of 100"});
}

void group_beyond_an_estimate_is_named(Site& site) {
  form_with_orders(site);
  site.tool("group seek billing -t orders --to-offset 110");
  says(site.attempt("topic alter-config orders --set retention.bytes=6000 --dry-run"), 0,
       {"if records are of equal size",
        "group billing has 10 records unread in topic orders, and may lose some"});
  site.tool("topic create table -c cleanup.policy=compact");
  says(site.attempt("topic trim-prefix table -o end --dry-run"), 1, {"only compacted"});
}

void what_cannot_be_counted_is_unknown(Site& site) {
  site.form();
  site.tool("topic create single -p 1 --replicas 1");
  site.produce("single", Range{0, 10});
  site.stop({site.partition("single").leader});
  says(site.attempt("topic alter-config single --set retention.ms=1 --dry-run"), 0,
       {"for 1 partition, it is unknown"});
}

void seeks_trims_and_deletions_are_counted(Site& site) {
  form_with_orders(site);
  says(site.attempt("group seek billing --to end --dry-run"), 0,
       {"would skip 90 records that it has not read"});
  says(site.attempt("group seek billing --to start --dry-run"), 0, {"would read 30 records again"});
  says(site.attempt("group seek biling -t orders --to end --dry-run"), 0,
       {"would be created; did you mean 'billing'?"});
  says(site.attempt("group delete billing --dry-run"), 0, {"skip 90 records", "read 30 again"});
  says(site.attempt("topic trim-prefix orders -o 50 --dry-run"), 0,
       {"up to 50 records would be deleted", "billing has not read 20 "});
  says(site.attempt("topic delete orders --dry-run"), 0, {"about 120 records", "billing has not read 90 "});
  says(site.attempt("topic add-partitions orders -n 2 --dry-run"), 0, {"from 1 to 3 partitions"});
  says(site.attempt("config set --group billing consumer.session.timeout.ms=50s --dry-run"), 0,
       {"from 45000 (45s) to 50000 (50s)"});
  site.tool("quota set --for-user anna producer_byte_rate=1MiB");
  EVENTUALLY(has(site.attempt("quota unset --for-user anna producer_byte_rate --dry-run").errors,
                 "from 1048576 (1MiB/s) to not set"));

  site.tool("topic create wide -p 3");
  site.wait_until_healthy();
  EXPECT(site.json("group seek billing --to end -t wide:0 -t wide:2").size() == 2);
  EXPECT(site.json("group offset-delete billing -t wide:0 -t wide:2").size() == 2);
}

std::string scram_login(const std::string& user) {
  return fmt::format(
      R"(org.apache.kafka.common.security.scram.ScramLoginModule required username="{0}" password="{0}-secret";)",
      user);
}

// Nodes log in as node, and the operator as admin. The file of each user has its password.
void close_with_scram(Site& site) {
  site.settings["listener.security.protocol.map"] = "CLIENTS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT";
  site.settings.insert({{"sasl.enabled.mechanisms", "SCRAM-SHA-512"},
                        {"sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512"},
                        {"sasl.mechanism.controller.protocol", "SCRAM-SHA-512"},
                        {"sasl.scram.initial.users",
                         R"(node="node-secret" admin="admin-secret" anna="anna-secret" bert="bert-secret")"},
                        {"listener.name.clients.scram-sha-512.sasl.jaas.config", scram_login("node")},
                        {"listener.name.controller.scram-sha-512.sasl.jaas.config", scram_login("node")},
                        {"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
                        {"super.users", "User:node;User:admin"}});
  for (const char* user : {"node", "admin", "anna", "bert"})
    std::ofstream(fmt::format("{}.password", user)) << user << "-secret";
  EXPECT(
      run_tool(words_of("tributary profile set admin -X node1:9092,node2:9092,node3:9092,node4:9092 --user "
                        "admin --password-file admin.password")));
  site.tool("profile use admin");
}

void nodes_keep_their_user(Site& site) {
  close_with_scram(site);
  site.form();
  for (const Json& user : site.json("user list"))
    EXPECT(user.at("used_by_nodes") == (user.at("name") == "node"));
  std::ofstream("other.yaml") << "users: {node: {password: other}}";
  for (const char* change :
       {"user passwd node --generate", "user delete node", "apply other.yaml --passwords"}) {
    says(site.attempt("{}", change), 1, {"node is the inter-broker user", "brokers 1, 2 and 3", "--force"});
    says(site.attempt("{} --dry-run", change), 1, {"node is the inter-broker user"});
    says(site.attempt("{} --dry-run --force", change), 0, {"node is the inter-broker user"});
  }
  site.tool("user passwd node --new-password-file node.password");
  EXPECT(says(site.attempt("user passwd anna --generate"), 0, {"the old password works there"}));
  site.tool("user passwd node --generate --force");
  EVENTUALLY(site.attempt("user passwd node --new-password-file node.password"));
  site.wait_until_healthy();
  site.stop({3});
  says(site.attempt("user delete admin"), 1, {"may be the inter-broker user of broker 3"});
  site.tool("user delete bert");
}

void nodes_keep_their_rights(Site& site) {
  close_with_scram(site);
  site.settings["super.users"] = "User:admin";
  site.settings[kAllowEveryone] = "true";
  site.start_alone();
  std::ofstream("denial.yaml")
      << "acls: [{principal: 'User:*', operations: read, topic: a, permission: deny}]";
  for (const char* change :
       {"acl add anna -o describe --cluster", "acl add node --deny -o all -t '*'", "apply denial.yaml"})
    says(site.attempt("{}", change), 1, {"User:node is the inter-broker principal", "--force"});
  site.tool("acl add node anna -o all --cluster");
  says(site.attempt("acl remove node"), 1, {"CLUSTER_ACTION"});
  site.tool("acl remove node --force");
}

Outcome produce_as(Site& site, const char* user) {
  return site.feed("1\n").attempt("produce orders --user {0} --password-file {0}.password", user);
}

void rules_say_who_is_locked_out(Site& site) {
  close_with_scram(site);
  site.settings[kAllowEveryone] = "true";
  site.form();
  site.tool("topic create orders -p 1");
  site.wait_until_healthy();
  says(site.attempt("acl list"), 0, {"has no ACLs", "allows every client to do everything"});
  EXPECT(produce_as(site, "anna") && produce_as(site, "bert"));
  const std::string suggested = "acl add User:anna --operation describe --topic orders --as-used";
  EXPECT(site.count_logs_with("to allow it: tributary " + suggested) > 0);
  says(site.attempt("acl add anna -o describe -t orders --dry-run"), 0,
       {"User:anna would be locked out of topic orders, where it has used WRITE", "all other clients"});
  const Outcome added = site.attempt("{}", suggested);
  says(added, 0, {"User:bert is locked out of topic orders"});
  EXPECT(!has(added.errors, "User:anna is locked out"));
  EVENTUALLY(!produce_as(site, "bert"));
  EXPECT(produce_as(site, "anna"));
  says(site.attempt("acl add '*' --deny -o write -t ord --prefix --dry-run"), 0,
       {"on topic orders, User:anna would lose WRITE"});
  says(site.attempt("acl remove anna -o write --dry-run"), 0,
       {"on topic orders, User:anna would lose WRITE"});
  says(site.attempt("acl remove anna --dry-run"), 0, {"topic orders would lose its last ACL"});
  says(site.attempt("acl add bert -o read -t orders --dry-run"), 0, {"nobody would lose a permission"});
}

void principals_mean_what_is_typed(Site& site) {
  close_with_scram(site);
  site.start_alone();
  const auto principal_in = [&](const char* command) {
    return site.json("{} -o read -t orders", command).at(0).at("principal");
  };
  EXPECT(principal_in("acl add system:serviceaccount:shop") == "User:system:serviceaccount:shop");
  EXPECT(principal_in("acl check system:serviceaccount:shop") == "User:system:serviceaccount:shop");
  EXPECT(principal_in("acl remove system:serviceaccount:shop") == "User:system:serviceaccount:shop");
  EXPECT(principal_in("acl add Team:shop") == "User:Team:shop");
  EXPECT(principal_in("acl add Group:shop") == "Group:shop");
  std::ofstream("rule.yaml") << "acls: [{principal: 'spiffe://shop/a', operations: read, topic: orders}]";
  site.tool("apply rule.yaml");
  EXPECT(principal_in("acl list spiffe://shop/a") == "User:spiffe://shop/a");
  says(site.attempt("acl add c,d -o read -t orders"), 2, {"there is no user c,d"});
  site.tool("user create c,d --generate");
  EXPECT(principal_in("acl add c,d") == "User:c,d");
}

void check_asks_all_brokers(Site& site) {
  close_with_scram(site);
  site.form();
  const char* check = "acl check anna -o read -t orders";
  says(site.attempt("{}", check), 1, {"lacks READ"});
  site.stop({3});
  site[3].settings[kAllowEveryone] = "true";
  site.start({3});
  EVENTUALLY(has(site.via(1).attempt("{}", check).output, "allowed on broker 3"));
  says(site.via(2).attempt("{}", check), 1,
       {"the brokers disagree", "allow.everyone.if.no.acl.found=true on broker 3"});
}

// Node 4 takes no login, so it refuses the tool.
void tool_goes_on_to_the_next_address(Site& site) {
  close_with_scram(site);
  site[4].settings = {{"listener.security.protocol.map", "CLIENTS:PLAINTEXT"},
                      {"super.users", "User:ANONYMOUS"}};
  for (const auto& [name, value] : site.settings)
    if (has(name, "sasl.")) site[4].settings[name] = "";
  site.form();
  site.start_alone(4);
  site.tool("topic create orders -p 1");
  site.wait_until_healthy();
  says(site.via(4).attempt("topic list"), 1);
  const Operator both = site.via(Ids{4, 1});
  both.produce("orders", Range{0, 3});
  site.pause({4});
  both.produce("orders", Range{3, 6});
  both.expect_records("orders", Range{0, 6});
}

void lagging_broker_hides_no_rule(Site& site) {
  site.settings.insert({{"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
                        {"super.users", "User:ANONYMOUS"}});
  site.separate({1}, {2, 3, 4});
  site.form({1, 2, 3, 4});
  site.via(2).tool("acl add User:anna -o describe -t orders");
  EVENTUALLY(has(site.via(4).tool("acl list"), "anna"));
  site.cut(1, 4);
  site.via(2).tool("acl add User:anna -o read -t orders");
  EVENTUALLY(has(site.via(2).tool("acl list"), "READ"));
  const Outcome removal = site.via(4).attempt("acl remove User:anna --dry-run");
  EXPECT(has(removal.output, "READ") && has(removal.output, "DESCRIBE"));
}

void erasure_needs_its_own_right(Site& site) {
  close_with_scram(site);
  site.form();
  site.tool("topic create orders -p 1");
  site.feed("1\n").tool("produce orders -k 4711");
  const auto erase = [&] {
    return site.attempt(
        "topic erase orders -k 4711 --no-confirm --force --user anna --password-file anna.password");
  };
  site.tool("acl add anna -o all -t '*'");
  THROUGHOUT(2 * kSecond, says(erase(), 1, {"DELETE on @erase:orders"}));
  site.tool("acl add anna -o delete -t @erase: --prefix");
  EVENTUALLY(erase());
  EXPECT(site.read("orders").empty() &&
         site.count_logs_with("User:anna from 10.0.0.1 (client id tributary-cli) ordered erasure") == 1);
  EXPECT(site.json("erasure list --user bert --password-file bert.password")[0]["places"][0]["topic"] ==
         "(hidden)");
}

void lagging_broker_hides_no_partition(Site& site) {
  site.separate({1}, {2, 3, 4});
  site.form({1, 2, 3, 4});
  site.via(2).tool("topic create orders -p 1 -r 1");
  EVENTUALLY(has(site.via(4).tool("topic list"), "orders"));
  site.cut(1, 4);
  site.via(2).tool("topic add-partitions orders -p 7");
  for (const char* command : {"replay orders --into again", "topic trim-prefix orders --offset end",
                              "group seek readers --topics orders --to start"}) {
    const Outcome outcome = site.via(4).attempt("{} --dry-run", command);
    EXPECT(outcome.code != 0 || has(outcome.output, " 6 "));
  }
}

const Subject kSubject("guards",
                       {SCENARIO(shorter_retention_is_counted), SCENARIO(default_in_minutes_is_counted),
                        SCENARIO(brokers_with_other_defaults), SCENARIO(group_beyond_an_estimate_is_named),
                        SCENARIO(what_cannot_be_counted_is_unknown),
                        SCENARIO(seeks_trims_and_deletions_are_counted), SCENARIO(nodes_keep_their_user),
                        SCENARIO(nodes_keep_their_rights), SCENARIO(rules_say_who_is_locked_out),
                        SCENARIO(principals_mean_what_is_typed), SCENARIO(check_asks_all_brokers),
                        SCENARIO(lagging_broker_hides_no_rule), SCENARIO(lagging_broker_hides_no_partition),
                        SCENARIO(erasure_needs_its_own_right), SCENARIO(tool_goes_on_to_the_next_address)});

}  // namespace
}  // namespace tributary::sim::daemon::guards
