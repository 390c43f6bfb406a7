// The log directories of all brokers are replaced by copies of their files.
#include "scenarios/site.h"

namespace tributary::sim::daemon::restored_brokers {
namespace {

void form(Site& site) {
  site.separate({1}, {4, 5, 6});
  site.form({1, 4, 5, 6});
  site.tool("topic create orders");
}

// Only the last backup has all records, and the topic `late`. Its broker starts last.
void backups_of_running_brokers(Site& site) {
  form(site);
  std::map<int, Files::Copy> backups;
  for (const int turn : {0, 1}) {
    site.produce("orders", Range{100 * turn, 100 * turn + 100});
    backups[4 + turn] = site.files(4 + turn).copy();
  }
  site.tool("topic create late");
  site.produce("orders", Range{200, 300});
  site.produce("late", Range{0, 100});
  backups[6] = site.files(6).copy();
  site.kill({4, 5, 6});
  for (const auto& [node, backup] : backups) site.files(node).replace_by(backup);

  for (int left = 2; left > 0; --left) {  // a restart does not make the copies forget
    site.kill({4, 5});
    site.start({4, 5});
    site.wait_for_brokers(2);
    THROUGHOUT(2 * kSecond, site.partition("orders").leader < 0 && site.partition("late").leader < 0);
  }
  EVENTUALLY(count_of(site.attempt("topic elect orders --unclean --dry-run").output, "COPY") == 2);
  site.start({6});
  site.expect_records("orders", Range{0, 300});
  site.expect_records("late", Range{0, 100});
  site.wait_until_healthy();
  EXPECT(site.count_logs_with("has lost records") == 0);

  for (const int node : {1, 4, 5, 6}) EVENTUALLY(!site.files(node).exists("*/missing-records"));
  site.kill({4, 5, 6});
  site.start({4, 5});
  site.expect_records("orders", Range{0, 300});
  for (const int node : {4, 5, 6}) EXPECT(count_of(site.log(node), "is a copy of a log directory") == 1);
}

void directories_moved_after_a_clean_stop(Site& site) {
  form(site);
  site.produce("orders", Range{0, 100});
  for (const int node : {4, 5, 6}) {
    site.stop({node});
    site.files(node).replace_by(site.files(node).copy());
  }
  site.form({4, 5, 6});
  site.kill({4, 5, 6});
  site.start({4, 5});
  site.expect_records("orders", Range{0, 100});
  EXPECT(site.count_logs_with("may be missing") == 0);
}

const Subject kSubject("restored-brokers", {SCENARIO(backups_of_running_brokers),
                                            SCENARIO(directories_moved_after_a_clean_stop)});

}  // namespace
}  // namespace tributary::sim::daemon::restored_brokers
