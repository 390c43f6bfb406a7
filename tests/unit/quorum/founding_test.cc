#include "tributary/quorum/founding.h"

#include <gmock/gmock.h>

#include "tributary/storage/memory_file_system.h"

namespace tributary::quorum {
namespace {

using testing::HasSubstr;

// Nodes at addresses that all of them know. They talk when the test says so.
class Founders {
 public:
  explicit Founders(size_t count, uint64_t seed = 1) : random_(seed), nodes_(count) {
    for (size_t i = 0; i < count; ++i) seeds_.push_back({"CONTROLLER", "node-" + std::to_string(i), 9093});
    for (size_t i = 0; i < count; ++i) replace_disk(i);
  }

  struct Node {
    std::unique_ptr<storage::MemoryFileSystem> disk;
    NodeId id = kNoNode;
    Uuid formatted;  // the directory id that it was formatted with, if any
    std::optional<std::string> cluster_id;
    std::optional<Founding> founding;
    std::optional<std::string> member_of;  // after its first start
    Status fault;
  };
  Node& operator[](size_t i) { return nodes_[i]; }
  size_t size() const { return nodes_.size(); }
  Random& random() { return random_; }
  const std::vector<Endpoint>& seeds() const { return seeds_; }

  void replace_disk(size_t i) {
    nodes_[i].disk = std::make_unique<storage::MemoryFileSystem>();
    EXPECT_TRUE(nodes_[i].disk->create_directories("/d"));
    EXPECT_TRUE(nodes_[i].disk->sync_directory("/"));
    nodes_[i].member_of.reset();
    start(i);
  }

  void start(size_t i, size_t founders = 0) {
    Node& node = nodes_[i];
    if (node.member_of) return;
    FoundingOptions options;
    options.fs = node.disk.get();
    options.directory = "/d";
    options.self = {node.id, node.formatted, {seeds_[i]}};
    options.cluster_id = node.cluster_id;
    options.seeds = seeds_;
    options.size = founders > 0 ? founders : seeds_.size();
    options.random = &random_;
    auto opened = Founding::open(std::move(options));
    ASSERT_TRUE(opened) << opened.error().message;
    node.founding.emplace(std::move(*opened));
    node.fault = {};
  }

  void crash(size_t i) {
    nodes_[i].disk->crash(random_);
    start(i);
  }

  // Node `from` asks the one at address `to`.
  void ask(size_t from, size_t to) {
    Node& asker = nodes_[from];
    if (asker.member_of || !asker.fault) return;
    Introduction answer;
    if (nodes_[to].member_of) {
      answer = member_at(to);
    } else {
      note(to, nodes_[to].founding->take(asker.founding->introduce()));
      answer = nodes_[to].founding->introduce();
    }
    if (!asker.member_of) note(from, asker.founding->take(seeds_[to], answer));
  }
  void talk() {
    for (size_t round = 0; round < 4; ++round) {
      for (size_t from = 0; from < size(); ++from) {
        for (size_t to = 0; to < size(); ++to) ask(from, to);
      }
    }
  }

  const std::vector<FoundingSet>& founded() const { return founded_; }

 private:
  Introduction member_at(size_t i) {
    Introduction answer;
    answer.node = members_.at(i);
    answer.cluster_id = nodes_[i].member_of;
    answer.is_member = true;
    answer.offered = NodeId{100 + static_cast<int32_t>(i)};
    return answer;
  }

  void note(size_t i, Status taken) {
    Node& node = nodes_[i];
    if (!taken) node.fault = std::move(taken);
    const auto& outcome = node.founding->outcome();
    if (!outcome || node.member_of) return;
    node.member_of = outcome->cluster_id;
    members_[i] = outcome->self;
    if (!outcome->founders.empty()) founded_.push_back({outcome->cluster_id, outcome->founders});
  }

