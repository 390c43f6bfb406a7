// Turning tiered storage on brings no deleted records back, and turning it off hides none by surprise.
#include "scenarios/archived.h"

namespace tributary::sim::daemon::archive_tiering {
namespace {

constexpr const char* kOn =
    "--set remote.storage.enable=true --set local.retention.ms=1 --set segment.ms=1000";
constexpr const char* kOff = "--set remote.storage.enable=false";
constexpr const char* kDelete = "--set remote.log.delete.on.disable=true";

void turned_on(Site& site) {
  use_bucket(site, "orders");
  site.form();
  create_filled(site, "orders", 2);
  site.tool("topic trim-prefix orders -o 60 --no-confirm");
  site.tool("topic alter-config orders {}", kOn);
  THROUGHOUT(2 * kSecond, site.read("orders") == Words(Range{60, 200}));
  leave_disks(site, "orders", 200);
  site.kill({site.partition("orders").leader});
  site.expect_records("orders", Range{60, 200});
  EXPECT(site.tool("consume orders -o @-2d -n 1 -f %o") == "60");
  // The backup stays, but consumers do not get it back.
  site.tool("topic alter-config orders {} {}", kOff, kDelete);
  site.expect_records("orders", {});
  site.tool("topic alter-config orders --set remote.storage.enable=true");
  THROUGHOUT(2 * kSecond, site.read("orders").empty());
  EXPECT(stored_segments("orders").size() >= 2);
}

void turned_off(Site& site) {
  use_bucket(site);
  site.form();
  create_filled(site, "local", 1, "-c remote.storage.enable=true");
  site.tool("topic alter-config local {}", kOff);
  create_tiered(site, "clicks", 2);
  for (const char* change : {kOff, "--delete remote.storage.enable"})
    says(site.attempt("topic alter-config clicks {}", change), 1,
         {"remote.log.copy.disable", "remote.log.delete.on.disable"});
  EXPECT(site.read("clicks") == Words(Range{0, 200}));
  site.tool("topic alter-config clicks {} {}", kOff, kDelete);
  EVENTUALLY(keys_with({"/clicks/"}).empty());
  site.tool("topic alter-config local {}", kDelete);
  EVENTUALLY(keys_with({"/local/"}).empty());
  site.tool("topic alter-config local {}", kOn);
  leave_disks(site, "local", 100);
  site.expect_records("local", Range{0, 100});
}

void read_only(Site& site) {
  constexpr const char* kStop = "topic alter-config clicks --set remote.log.copy.disable=true";
  use_bucket(site);
  site.start_alone();
  create_tiered(site, "clicks", 2);
  says(site.attempt("{}", kStop), 1, {"local.retention.ms=-2"});
  site.tool("{} --set local.retention.ms=-2", kStop);
  const Words stored = stored_segments("clicks");
  write_hour(site, "clicks", 2);
  THROUGHOUT(2 * kSecond, stored_segments("clicks") == stored);
  EXPECT(site.read("clicks") == Words(Range{0, 300}));
  site.tool("topic alter-config clicks --set retention.ms=1000");
  leave_disks(site, "clicks", 300);
  EXPECT(site.read("clicks").empty());
}

const Subject kSubject("archive-tiering", {SCENARIO(turned_on), SCENARIO(turned_off), SCENARIO(read_only)});

}  // namespace
}  // namespace tributary::sim::daemon::archive_tiering
