// The active controller is killed while all disks sync slowly: another one takes over, and the log names the
// disk.
#include "scenarios/site.h"

namespace tributary::sim::daemon::slow_controllers {
namespace {

void fail_over(Site& site, Nanos sync_time) {
  site.form();
  const int first = site.controller(), partition = site.create_led_by("orders", first);
  site.produce("orders", {"0"}, partition);
  for (const int node : {1, 2, 3}) site[node].disk("/disk0").least_sync_time = sync_time;
  site.kill({first});
  EVENTUALLY(site.feed("1\n").attempt("produce orders -p {}", partition));
  for (const int node : site.running()) EXPECT(has(site.log(node), "is slow: a sync took"));
}

void half_a_second(Site& site) { fail_over(site, 500 * kMillisecond); }
void one_second(Site& site) { fail_over(site, kSecond); }
void two_seconds(Site& site) { fail_over(site, 2 * kSecond); }

const Subject kSubject("slow-controllers",
                       {SCENARIO(half_a_second), SCENARIO(one_second), SCENARIO(two_seconds)});

}  // namespace
}  // namespace tributary::sim::daemon::slow_controllers
