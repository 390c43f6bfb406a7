// Archived partitions get other leaders and new replicas.
#include "scenarios/archived.h"
#include "scenarios/clients.h"

namespace tributary::sim::daemon::archive_leaders {
namespace {

bool begins_only_at(Site& site, int node, size_t offset) {
  const Words segments = site.files(node).segments("words-0");
  return segments.size() == 1 && base_offset(segments[0]) == static_cast<Offset>(offset);
}

// Two replicas take turns in unclean elections, and store different records at the same offsets. Consumers
// and restores get the records of the one that leads.
void unclean_elections(Site& site) {
  use_bucket(site);
  site.settings["unclean.leader.election.enable"] = "true";
  site.settings["min.insync.replicas"] = "1";
  site.list_controllers({1, 2, 3, 4, 5});  // three stay, so there is always a controller
  site.form({1, 2, 3, 4, 5});
  site.tool("topic create words -p 1 -r 2 -c remote.storage.enable=true -c local.retention.ms=1");
  const Ids replicas = site.partition("words").replicas;
  const int one = replicas[0], other = replicas[1];
  std::map<int, Words> logs;
  int written = 0;
  const auto append = [&](int leader, int count) {  // until the records are only in the store
    const Words records = Range{written, written + count};
    written += count;
    site.produce("words", records);
    logs[leader].insert(logs[leader].end(), records.begin(), records.end());
    EVENTUALLY(begins_only_at(site, leader, logs[leader].size()));
  };
  append(one, 3);
  logs[other] = logs[one];
  site.kill({other});
  append(one, 4);
  for (int leader = one; const int count : {6, 5, 1, 2}) {
    site.kill({leader});
    leader = one + other - leader;
    site.start({leader});
    append(leader, count);
    EXPECT(site.read("words") == logs[leader]);
  }
  site.start({other});
  site.tool("restore words --into restored");
  EVENTUALLY(!has(site.tool("link list"), "@archive"));
  EXPECT(site.read("restored") == logs[one]);
}

// The partitions that these brokers call archived up to their ends.
size_t count_idle(const Ids& brokers) {
  size_t count = 0;
  for (const int broker : brokers) {
    for (const std::string& key : keys_with({fmt::format("/progress-{}.json", broker)}))
      count += Json::parse(object_at(key)).at("partitions").size();
  }
  return count;
}

// They cost no request when their leader is killed. An empty cluster restores a topic that never had a
// record.
void idle_partitions(Site& site) {
  constexpr size_t kPartitions = 300;
  constexpr int kMostRequests = 40;  // of both brokers: their progress and the cluster's settings
  use_bucket(site, "idle,empty");
  site.form();
  site.tool("topic create empty -p 5");
  site.tool("topic create idle -p {}", kPartitions);
  site.tool("cluster health --wait 50s");
  site.feed(fmt::format("{} v\n", fmt::join(Words(Range{0, kPartitions}), " v\n")))
      .tool(R"(produce idle -f '%p %v\n')");
  EVENTUALLY(count_idle({1, 2, 3}) == kPartitions);
  int requests = 0;
  bucket().gate = [&](std::string_view, const std::string&) {
    ++requests;
    return Status();
  };
  site.kill({3});
  EVENTUALLY(count_idle({1, 2}) == kPartitions);
  EXPECT(requests > 0 && requests <= kMostRequests);
  const std::string id = lines_of(site.tool("archive list --clusters")).back();
  site.stop({1, 2});
  site.start_alone(4);
  site.tool("restore empty --cluster={}", id);
  EXPECT(site.partitions("empty").size() == 5);
  EVENTUALLY(!has(site.tool("link list"), "@archive"));
  site.produce("empty", {"first"});
}

// It starts where the leader's disk does. When it leads, it knows a producer whose records it never had.
void new_replica_gets_the_producers(Site& site) {
  use_bucket(site);
  site.form();
  site.tool("topic create words -p 1 -r 1 -c remote.storage.enable=true -c min.insync.replicas=1");
  const int first = site.partition("words").leader;
  site.produce("words", {"once"});
  const std::string batch = site.files(first).content("words-0");
  site.tool("config set --topic words local.retention.ms=1");
  EVENTUALLY(begins_only_at(site, first, 1));
  site.tool("topic reassign words --replicas 3 --wait");
  for (const int node : {others(first).first, others(first).second}) {  // the producers outlive a crash
    site.kill({node});
    site.start({node});
    site.wait_until_ready({node});
  }
  site.wait_until_healthy();
  site.kill({first});
  const Produced again = produce_at_leader(site.cluster, {"words", 0}, as_bytes(batch));
  EXPECT(again.error == ErrorCode::kNone && again.offset == 0);
  EXPECT(site.read("words") == Words{"once"});
}

const Subject kSubject("archive-leaders", {SCENARIO(unclean_elections), SCENARIO(idle_partitions),
                                           SCENARIO(new_replica_gets_the_producers)});

}  // namespace
}  // namespace tributary::sim::daemon::archive_leaders
