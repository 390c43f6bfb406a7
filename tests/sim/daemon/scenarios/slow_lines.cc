// A line is slow but works, so a response or an upload can take longer than any timeout.
#include "scenarios/archived.h"

namespace tributary::sim::daemon::slow_lines {
namespace {

constexpr int kRecordBytes = 20'000, kRate = 250'000;

void fill(const Operator& site, int partitions, int records) {
  for (int partition = 0; partition < partitions; ++partition)
    for (int first = 0; first < records; first += 5)
      site.produce("orders", Range{first, first + 5, kRecordBytes}, partition);
}

int64_t bytes_in(const Operator& site) {
  int64_t records = 0;
  for (const Placement& partition : site.partitions("orders")) records += std::max<Offset>(partition.end, 0);
  return records * kRecordBytes;
}

void expect_busy_line(const std::function<int64_t()>& arrived) {
  constexpr int kSeconds = 60;
  os::sleep(20 * kSecond);
  const int64_t early = arrived();
  EXPECT(early > 0);
  os::sleep(kSeconds * kSecond);
  EXPECT(arrived() - early >= kSeconds * kRate * 8 / 10);
}

void copy_backlog(Site& site, const char* mode) {
  for (const int node : {1, 2}) site.start_alone(node);
  site.via(1).tool("topic create orders -p 2");
  fill(site.via(1), 2, 600);
  os::narrow(site[1].machine, site[2].machine, kRate);
  site[2].machine.network_delay = 200 * kMillisecond;
  site.via(2).tool("link create other --source {} --topic orders --mode {}", site.address(1), mode);
  EVENTUALLY(has(site.via(2).tool("topic list"), "orders"));
  expect_busy_line([&] { return bytes_in(site.via(2)); });
  EXPECT(!has(site.log(2), "in time"));
}

void mirror(Site& site) { copy_backlog(site, "mirror"); }
void aggregate(Site& site) { copy_backlog(site, "gather"); }

// Each response takes 45 seconds, and says where the source ended when it began.
void lag_of_long_responses(Site& site) {
  for (const int node : {1, 2}) site.start_alone(node);
  site.via(1).tool("topic create orders -p 1");
  for (int record = 0; record < 2; ++record)
    site.via(1).produce("orders", Range{record, record + 1, 900'000});
  os::narrow(site[1].machine, site[2].machine, 20'000);
  site.via(2).tool("link create other --source {} --topic orders", site.address(1));
  EVENTUALLY(has(site.via(2).tool("topic list"), "orders"));
  WITHIN(2 * kMinute, site.via(2).partition("orders").end == 1);
  EXPECT(site.via(2).json("link describe other").at("partitions").at(0).at("lag_seconds") > 40);
}

// One batch takes longer than replica.socket.timeout.ms.
void new_replica(Site& site) {
  site.separate({1}, {2, 3});
  site.settings["default.replication.factor"] = "2";
  site.form();
  site.tool("topic create orders -p 1 -r 1");
  site.place("orders", {2});
  site.produce("orders", Range{0, 1, 900'000});
  os::narrow(site[2].machine, site[3].machine, 20'000);
  site.tool("topic reassign orders -p 0 --to 2,3");
  WITHIN(2 * kMinute, site.partition("orders").isr.size() == 2);
}

void archive(Site& site) {
  use_bucket(site, "other");
  site.start_alone();
  site.tool("topic create orders -p 4");
  fill(site, 4, 300);
  bucket().line.emplace(kRate);
  site.tool("config set --broker-defaults tributary.archive.topics=orders");
  expect_busy_line([] {
    int64_t records = 0;
    for (int partition = 0; partition < 4; ++partition)
      for (const std::string& key : stored_segments("orders", partition))
        records += offsets_of(key).end - offsets_of(key).first;
    return records * kRecordBytes;
  });
}

const Subject kSubject("slow-lines", {SCENARIO(mirror), SCENARIO(aggregate), SCENARIO(lag_of_long_responses),
                                      SCENARIO(new_replica), SCENARIO(archive)});

}  // namespace
}  // namespace tributary::sim::daemon::slow_lines
