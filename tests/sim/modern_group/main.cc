// modern_group_sim [--steps K] [--trace 1], and what seeds.h says.
//
// Members of a consumer group, a streams group, or a group that also has classic members come, go and freeze.
// Responses get lost, appends fail or hang, topics change and the coordinator crashes. No partition may have
// two owners, no epoch may fall, the log must never have both kinds of group, and at last everything must be
// assigned.
#include <list>

#include "group/modern_client.h"
#include "sim/seeds.h"
#include "tributary/base/assert.h"
#include "tributary/wire/records/consumer_protocol.h"

namespace tributary::group {
namespace {

using wire::ErrorCode;
using Assignment = wire::consumer_protocol::ConsumerProtocolAssignment;
constexpr int32_t kSessionMs = 10'000;

struct Actor : ModernClient {
  bool is_classic = false;
  bool is_dead = false;
  bool has_asked = false;
  int64_t asked_ms = 0;
  int64_t lease_ms = 0;  // until then the coordinator cannot have removed it
  int32_t highest_epoch = 0;
  enum class Phase { kJoin, kSync, kBeat } phase = Phase::kJoin;
  std::map<std::string, std::vector<uint8_t>> plan;  // of a classic leader

  void start_over() {
    epoch = 0;
    owned = assigned = {};
    phase = Phase::kJoin;
  }
};

class ModernRun {
 public:
  ModernRun(uint64_t seed, bool trace) : random_(seed), trace_(trace), kind_(static_cast<Kind>(seed % 3)) {
    world_.group_settings = {kSessionMs, 1'000, random_.one_in(2) ? 0 : 1'000, 500, 1};
    world_.hold_appends = world_.hold_loads = world_.keeps_failed = true;
    config_.initial_rebalance_delay_ms = 100;
    config_.may_downgrade = !random_.one_in(4);
    for (const char* topic : {"t", "u", "shuffled", "counts"}) world_.add_topic(topic, 6);
    crash();
  }

