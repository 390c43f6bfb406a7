// What happens to disks.
#include "faults/faults.h"

namespace tributary::sim::daemon {
namespace {

using Damage = void (*)(const Scene&, Node&, const Node::Backup& earlier);

Words some_disks(const Scene& at, const Node& node) {
  return at.dice.some(node.log_dirs, 1 + at.dice.below(2));
}
std::string folder_of(const std::string& path) { return path.substr(0, path.rfind('/')); }
bool is_metadata(const std::string& path) { return path.find("/__cluster_metadata-0/") != std::string::npos; }

// Of all its partitions, or of half of them.
Words some_segments(const Scene& at, const Node& node) {
  const uint64_t choice = at.dice.below(3);
  Words segments = node.files();
  std::erase_if(segments, [&](const std::string& path) {
    return !path.ends_with(".log") || is_metadata(path) ||
           static_cast<uint64_t>(folder_of(path).back()) % 2 == choice;
  });
  return segments;
}

void remove_files(const Node& node, const Words& paths) {
  say("{} loses {}", node.name(), paths);
  for (const std::string& path : paths) {
    static_cast<void>(node.disk(path).memory().remove_all(path));
    static_cast<void>(node.disk(path).memory().sync_directory(folder_of(path)));
  }
}

void empty_disk(const Scene& at, Node& node, const Node::Backup&) { node.erase(some_disks(at, node)); }
void restored_copy(const Scene& at, Node& node, const Node::Backup& earlier) {
  ++at.day.snapshots_put_back;
  node.restore(earlier, some_disks(at, node));
}

// What was written since the copy is gone, and the last batch may be torn.
void short_logs(const Scene& at, Node& node, const Node::Backup& earlier) {
  for (const std::string& path : some_segments(at, node)) {
    const SimDisk::Backup& before = earlier.logs.at(folder_of(folder_of(path)));
    const uint64_t size = (before.contains(path) ? before.at(path).size() : 0) + at.dice.pick({0U, 30U});
    const auto file = node.disk(path).memory().open(path, storage::OpenMode::kReadWrite).value();
    static_cast<void>(file->truncate(std::min(size, file->size().value())));
  }
}

void deleted_folders(const Scene& at, Node& node, const Node::Backup&) {
  std::set<std::string> folders;
  for (const std::string& path : some_segments(at, node)) folders.insert(folder_of(path));
  remove_files(node, {folders.begin(), folders.end()});
}

// A cleanup job takes them for log files.
void deleted_segments(const Scene& at, Node& node, const Node::Backup&) {
  const Words segments = some_segments(at, node);
  remove_files(node, at.dice.some(segments, segments.size() >> at.dice.below(2)));
}

// One segment of each log.
void emptied_segments(const Scene& at, Node& node, const Node::Backup&) {
  std::set<std::string> folders;
  for (const std::string& path : at.dice.some(some_segments(at, node))) {
    if (!folders.insert(folder_of(path)).second) continue;
    say("{} is emptied", path);
    static_cast<void>(
        node.disk(path).memory().open(path, storage::OpenMode::kReadWrite).value()->truncate(0));
  }
}

void deleted_metadata_log(const Scene&, Node& node, const Node::Backup&) {
  Words files = node.files();
  std::erase_if(files, [](const std::string& path) { return !is_metadata(path) || !path.ends_with(".log"); });
  remove_files(node, files);
}

void deleted_checkpoints(const Scene&, Node& node, const Node::Backup&) {
  Words files = node.files();
  std::erase_if(files, [](const std::string& path) { return !path.ends_with("-checkpoint"); });
  remove_files(node, files);
}

// One machine suffers the damage, while any others die, too. One of them may have missed the last writes, so
// that the victim had one of only two copies.
template <Damage kDamage>
void losing(const Scene& at) {
  Node& victim = *at.dice.pick(kDamage == deleted_metadata_log ? at.cluster.controllers() : at.cluster.nodes);
  const Node::Backup earlier = victim.back_up();
  Nodes dead = at.all_but(victim);
  dead.resize(at.dice.pick({size_t{0}, size_t{1}, dead.size(), dead.size()}));
  if (!dead.empty() && at.dice.one_in(2)) dead.front()->kill();
  at.expect_writes();
  at.expect_controller();
  at.dice.wait_up_to(10 * kSecond);
  const bool are_stopped = at.dice.one_in(4), is_last = at.dice.one_in(2);
  if (!is_last) at.dice.one_in(3) ? victim.stop() : victim.kill();
  for (Node* node : dead) {
    if (node->runs()) are_stopped ? node->stop() : node->kill();
  }
  if (is_last) are_stopped ? victim.stop() : victim.kill();
  say("the disk of {} is damaged", victim.name());
  kDamage(at, victim, earlier);
  at.cluster.damaged = &victim;
  dead.insert(dead.begin(), &victim);
  for (Node* node : at.dice.one_in(2) ? dead : at.dice.some(dead)) {
    node->start();
    at.dice.wait_up_to(4 * kSecond);
  }
}

// The brokers are stopped, and the last one is damaged. It starts before the others.
void damage_last_to_stop(const Scene& at) {
  const Nodes brokers = at.dice.some(at.cluster.brokers());
  Node& last = *brokers.back();
  const Node::Backup earlier = last.back_up();
  at.expect_writes();
  for (Node* node : brokers) node->stop();
  at.dice.pick<Damage>({short_logs, deleted_folders, deleted_segments})(at, last, earlier);
  at.cluster.damaged = &last;
  for (Node* node : Nodes(brokers.rbegin(), brokers.rend())) {
    node->start();
    os::sleep(2 * kSecond);
  }
}

// The broker notices it within seconds, and copies the records again.
void deleted_while_running(const Scene& at) {
  Node& victim = *at.dice.pick(at.cluster.brokers());
  const Words segments = at.dice.some(some_segments(at, victim), 1 + at.dice.below(10));
  remove_files(victim, segments);
  os::sleep(2 * kNotice);
}

// Disk after disk is replaced, each as soon as health allows it, or as an orchestrator does it: when the last
// node is ready.
void swap_disks(const Scene& at) {
  const bool asks_health = at.day.has(Feature::kNoNodeIds) || at.dice.one_in(2);
  for (Node* node : at.dice.some(at.cluster.nodes, 3)) {
    if (asks_health) at.recover();
    at.dice.one_in(2) ? node->stop() : node->kill();
    node->erase(some_disks(at, *node));
    node->start();
    for (const Nanos end = os::after(kRecovery); !asks_health && !at.cluster.http(*node, "/readyz");
         os::sleep(20 * kMillisecond)) {
      if (os::now() > end) found("no recovery", "{}", at.cluster.http(*node, "/readyz").complaint());
    }
  }
}

// Each call fails, until the disk is mended or replaced.
void failing_disk(const Scene& at) {
  Node& node = at.any_node();
  const std::string directory = at.dice.pick(node.log_dirs);
  say("{} of {} fails", directory, node.name());
  node.disk(directory).has_failed = true;
  at.dice.wait_up_to(10 * kSecond);
  at.expect_writes();
  node.kill();
  node.disk(directory).has_failed = false;
  if (at.dice.one_in(2)) node.erase({directory});
  node.start();
}

// Two controllers lose their disks at once. That is more than the promise, but the third has everything:
// docs/operate/recovery.md.
void lose_majority(const Scene& at) {
  const Nodes voters = at.dice.some(at.cluster.controllers());
  for (Node* node : at.cluster.nodes) node->kill();
  for (Node* lost : {voters[1], voters[2]}) lost->erase(lost->log_dirs);
  voters[0]->run_task({"--rebuild-quorum", "--dry-run"});
  voters[0]->run_task({"--rebuild-quorum"});
  voters[0]->start();
  for (Node* node : at.all_but(*voters[0])) node->start();
  Day::within(kRecovery, "no way out", [&] {
    const auto known = at.cluster.metadata();
    return known && known->brokers.size() == at.cluster.brokers().size()
               ? ""
               : "not all brokers run after the rebuild";
  });
  at.cluster.tool("topic elect --all --unclean --dry-run");
  Day::within(kRecovery, "no way out",
              [&] { return at.cluster.tool("topic elect --all --unclean").complaint(); });
}

void fill(const Nodes& nodes, const Words& directories, bool is_full) {
  for (const Node* node : nodes) {
    say("{} {} of {}", is_full ? "fill" : "free", directories, node->name());
    for (const std::string& directory : directories) node->disk(directory).set_full(is_full);
  }
}

// The others take over. The node may restart while its disk is full.
void one_full_disk(const Scene& at) {
  Node& node = at.any_node();
  const Words directories = some_disks(at, node);
  fill({&node}, directories, true);
  os::sleep(8 * kSecond);
  at.expect_writes();
  if (at.dice.one_in(2)) {
    node.kill();
    node.start();
    os::sleep(3 * kSecond);
  }
  fill({&node}, directories, false);
}

// A topic can still be deleted.
void all_disks_full(const Scene& at) {
  const Nodes& all = at.cluster.nodes;
  at.day.insist(at.cluster, "topic create ballast --if-not-exists");
  fill(all, all[0]->log_dirs, true);
  at.cluster.tool("topic create too-much -p 10 --timeout 5s");
  os::sleep(3 * kSecond);
  if (at.dice.one_in(2)) {
    for (Node* node : all) node->kill();
    for (Node* node : all) node->start();
  }
  Day::within(kStall, "no way out", [&] {
    return at.cluster.tool("topic delete ballast too-much --if-exists --timeout 10s").complaint();
  });
  fill(all, all[0]->log_dirs, false);
}

// Each sync takes up to half a second, and the active controller dies.
void slow_disks(const Scene& at) {
  const Nodes slow = at.dice.some(at.cluster.nodes, at.dice.pick({size_t{2}, SIZE_MAX}));
  const auto set = [&](Nanos time) {
    for (const Node* node : slow) {
      say("a sync takes {} ms on {}", time / kMillisecond, node->name());
      for (Disk& disk : disks_of(node->machine)) disk.sync_time = time;
    }
  };
  Node& controller = at.day.active_controller(at.cluster);
  set(500 * kMillisecond);
  at.dice.wait_up_to(3 * kSecond);
  controller.kill();
  at.expect_controller();
  at.expect_writes(2 * kStall);
  set(Disk::kUsualSyncTime);
  controller.start();
}

// Reads go to the disks, as they do when other programs need the memory. Half of the files keep their first
// bytes in the cache, so that reads end short.
void cold_caches(const Scene& at) {
  say("the page caches are emptied again and again");
  for (int left = 20; left > 0; --left, os::sleep(500 * kMillisecond)) {
    const Node& node = at.any_node();
    for (const std::string& path : node.files())
      node.disk(path).memory().evict(
          path, os::chance().below(2) * os::chance().below(uint64_t{8} << os::chance().below(14)));
  }
}

}  // namespace

std::vector<Fault> faults_of_disks() {
  Fault majority{"lose-majority", lose_majority};
  // The last changes of the metadata may be lost.
  majority.excludes = {Feature::kReplays,        Feature::kRestores,     Feature::kMoves,
                       Feature::kMorePartitions, Feature::kTopicChanges, Feature::kSettings};
  return {{"empty-disk", losing<empty_disk>},
          {"restored-copy", losing<restored_copy>},
          {"short-logs", losing<short_logs>},
          {"deleted-folders", losing<deleted_folders>},
          {"deleted-segments", losing<deleted_segments>},
          {"emptied-segments", losing<emptied_segments>},
          {"deleted-metadata-log", losing<deleted_metadata_log>},
          {"deleted-checkpoints", losing<deleted_checkpoints>},
          {"damage-last-to-stop", damage_last_to_stop},
          {"deleted-while-running", deleted_while_running},
          {"swap-disks", swap_disks},
          {"failing-disk", failing_disk},
          majority,
          {"one-full-disk", one_full_disk},
          {"all-disks-full", all_disks_full},
          {"slow-disks", slow_disks},
          {"cold-caches", cold_caches}};
}

}  // namespace tributary::sim::daemon
