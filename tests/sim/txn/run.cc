// txn_sim [--trace 1], and what seeds.h says. Enough seeds that never reached a branch fail, too.
//
// Producers work through a time of bad luck, and then all die. Their transactions must end without them. Then
// a new producer of each id must commit, and the history is judged.
#include "client.h"
#include "group_offsets.h"
#include "sim/seeds.h"
#include "topic.h"

namespace tributary::sim {
namespace {

class TxnRun {
 public:
  TxnRun(uint64_t seed, int trace, TxnCounts& counts) : world_(seed, trace, counts) {
    for (size_t place = 0; place < kTopics; ++place)
      partitions_[place] = &topics_.emplace_back(world_, history_, coordinators_, place);
    partitions_[kOffsets] = &offsets_;
  }

  bool run() {
    for (const int64_t end = world_.now + 3'000 + longest_outage_; world_.now < end && !world_.failed;
         live(1)) {
      replace_clients();
      harm_coordinator();
      harm_partition();
    }
    world_.healing = true;
    settle(longest_outage_ + 500);
    for (size_t id = 0; id < kIds; ++id) {
      start_client(id);
      await([&] { return newest_[id]->has_committed() ? "" : "a new producer cannot commit"; });
      newest_[id]->die();
    }
    settle(10);
    for (Topic& topic : topics_) topic.read();
    offsets_.read_all();
    live(10);
    history_.judge();
    return !world_.failed;
  }

 private:
  void live(int64_t ms) {
    for (; ms > 0 && !world_.failed; --ms) {
      world_.turn();
      if (world_.random.one_in(world_.healing ? 40 : 4)) any_partition().read();
    }
  }

  void await(const std::function<std::string()>& obstacle) {
    for (const int64_t end = world_.now + 10'000; !world_.failed; live(10)) {
      const std::string what = obstacle();
      if (what.empty()) return;
      if (world_.now > end) world_.fail(what);
    }
  }

  // `ms` is enough for the last outage to end and the last request to arrive.
  void settle(int64_t ms) {
    for (Client& client : clients_) client.die();
    live(ms);
    await([this] { return coordinators_.unfinished(); });
    for (Partition* partition : partitions_) {
      await([partition] {
        partition->abort_hanging();
        return partition->is_stable() ? "" : "a transaction hangs";
      });
    }
  }

  void start_client(size_t id) {
    newest_[id] = &clients_.emplace_back(world_, history_, coordinators_, partitions_, id);
  }

  void replace_clients() {
    const size_t id = world_.random.below(kIds);
    const bool is_alive = newest_[id] != nullptr && newest_[id]->is_alive();
    if (is_alive && world_.unlucky(600)) newest_[id]->die();
    if (is_alive ? world_.unlucky(200) : world_.random.one_in(10)) start_client(id);
  }

  void harm_coordinator() {
    if (world_.unlucky(300)) coordinators_.move();
    if (world_.unlucky(3'000)) coordinators_.refuse_appends_for(outage());
    if (world_.unlucky(3'000)) coordinators_.stall_for(outage());
    if (world_.unlucky(is_restless_ ? 100 : 2'000)) world_.level = static_cast<int16_t>(world_.between(0, 2));
    if (world_.random.one_in(30))
      coordinators_.handle(coordinators_.find(), world_.random.below(kIds), txn::Expire{},
                           [](const Answer&) {});
  }

  void harm_partition() {
    if (world_.unlucky(is_restless_ ? 6 : 100)) any_partition().change_leader();
    if (world_.unlucky(1'500)) any_partition().refuse_appends_for(outage());
    if (world_.unlucky(2'000)) topics_[world_.random.below(kTopics)].delete_for(world_.between(1, 200));
  }

  Partition& any_partition() { return *partitions_[world_.random.below(partitions_.size())]; }
  int64_t outage() { return world_.between(1, longest_outage_); }

  TxnWorld world_;
  const int64_t longest_outage_ = world_.random.one_in(16) ? 8'000 : 400;
  const bool is_restless_ = world_.random.one_in(4);  // leaders and levels change all the time
  History history_{world_};
  Places partitions_ = {};
  Coordinators coordinators_{world_, history_, partitions_};
  std::deque<Topic> topics_;
  GroupOffsets offsets_{world_, history_, coordinators_};
  std::deque<Client> clients_;
  std::array<Client*, kIds> newest_ = {};
};

}  // namespace
}  // namespace tributary::sim

int main(int argc, char** argv) {
  const tributary::sim::Arguments arguments(argc, argv);
  const auto trace = static_cast<int>(arguments.number("--trace", 0));
  tributary::sim::TxnCounts counts;
  const uint64_t seeds = run_seeds(
      arguments, 300, [&](uint64_t seed) { return tributary::sim::TxnRun(seed, trace, counts).run(); });
  return seeds > 0 ? report(counts, seeds) : 1;
}