  void run(uint64_t steps) {
    for (uint64_t i = 0; i < steps; ++i) {
      random_.one_in(8) ? disturb() : step();
      check_actors();
    }
    world_.hold_appends = world_.hold_loads = false;
    world_.append_results.clear();
    add_actor();
    for (int second = 0; second < 100; ++second) {
      for (Actor& actor : actors_) act(actor, false);
      world_.advance(1'000);
      check_actors();
    }
    check_end();
    check_log();
  }

 private:
  enum class Kind { kConsumers, kStreams, kMixed };

  Actor& any() { return *std::next(actors_.begin(), static_cast<ptrdiff_t>(random_.below(actors_.size()))); }

  void step() {
    if (actors_.empty()) add_actor();
    act(any(), true);
    if (random_.one_in(2)) world_.run_append();
    if (random_.one_in(2)) world_.run_load();
    world_.advance(static_cast<int64_t>(random_.below(100)));
  }

  void disturb() {
    if (actors_.empty() || (actors_.size() < 6 && random_.one_in(4))) return add_actor();
    const uint64_t choice = random_.below(8);
    if (trace_) fmt::print("{} disturbance {}\n", world_.monotonic_ms(), choice);
    if (choice == 0) crash();
    if (choice == 1)
      world_.append_results.push_back(random_.one_in(2) ? ErrorCode::kNotEnoughReplicas
                                                        : ErrorCode::kNotEnoughReplicasAfterAppend);
    if (choice == 2) world_.advance(static_cast<int64_t>(random_.below(7'000)));
    if (choice == 3) end(any());
    if (choice == 4 && kind_ == Kind::kConsumers)
      world_.add_topic("u", static_cast<int32_t>(1 + random_.below(9)));
    if (choice == 5 && kind_ == Kind::kConsumers)
      any().consumer.subscribed_topic_regex = random_.one_in(2) ? "u|v" : "";
    if (choice == 6) any().consumer.server_assignor = random_.one_in(2) ? "range" : "uniform";
    if (choice == 7) {
      world_.group_settings.standby_replicas = static_cast<int32_t>(random_.below(3));
      ++world_.revision;
    }
  }

  // The next coordinator may find some of the batches that were under way.
  void crash() {
    coordinator_.reset();
    while (random_.one_in(2)) world_.run_append();
    world_.pending.clear();
    world_.loads.clear();
    coordinator_ = std::make_unique<Coordinator>(config_, world_, probe_);
    coordinator_->start({"g"});
  }

  void add_actor() {
    Actor& actor = actors_.emplace_back();
    actor.consumer.subscribed_topic_regex = "";
    actor.is_classic = kind_ == Kind::kMixed && !random_.one_in(3);
    if (!actor.is_classic) actor.id = fmt::format("m{}", ++names_);
    if (kind_ == Kind::kStreams) actor.run_streams(std::string_view("pqr").substr(random_.below(3), 1));
    const bool is_taken = std::ranges::any_of(
        actors_, [](const Actor& other) { return other.consumer.instance_id.has_value(); });
    if (kind_ == Kind::kConsumers && !is_taken) actor.consumer.instance_id = "static";
  }

  void end(Actor& actor) {
    actor.is_dead = true;
    if (actor.is_waiting || actor.is_classic || random_.one_in(3)) return;
    actor.epoch = actor.consumer.instance_id ? -2 : -1;
    actor.send(*coordinator_);
  }

  void act(Actor& actor, bool has_faults) {
    if (actor.is_waiting || actor.is_dead || actor.has_asked) return;
    actor.has_asked = true;
    actor.asked_ms = world_.monotonic_ms();
    if (actor.is_classic) return act_classic(actor);
    actor.is_deaf = has_faults && random_.one_in(10);
    if (!has_faults || !random_.one_in(4)) actor.owned = actor.assigned;
    actor.send(*coordinator_);
  }

  // An eager consumer: it gives up everything before it joins.
  void act_classic(Actor& actor) {
    actor.is_waiting = true;
    const auto hear = [&actor](ErrorCode error) {
      actor.is_waiting = false;
      actor.error = error;
      if (error != ErrorCode::kNone) actor.start_over();
      return error == ErrorCode::kNone;
    };
    const RequestInfo info{4, "c", "/h"};
    if (actor.phase == Actor::Phase::kBeat) {
      coordinator_->heartbeat(info, {"g", actor.epoch, actor.id},
                              [hear](const auto& response) { hear(response.error_code); });
    } else if (actor.phase == Actor::Phase::kJoin) {
      coordinator_->join_group(
          info, {"g", kSessionMs, 30'000, actor.id, {}, "consumer", {{"range", subscription_}}},
          [hear, &actor](const auto& response) {
            if (response.error_code == ErrorCode::kMemberIdRequired) actor.id = response.member_id;
            if (hear(response.error_code)) joined(actor, response);
          });
    } else {
      wire::SyncGroupRequest request{"g", actor.epoch, actor.id};
      for (const auto& [id, bytes] : actor.plan) request.assignments.push_back({id, bytes});
      coordinator_->sync_group(info, request, [this, hear, &actor](const auto& response) {
        if (hear(response.error_code)) synced(actor, response.assignment);
      });
    }
  }

  static void joined(Actor& actor, const wire::JoinGroupResponse& response) {
    actor.epoch = response.generation_id;
    actor.phase = Actor::Phase::kSync;
    actor.plan.clear();
    for (size_t i = 0; i < response.members.size(); ++i) {
      Assignment share{{{"t"}}};
      for (size_t partition = i; partition < 6; partition += response.members.size())
        share.assigned_partitions[0].partitions.push_back(static_cast<int32_t>(partition));
      actor.plan[std::string(response.members[i].member_id)] = coordinator::prefixed(0, share, 0);
    }
  }

  void synced(Actor& actor, ByteView bytes) const {
    actor.phase = Actor::Phase::kBeat;
    wire::Reader in(bytes);
    Assignment share;
    share.decode(in, in.read_int16());
    for (const auto& topic : share.assigned_partitions) {
      for (const int32_t partition : topic.partitions)
        actor.owned.insert({world_.topic_id(topic.topic).to_string(), partition});
    }
  }

  void digest(Actor& actor) const {
    if (trace_)
      fmt::print("{} {}: {}, epoch {}, owns {}; {}\n", world_.monotonic_ms(), actor.id,
                 error_name(actor.error), actor.epoch, actor.owned.size(), coordinator_->state_of("g"));
    if (actor.error == ErrorCode::kNone) {
      TRIBUTARY_ASSERT(kind_ == Kind::kMixed || actor.epoch >= actor.highest_epoch, "an epoch fell");
      actor.highest_epoch = actor.epoch;
      actor.lease_ms = actor.asked_ms + kSessionMs;
    } else if (actor.error == ErrorCode::kUnknownMemberId || actor.error == ErrorCode::kGroupIdNotFound) {
      TRIBUTARY_ASSERT(actor.is_classic || actor.lease_ms <= world_.monotonic_ms(),
                       "a live member was removed");
      if (actor.is_classic) actor.id.clear();
      actor.start_over();
    } else if (actor.error == ErrorCode::kFencedMemberEpoch) {
      actor.start_over();
    }
  }

  void check_actors() {
    actors_.remove_if([](const Actor& actor) { return actor.is_dead && !actor.is_waiting; });
    active_.clear();
    std::set<std::pair<std::string_view, Held>> in_processes;
    for (Actor& actor : actors_) {
      if (actor.is_dead) continue;
      // A classic heartbeat succeeds while the group is loading, so it cannot renew a lease that has ended.
      if (actor.is_classic && actor.phase == Actor::Phase::kBeat && actor.lease_ms <= world_.monotonic_ms())
        actor.start_over();
      if (!actor.is_waiting && std::exchange(actor.has_asked, false)) digest(actor);
      if (actor.lease_ms <= world_.monotonic_ms()) continue;
      for (const Held& held : actor.owned) {
        TRIBUTARY_ASSERT(held.is_standby || active_.insert(held).second, "a partition has two owners");
        if (actor.streams)
          TRIBUTARY_ASSERT(
              in_processes.insert({*actor.streams->process_id, {held.source, held.partition}}).second,
              "a process has a task twice");
      }
    }
  }

  void check_end() const {
    const bool reads_u = std::ranges::any_of(
        actors_, [](const Actor& actor) { return actor.consumer.subscribed_topic_regex == "u|v"; });
    const int32_t all = kind_ == Kind::kStreams ? 12 : 6 + (reads_u ? world_.partition_count("u") : 0);
    TRIBUTARY_ASSERT(coordinator_->state_of("g") == "Stable", "the group is {}", coordinator_->state_of("g"));
    TRIBUTARY_ASSERT(std::ssize(active_) == all, "{} of {} partitions have an owner", active_.size(), all);
    for (const Actor& actor : actors_) TRIBUTARY_ASSERT(actor.error == ErrorCode::kNone, "{}", actor.message);
  }

  void check_log() const {
    StoredGroups groups;
    for (const auto& batch : world_.log) {
      apply_records(groups, batch);
      TRIBUTARY_ASSERT(!groups["g"].metadata || groups["g"].modern.empty(), "the group is of two kinds");
    }
  }

  Random random_;
  const bool trace_;
  const Kind kind_;
  const std::vector<uint8_t> subscription_ =
      coordinator::prefixed(0, wire::consumer_protocol::ConsumerProtocolSubscription{{"t"}}, 0);
  CoordinatorConfig config_;
  CoordinatorProbe probe_;
  MemoryEnvironment world_;
  std::list<Actor> actors_;
  std::set<Held> active_;
  int names_ = 0;
  std::unique_ptr<Coordinator> coordinator_;
};

}  // namespace
}  // namespace tributary::group

int main(int argc, char** argv) {
  const tributary::sim::Arguments arguments(argc, argv);
  setlinebuf(stdout);
  const uint64_t seeds = run_seeds(arguments, 1000, [&](uint64_t seed) {
    tributary::group::ModernRun(seed, arguments.number("--trace", 0) != 0)
        .run(arguments.number("--steps", 1000));
    return true;
  });
  fmt::print("{} seeds, no partition had two owners, every group came to rest\n", seeds);
}
