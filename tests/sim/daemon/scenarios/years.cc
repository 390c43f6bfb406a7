// What happens in the years to three brokers whose clocks are an hour apart. Each time the cluster ends
// healthy, with all its topics and records.
#include "scenarios/clients.h"
#include "tributary/wire/writer.h"

namespace tributary::sim::daemon::years {
namespace {

constexpr Range kRecords{0, 300};
constexpr const char* kMetadata = "__cluster_metadata-0";

void form(Site& site) {
  site.settings.insert({{"metadata.log.max.record.bytes.between.snapshots", "2000"},
                        {"metadata.max.retention.bytes", "1"},
                        {"metadata.log.segment.ms", "100"},
                        {"log.retention.ms", "-1"}});
  for (const int node : {1, 2, 3, 4}) {
    site[node].machine.wall_offset += node * kHour;
    site[node].settings["broker.rack"] = fmt::format("rack-{}", std::min(node, 3));
  }
  site.form();
  site.tool("topic create orders -p 6");
  site.produce("orders", kRecords);
}

void expect_all(Site& site, const Words& topics = {}) {
  site.wait_until_healthy();
  for (const int node : site.running()) {
    for (const std::string& topic : topics) EVENTUALLY(has(site.via(node).tool("topic list"), topic));
  }
  site.expect_records("orders", kRecords);
}

Outcome change_metadata(const Operator& by) {
  return by.attempt("config set --broker-defaults tributary.note={:08000}", os::now());
}

Offset metadata_start(Site& site, int node) { return base_offset(site.files(node).segment(kMetadata, 0)); }

// No string of the protocol is so long, so the broker closes the connection, as Apache Kafka does.
void value_of_a_megabyte(Site& site) {
  form(site);
  const Json epoch = site.json("quorum describe").at("epoch");
  using namespace std::string_literals;
  const std::string request = "\0\54\0\1\0\0\0\1\377\377\0\2\2\7orders\2\15retention.ms\0\201\200\100"s +
                              std::string(1 << 20, '1') + "\0\0\0\0"s;
  wire::Writer size;
  size.write_int32(static_cast<int32_t>(request.size()));
  Line line(site, 1);
  line.send(std::string(as_text(ByteView(size.buffer()))) + request);
  EXPECT(line.receive(1).empty());
  EVENTUALLY(has(site.log(1), "IncrementalAlterConfigs"));
  EXPECT(site.json("quorum describe").at("epoch") == epoch);
  const Outcome refused = site.attempt("config set --topic orders retention.ms={:1<100000}", "");
  EXPECT(!refused && has(refused.errors, "32767"));
  expect_all(site);
}

void node_comes_back_after_a_year(Site& site) {
  form(site);
  site.stop({3});
  site.controller();
  const Offset left_at = site.json("quorum describe").at("high_watermark");
  for (const int node : {1, 2, 3}) site[node].machine.wall_offset += 365 * 24 * kHour;
  for (const int node : {1, 2}) {
    site.stop({node});
    site.start({node});
  }
  EVENTUALLY(site.attempt("topic create later --if-not-exists"));
  EVENTUALLY(change_metadata(site), std::min(metadata_start(site, 1), metadata_start(site, 2)) > left_at);
  site.start({3});
  expect_all(site, {"later"});
  EXPECT(metadata_start(site, 3) > left_at && site.voter_ids() == Ids{1, 2, 3});
}

void snapshots_are_lost(Site& site) {
  form(site);
  EVENTUALLY(change_metadata(site), metadata_start(site, 2) > 0);
  const Json directory = site.voters().at(2).at("directory_id");
  site.stop({2});
  site.files(2).remove(fmt::format("{}/*.checkpoint", kMetadata));
  site.start({2});
  expect_all(site);
  EXPECT(has(site.log(2), "no snapshot covers") && site.voters().at(2).at("directory_id") == directory);
}

void active_controller_has_no_space(Site& site) {
  form(site);
  const int active = site.controller();
  const Operator other = site.via(others(active).first);
  Disk& disk = site[active].disk(site[active].log_dirs[0]);
  const std::string reserve = site.files(active).path(".reserve");
  EVENTUALLY(disk.allocated(reserve) > 0 && disk.allocate(reserve, 0));
  disk.set_full(true);
  EVENTUALLY(change_metadata(other), other.controller() != active);
  EVENTUALLY(change_metadata(other));
  EXPECT(has(site.log(active), "metadata log: ") && has(site.log(active), "o space"));
  disk.set_full(false);
  site.tool("topic create later");
  expect_all(site, {"later"});
}

void lost_machine_is_replaced_and_comes_back(Site& site) {
  form(site);
  const int replicas = site.broker(3).replicas;
  site.kill({3});
  site.start({4});
  for (const Nanos end = os::after(15 * kMinute); site.voter_ids() != Ids{1, 2, 4}; os::sleep(5 * kSecond))
    EXPECT(os::now() < end && site.voter_ids().size() >= 3);
  EVENTUALLY(site.broker(3).state.empty() && site.broker(4).replicas == replicas);
  site.form({3});
  EXPECT(std::ssize(site.files(3).glob("*-stray")) == replicas && site.voter_ids() == Ids{1, 2, 4});

  site.tool("broker replace 4 3 --dry-run");
  EXPECT(site.broker(3).replicas == 0);
  site.tool("broker replace 4 3 --wait");
  EVENTUALLY(site.broker(4).replicas == 0 && site.broker(3).replicas == replicas);
  expect_all(site);
}

const Subject kSubject("years", {SCENARIO(value_of_a_megabyte), SCENARIO(node_comes_back_after_a_year),
                                 SCENARIO(snapshots_are_lost), SCENARIO(active_controller_has_no_space),
                                 SCENARIO(lost_machine_is_replaced_and_comes_back)});

}  // namespace
}  // namespace tributary::sim::daemon::years
