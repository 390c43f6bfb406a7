// A node starts, or says what to do: with a damaged state file, and with other roles than before.
#include "scenarios/site.h"

namespace tributary::sim::daemon::start_checks {
namespace {

// All files but segments, their indexes, and those without content.
Words state_files(const Files& files) {
  Words names;
  for (const auto& [name, content] : files.copy()) {
    const bool is_of_segment = name.ends_with(".log") || name.ends_with("index");
    const bool is_of_topic = has(name, "/") && !has(name, "__cluster_metadata") && !has(name, "orders-0");
    if (!is_of_segment && !is_of_topic && !content.empty() && !has(name, ".reserve")) names.push_back(name);
  }
  return names;
}

// Follows the advice of a node that does not start.
void start_by_advice(Site& site, int node, const std::string& name, const std::string& good) {
  site.log(node).clear();
  site.start({node});
  EVENTUALLY(!site[node].runs() || site.status(node) == 200);
  if (site[node].runs()) return;
  const std::string last_words = lines_of(site.log(node)).back();
  if (!has(last_words, name.substr(name.rfind('/') + 1))) unmet(name + " is not named: " + last_words);
  if (has(last_words, "delete the file")) {
    site.files(node).remove(name);
  } else if (has(last_words, "from a backup")) {
    site.files(node).write(name, good);
  } else {
    unmet("no advice: " + last_words);
  }
  site.start({node});
  site.wait_until_ready({node});
}

void damage_each_file(Site& site, int node) {
  site.tool("topic create orders -p 1");
  site.produce("orders", Range{0, 100});
  site.stop({node});
  const Files files = site.files(node);
  const Words names = state_files(files);
  EXPECT(names.size() >= 8);
  site.start({node});
  for (const std::string& name : names) {
    std::string good;
    for (const std::string_view damage : {"garbage", "half", "nothing"}) {
      site.wait_until_ready({node});
      site.stop({node});
      if (files.exists(name)) good = files.read(name);
      say("{} gets {}", name, damage);
      files.write(name, damage == "half"      ? good.substr(0, good.size() / 2)
                        : damage == "garbage" ? std::string(70, '\xA7')
                                              : "");
      start_by_advice(site, node, name, good);
    }
    site.wait_until_healthy();
    site.expect_records("orders", Range{0, 100});
  }
}

void damaged_files_of_a_voter(Site& site) {
  site.form();
  damage_each_file(site, 3);
}

void damaged_files_of_a_broker(Site& site) {
  site.separate({1}, {2});
  site.settings["default.replication.factor"] = site.settings["min.insync.replicas"] = "1";
  site.form({1, 2});
  damage_each_file(site, 2);
}

void damaged_files_of_a_single_node(Site& site) {
  site.start_alone();
  damage_each_file(site, 1);
}

void replicas_without_the_role_broker(Site& site) {
  site.form();
  site.tool("topic create lonely -p 1 -r 1 -c min.insync.replicas=1");
  site.place("lonely", {3});
  site.produce("lonely", Range{0, 10});
  site.stop({3});
  site[3].roles = "controller";
  site.start({3});
  EVENTUALLY(has(site.log(3), "cannot serve them without the broker role"));
  EVENTUALLY(has(site.attempt("cluster health --timeout 5s").output, "without the broker role"));
  site.stop({3});
  site[3].roles = "broker,controller";
  site.form({3});
  site.expect_records("lonely", Range{0, 10});
}

// Nobody answers that node, so it must know by itself.
void only_vote_without_the_role_controller(Site& site) {
  site.separate({1}, {2});
  site.settings["default.replication.factor"] = site.settings["min.insync.replicas"] = "1";
  site.form({1, 2});
  site.stop({2});
  site.stop({1});
  site[1].roles = "broker";
  site.start({1});
  EVENTUALLY(has(site.log(1), "cannot vote without the controller role"));
}

const Subject kSubject("start-checks",
                       {SCENARIO(damaged_files_of_a_voter), SCENARIO(damaged_files_of_a_broker),
                        SCENARIO(damaged_files_of_a_single_node), SCENARIO(replicas_without_the_role_broker),
                        SCENARIO(only_vote_without_the_role_controller)});

}  // namespace
}  // namespace tributary::sim::daemon::start_checks
