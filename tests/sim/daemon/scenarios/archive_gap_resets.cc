// A consumer with auto.offset.reset=none hears of a gap in the archive. The others get each record behind it
// once.
#include "scenarios/archived.h"
#include "scenarios/clients.h"

namespace tributary::sim::daemon::archive_gap_resets {
namespace {

using enum ErrorCode;
constexpr TimestampMs kEarliest = -2;

// The second gap ends where the disk's log begins.
void make_gaps(Site& site) {
  create_tiered(site, "clicks", 5);
  site.tool("topic alter-config clicks --set local.retention.ms=-2");
  write_hour(site, "clicks", 5);
  for (const int number : {1, 4}) lose(objects_of_hour("clicks", number));
}

void each_setting(Site& site) {
  use_bucket(site);
  site.form();
  make_gaps(site);
  for (const bool is_accepted : {false, true}) {
    if (is_accepted) site.tool("archive verify clicks --accept-gaps");
    Words read = Consumer{site, 1, {"clicks", 0}, "error"}.read_from(0);  // librdkafka's name for `none`
    EXPECT(read.size() == 101 && has(read.back(), "Offset out of range"));
    read.pop_back();
    EXPECT(read == Words(Range{0, 100}));
    for (const char* reset : {"earliest", "latest"})
      EXPECT(Consumer{site, 1, {"clicks", 0}, reset}.read_from(0) == values_of_hours({0, 2, 3, 5}));
  }
}

// It seeks back on its own, and so comes to the gap again.
void client_that_comes_back(Site& site) {
  use_bucket(site);
  site.start_alone();
  make_gaps(site);
  Line client(site, 1);
  EVENTUALLY(client.fetch("clicks", 100) == kOffsetOutOfRange);
  EXPECT(site.partition("clicks").start == 0);
  EXPECT(client.fetch("clicks", 0) == kNone && client.fetch("clicks", 100) == kOffsetOutOfRange);
  site.tool("archive verify clicks --accept-gaps");
  EVENTUALLY(client.fetch("clicks", 100) == kNone);
}

// As franz-go, it fetches over one and resets over the other.
void client_with_two_connections(Site& site) {
  use_bucket(site);
  site.start_alone();
  make_gaps(site);
  Line asking(site, 1), staying(site, 1);
  EVENTUALLY(staying.fetch("clicks", 100) == kOffsetOutOfRange);
  for (const auto& [time, back] : {std::pair(hour(0) + 50, 50), std::pair(kEarliest, 0)}) {
    Line fetching(site, 1);
    EXPECT(fetching.fetch("clicks", 100) == kOffsetOutOfRange);
    EXPECT(asking.look_up("clicks", time) == back);
    EXPECT(fetching.fetch("clicks", back) == kNone && fetching.fetch("clicks", 100) == kNone);
    EXPECT(fetching.fetch("clicks", 400) == kOffsetOutOfRange);
    EXPECT(staying.fetch("clicks", 100) == kOffsetOutOfRange);
  }

  lose(objects_of_hour("clicks", 0));
  site.kill({1});
  site.start_alone();
  asking = Line(site, 1);
  Line fetching(site, 1);
  EXPECT(asking.look_up("clicks", kEarliest) == 0);
  EXPECT(fetching.fetch("clicks", 0) == kOffsetOutOfRange);
  EXPECT(asking.look_up("clicks", kEarliest) == 200);
  says(site.attempt("consume clicks -o :end"), 1, {"offsets 0 to 199"});
}

const Subject kSubject("archive-gap-resets", {SCENARIO(each_setting), SCENARIO(client_that_comes_back),
                                              SCENARIO(client_with_two_connections)});

}  // namespace
}  // namespace tributary::sim::daemon::archive_gap_resets