  Random random_;
  std::vector<Endpoint> seeds_;
  std::vector<Node> nodes_;
  std::map<size_t, Voter> members_;
  std::vector<FoundingSet> founded_;  // as each founder saw it
};

TEST(Founding, BrokerOfAnExistingCluster_KeepsEmptyControllersFromFormingAnother) {
  Founders nodes(3);
  ASSERT_TRUE(nodes[1].founding->take({.node = {}, .cluster_id = "old", .is_member = true, .promised = {}}));
  EXPECT_TRUE(nodes[1].founding->knows_cluster());
  nodes.talk();
  EXPECT_TRUE(nodes.founded().empty());
}

TEST(Founding, BrokerOfAnotherClusterThanTheConfiguredOne_ChangesNothing) {
  Founders nodes(3);
  nodes[1].cluster_id = "new";
  nodes.start(1);
  ASSERT_TRUE(nodes[1].founding->take({.node = {}, .cluster_id = "old", .is_member = true, .promised = {}}));
  nodes.talk();
  ASSERT_FALSE(nodes.founded().empty());
  EXPECT_EQ(nodes.founded().front().cluster_id, "new");
}

TEST(Founding, AllFounders_FormOneClusterWithIdsFromOne) {
  Founders nodes(3);
  nodes.talk();
  ASSERT_EQ(nodes.founded().size(), 3u);
  std::set<NodeId> ids;
  for (const Voter& founder : nodes.founded()[0].founders) ids.insert(founder.id);
  EXPECT_EQ(ids, (std::set<NodeId>{NodeId{1}, NodeId{2}, NodeId{3}}));
  for (const FoundingSet& set : nodes.founded()) EXPECT_EQ(set, nodes.founded()[0]);
}

TEST(Founding, ConfiguredIds_AreKept) {
  Founders nodes(3);
  nodes[0].id = NodeId{2};
  nodes[1].id = NodeId{7};
  nodes[2].cluster_id = "mine";
  for (size_t i = 0; i < 3; ++i) nodes.start(i);
  nodes.talk();
  ASSERT_EQ(nodes.founded().size(), 3u);
  const FoundingSet& set = nodes.founded()[0];
  EXPECT_EQ(set.cluster_id, "mine");
  EXPECT_EQ(set.founders[0].id, NodeId{2});
  EXPECT_EQ(set.founders[1].id, NodeId{7});
  EXPECT_EQ(set.founders[2].id, NodeId{1});
}

TEST(Founding, MissingFounder_IsWaitedForByName) {
  Founders nodes(3);
  nodes.ask(0, 0), nodes.ask(0, 1), nodes.ask(1, 0), nodes.ask(1, 1);
  EXPECT_TRUE(nodes.founded().empty());
  EXPECT_EQ(nodes[0].founding->describe(), "waiting for node-2:9093 to form a cluster");
}

// As Marathon hands out ports: DNS lists the nodes as they come, and for a while one that is gone.
TEST(Founding, SeedsFromDns_FormTheClusterOnceAllAreListed) {
  Founders nodes(3);
  const std::vector<Endpoint> all = nodes.seeds();
  const Endpoint gone{"CONTROLLER", "node-9", 9093};
  for (size_t i = 0; i < 3; ++i) nodes[i].founding->set_seeds({all[0], all[1]});
  nodes.ask(0, 0), nodes.ask(0, 1), nodes.ask(1, 0), nodes.ask(1, 1);
  EXPECT_EQ(nodes[0].founding->describe(), "waiting for 1 more in DNS to form a cluster");
  for (size_t i = 0; i < 3; ++i) nodes[i].founding->set_seeds({all[0], all[1], gone, all[2]});
  nodes.talk();
  EXPECT_TRUE(nodes.founded().empty()) << "node 9 may be one of a cluster that exists";
  EXPECT_EQ(nodes[0].founding->describe(), "waiting for node-9:9093 to form a cluster");
  // DNS may list an address twice.
  for (size_t i = 0; i < 3; ++i) nodes[i].founding->set_seeds({all[0], all[1], all[2], all[0]});
  nodes.talk();
  EXPECT_EQ(nodes.founded().size(), 3u);
}

TEST(Founding, MoreNodesInDnsThanFounders_NobodyBegins) {
  Founders nodes(4);
  for (size_t i = 0; i < 4; ++i) nodes.start(i, 3);
  nodes.talk();
  EXPECT_TRUE(nodes.founded().empty());
  EXPECT_THAT(nodes[0].founding->describe(),
              HasSubstr("lead to 4 nodes, but the cluster must be formed by 3 nodes"));
}

TEST(Founding, FormattedWhileItWaited_HasTheNewDirectoryId) {
  Founders nodes(2);
  nodes[0].formatted.bytes.fill(7);
  nodes.start(0);
  nodes.talk();
  ASSERT_EQ(nodes.founded().size(), 2u);
  const auto& founders = nodes.founded()[0].founders;
  EXPECT_NE(std::ranges::find(founders, nodes[0].formatted, &Voter::directory_id), founders.end());
}

TEST(Founding, FormattedAfterItsPromise_IsRefused) {
  Founders nodes(3);
  for (size_t from = 0; from < 3; ++from) nodes.ask(from, 0), nodes.ask(from, 1), nodes.ask(from, 2);
  for (size_t i = 0; i < 3; ++i) {
    if (nodes[i].founding->introduce().promised.empty()) continue;
    FoundingOptions options;
    options.fs = nodes[i].disk.get();
    options.directory = "/d";
    options.self.directory_id.bytes.fill(7);
    options.size = 3;
    options.random = &nodes.random();
    const auto opened = Founding::open(std::move(options));
    ASSERT_FALSE(opened);
    EXPECT_THAT(opened.error().message, HasSubstr("delete /d/founders.json"));
    return;
  }
  FAIL() << "nobody has promised anything";
}

TEST(Founding, SameIdOrOtherClusterId_EndsTheStart) {
  Founders nodes(2);
  nodes[0].id = nodes[1].id = NodeId{3};
  nodes.start(0), nodes.start(1);
  nodes.talk();
  const Status& told = nodes[0].fault ? nodes[1].fault : nodes[0].fault;
  ASSERT_FALSE(told);
  EXPECT_THAT(told.error().message, HasSubstr("two nodes have node.id 3"));
  nodes[0].id = kNoNode;
  nodes[0].cluster_id = "a";
  nodes[1].cluster_id = "b";
  nodes.start(0), nodes.start(1);
  nodes.talk();
  const Status& other = nodes[0].fault ? nodes[1].fault : nodes[0].fault;
  ASSERT_FALSE(other);
  EXPECT_THAT(other.error().message, HasSubstr("different values of cluster.id"));
}

TEST(Founding, NewDisk_JoinsTheClusterThatExists) {
  Founders nodes(3);
  nodes.talk();
  const std::string cluster = *nodes[0].member_of;
  nodes.replace_disk(1);
  nodes.replace_disk(2);
  nodes.talk();
  EXPECT_EQ(nodes[1].member_of, cluster);
  EXPECT_EQ(nodes[2].member_of, cluster);
  EXPECT_EQ(nodes.founded().size(), 3u) << "nobody founds again";
}

// All have promised, two begin, one of them is lost for good.
TEST(Founding, MemberOfThePromisedCluster_IsProofEnough) {
  Founders nodes(3);
  nodes.talk();
  const FoundingSet set = nodes.founded()[0];
  FoundingOptions options;
  options.fs = nodes[2].disk.get();
  options.directory = "/d";
  options.self = set.founders[2];
  options.seeds = {set.founders[0].endpoints[0], set.founders[1].endpoints[0], set.founders[2].endpoints[0]};
  options.size = 3;
  options.random = &nodes.random();
  auto late = Founding::open(std::move(options)).value();
  Introduction member;
  member.node = set.founders[1];
  member.cluster_id = set.cluster_id;
  member.is_member = true;
  ASSERT_TRUE(late.take(set.founders[1].endpoints[0], member));
  ASSERT_TRUE(late.outcome());
  EXPECT_EQ(late.outcome()->founders, set.founders);
}

TEST(Founding, QuorumHasStarted_TheFoundersAreNotUsedAgain) {
  Founders nodes(1);
  nodes.talk();
  storage::FileSystem& disk = *nodes[0].disk;
  ASSERT_TRUE(read_founding_set(disk, "/d").value());
  const std::string log = "/d/__cluster_metadata-0";
  ASSERT_TRUE(disk.create_directories(log));
  ASSERT_TRUE(storage::write_file_atomically(disk, log + "/0.log", ""));
  ASSERT_TRUE(end_founding(disk, "/d"));
  EXPECT_FALSE(read_founding_set(disk, "/d").value());
  ASSERT_TRUE(disk.remove(log + "/0.log"));
  const auto read = read_founding_set(disk, "/d");
  ASSERT_FALSE(read);
  EXPECT_THAT(read.error().message, HasSubstr("does not know how it has voted"));
}

TEST(Founding, OnlyTheFileLeftOfANode_IsAnEmptyDisk) {
  Founders nodes(2);
  nodes.talk();
  const Uuid before = nodes[1].founding->introduce().node.directory_id;
  ASSERT_TRUE(nodes[1].disk->create_directories("/d/__cluster_metadata-0"));
  ASSERT_TRUE(end_founding(*nodes[1].disk, "/d"));
  nodes[1].member_of.reset();
  nodes.start(1);
  EXPECT_NE(nodes[1].founding->introduce().node.directory_id, before);
  nodes.talk();
  EXPECT_EQ(nodes[1].member_of, nodes[0].member_of);
}

// Other founders have the same cluster.id, and one node was in both sets.
TEST(Founding, FounderBelongsToAnotherSet_TheOthersJoinIt) {
  Founders nodes(3);
  const auto promised = [&](size_t i) { return nodes[i].founding->introduce().promised; };
  size_t first = 0;
  for (; first < 3; ++first) {
    for (size_t to = 0; to < 3; ++to) nodes.ask(first, to);
    if (!promised(first).empty()) break;
  }
  ASSERT_LT(first, 3u);
  Founding& founding = *nodes[first].founding;
  Introduction member = founding.introduce();
  member.is_member = true;
  member.node = promised(first)[(first + 1) % 3];
  member.promised = {member.node, Voter{NodeId{8}, Uuid::generate(nodes.random()), {}}};
  member.offered = NodeId{9};
  ASSERT_TRUE(founding.take(member));
  ASSERT_TRUE(founding.outcome());
  EXPECT_TRUE(founding.outcome()->founders.empty());
  EXPECT_EQ(founding.outcome()->self.id, NodeId{9});
  EXPECT_FALSE(read_founding_set(*nodes[first].disk, "/d").value().has_value());
}

// The old disk may come back: then both sets would have a majority.
TEST(Founding, DiskReplacedAfterAPromise_GetsNoSetOfItsOwn) {
  for (uint64_t seed = 1; seed <= 50; ++seed) {
    Founders nodes(3, seed);
    const auto has_promised = [&](size_t i) { return !nodes[i].founding->introduce().promised.empty(); };
    size_t first = 0;
    for (; first < 3; ++first) {
      for (size_t to = 0; to < 3; ++to) nodes.ask(first, to);
      if (has_promised(first)) break;
    }
    ASSERT_LT(first, 3u);
    for (size_t other = 0; other < 3; ++other) {
      if (other != first) nodes.ask(other, first);
    }
    ASSERT_TRUE(nodes.founded().empty());
    nodes.replace_disk(first);
    nodes.talk();
    for (const FoundingSet& set : nodes.founded()) ASSERT_EQ(set, nodes.founded()[0]) << "seed " << seed;
  }
}

TEST(Founding, OtherClusterAtTheAddresses_IsRefusedWithBothIds) {
  Founders nodes(3);
  nodes.talk();
  nodes.replace_disk(1);
  nodes[1].cluster_id = "wanted";
  nodes.start(1);
  nodes.talk();
  ASSERT_FALSE(nodes[1].fault);
  EXPECT_THAT(nodes[1].fault.error().message, HasSubstr(*nodes[0].member_of + ", but cluster.id is wanted"));
}

Introduction member_of(const std::string& cluster, uint8_t directory, NodeId offered = kNoNode) {
  Introduction member;
  member.node.directory_id.bytes.fill(directory);
  member.cluster_id = cluster;
  member.is_member = true;
  member.offered = offered;
  return member;
}

TEST(Founding, SeedsOfTwoClusters_AreRefusedWithBothIds) {
  Founders nodes(3);
  Founding& founding = *nodes[2].founding;
  ASSERT_TRUE(founding.take(nodes.seeds()[0], member_of("a", 1, NodeId{4})));
  EXPECT_FALSE(founding.outcome()) << "the others may belong to another cluster";
  const Status taken = founding.take(nodes.seeds()[1], member_of("b", 2));
  ASSERT_FALSE(taken);
  EXPECT_THAT(taken.error().message, HasSubstr("two clusters, a and b"));
}

TEST(Founding, SilentSeeds_DoNotKeepANodeFromItsCluster) {
  Founders nodes(3);
  Founding& founding = *nodes[2].founding;
  ASSERT_TRUE(founding.miss(nodes.seeds()[1]));
  ASSERT_TRUE(founding.take(nodes.seeds()[0], member_of("a", 1, NodeId{4})));
  ASSERT_TRUE(founding.take(nodes.seeds()[0], member_of("a", 1)));
  EXPECT_FALSE(founding.outcome());
  ASSERT_TRUE(founding.miss(nodes.seeds()[2]));
  ASSERT_TRUE(founding.outcome());
  EXPECT_EQ(founding.outcome()->cluster_id, "a");
  EXPECT_EQ(founding.outcome()->self.id, NodeId{4}) << "the first id that was offered";
}

TEST(Founding, MalformedPromise_IsNamed) {
  storage::MemoryFileSystem fs;
  ASSERT_TRUE(fs.create_directories("/d"));
  for (const char* text :
       {"", "{}", "[]", R"({"version":1,"founders":[]})",
        R"({"version":2,"cluster_id":"","directory_id":"AAAAAAAAAAAAAAAAAAAAAA","founders":[]})",
        R"({"version":"x"})"}) {
    ASSERT_TRUE(storage::write_file_atomically(fs, "/d/founders.json", text));
    const auto read = read_founding_set(fs, "/d");
    ASSERT_FALSE(read);
    EXPECT_TRUE(read.error().message.starts_with(
        "/d/founders.json is malformed. If the other controllers are running"));
  }
}

// Messages in any order, crashes that lose what was not synced, and disks that are replaced.
TEST(Founding, WhateverFails_ThereIsNeverASecondCluster) {
  for (uint64_t seed = 1; seed <= 3000; ++seed) {
    Founders nodes(2 + seed % 3, seed);
    Random& random = nodes.random();
    const bool replaces = seed % 2 == 0;
    for (int step = 0; step < 60; ++step) {
      const size_t from = random.below(nodes.size());
      if (random.below(10) == 0) nodes.crash(from);
      // A cluster whose disks are all gone is no cluster any more.
      if (replaces && random.below(25) == 0 && nodes.founded().empty()) nodes.replace_disk(from);
      nodes.ask(from, random.below(nodes.size()));
    }
    for (const FoundingSet& set : nodes.founded()) ASSERT_EQ(set, nodes.founded()[0]) << "seed " << seed;
    if (replaces) continue;
    nodes.talk();
    for (size_t i = 0; i < nodes.size(); ++i)
      ASSERT_TRUE(nodes[i].member_of) << "seed " << seed << ": " << nodes[i].founding->describe();
  }
}

}  // namespace
}  // namespace tributary::quorum
