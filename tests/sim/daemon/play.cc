#include "play.h"

#include <rocksdb/db.h>

#include "features/features.h"
#include "os/boot.h"
#include "world/bucket.h"

namespace tributary::sim::daemon {
namespace {

constexpr size_t kSteps = 4, kTurmoilOneIn = 12;
constexpr Nanos kFirstDay = 1'800'000'000 * kSecond;

struct WorkloadKind {
  std::optional<Feature> feature;
  Work (*start)(Day&);
};

// They begin and are audited in this order, and stop in the reverse one.
constexpr auto kWorkloads = std::to_array<WorkloadKind>({{{}, run_producers},
                                                         {Feature::kClassicGroups, run_classic_group},
                                                         {Feature::kConsumerGroups, run_consumer_group},
                                                         {Feature::kStreamsGroups, run_streams_group},
                                                         {Feature::kShareGroup, run_share_group},
                                                         {{}, run_readers},
                                                         {Feature::kOddClients, run_odd_clients},
                                                         {Feature::kGatherings, run_gathering},
                                                         {Feature::kSchemas, run_schemas},
                                                         {Feature::kReplays, run_replays},
                                                         {Feature::kRestores, run_restores},
                                                         {Feature::kMoves, run_moves},
                                                         {Feature::kMorePartitions, run_more_partitions},
                                                         {Feature::kTopicChanges, run_topic_changes},
                                                         {Feature::kSettings, run_settings},
                                                         {Feature::kConsole, run_console},
                                                         {Feature::kErasures, run_erasures},
                                                         {Feature::kTables, run_tables},
                                                         {Feature::kHourlyFiles, run_hourly_files},
                                                         {Feature::kMirrors, run_mirrors}});

bool choose(Dice& dice, Feature feature, uint64_t seed) {
  switch (feature) {
    case Feature::kTables:
      return seed % 4 == 1;  // without the dice, so that recorded seeds keep their plans
    case Feature::kErasures:
      return seed % 4 != 0;
    case Feature::kIdempotence:
      return !dice.one_in(5);
    case Feature::kTransactions:
    case Feature::kCompaction:
      return dice.one_in(2);
    case Feature::kTls:
    case Feature::kMovingShards:
      return dice.one_in(8);  // they take most of the time
    case Feature::kNoNodeIds:
    case Feature::kFlush:
    case Feature::kDefaultTimes:
      return dice.one_in(5);
    default:
      return dice.one_in(is_chore(static_cast<size_t>(feature)) ? 3 : 4);
  }
}

Words names_of(const Features& features, bool only_chores) {
  Words names;
  for (size_t i = 0; i < features.size(); ++i) {
    if (features[i] && (!only_chores || is_chore(i))) names.emplace_back(kFeatureNames[i]);
  }
  return names;
}

std::string describe(const Step& step) {
  const Words chores = names_of(step.features, true);
  return fmt::format("step {}: {}{}{}", step.number, all_faults()[step.fault].name,
                     chores.empty() ? "" : ", during ", fmt::join(chores, ", "));
}

// RocksDB's threads serve all daemons. They begin with the first database, and must not die with a node.
void start_rocksdb() {
  rocksdb::Options options;
  options.create_if_missing = true;
  options.max_file_opening_threads = 1;
  rocksdb::DB* database = nullptr;
  const rocksdb::Status opened = rocksdb::DB::Open(options, "first", &database);
  if (!opened.ok()) found("crash", "RocksDB: {}", opened.ToString());
}

class Play {
 public:
  explicit Play(const Plan& plan) : day_(plan) {
    bucket().objects.set_page(day_.dice.pick({5U, 1000U}));
    day_.found_clusters();
    for (const WorkloadKind& kind : kWorkloads) {
      if (!kind.feature || day_.has(*kind.feature)) workloads_.emplace_back(kind.feature, kind.start(day_));
    }
    settle();
  }

  void take(const Step& step) {
    say_line(describe(step));
    Dice dice(step.seed);
    dice.wait_up_to(5 * kSecond);
    day_.is_calm = false;
    std::vector<os::Thread*> chores;
    for (const auto& [feature, work] : workloads_) {
      if (feature && is_chore(static_cast<size_t>(*feature)) && step.features.has(*feature))
        chores.push_back(&begin_chore(*work, dice.next()));
    }
    dice.wait_up_to(kSecond);
    all_faults()[step.fault].happen({day_, *dice.pick(day_.clusters()), dice});
    for (Cluster* cluster : day_.clusters()) day_.recover(*cluster);
    day_.is_calm = true;
    day_.calm_since = os::now();
    for (os::Thread* chore : chores) os::join(*chore);
    settle();
    if (!chores.empty()) day_.recover(day_.region);
  }

  void audit() {
    say("the day ends");
    for (auto at = workloads_.rbegin(); at != workloads_.rend(); ++at) at->second->stop();
    for (const auto& [feature, work] : workloads_) work->audit();
    for (Cluster* cluster : day_.clusters()) day_.recover(*cluster);
    for (Node* node : day_.dice.some(day_.dice.pick(day_.clusters())->nodes, 1)) node->stop();
  }

 private:
  static os::Thread& begin_chore(Workload& work, uint64_t seed) {
    return os::start_thread(os::current_process(), [&work, seed] {
      Dice dice(seed);
      dice.wait_up_to(4 * kSecond);
      work.do_chore(dice);
    });
  }

  // The producers come first.
  void settle() {
    workloads_.front().second->await({});
    const Ends ends = day_.ledger.ends();
    for (const auto& [feature, work] : std::span(workloads_).subspan(1)) work->await(ends);
    day_.settled = ends;
  }

  Day day_;
  std::vector<std::pair<std::optional<Feature>, Work>> workloads_;
};

}  // namespace

const std::vector<Fault>& all_faults() {
  static const std::vector<Fault> all = [] {
    std::vector<Fault> faults = {{"turmoil", turmoil}};
    for (const auto& some : {faults_of_processes(), faults_of_networks(), faults_of_disks(),
                             faults_of_the_store(), faults_of_commands()})
      faults.insert(faults.end(), some.begin(), some.end());
    return faults;
  }();
  return all;
}

Plan plan_of(uint64_t seed) {
  Dice dice(~seed);
  Plan plan{seed,
            {},
            dice.pick({Layout::kThree, Layout::kThree, Layout::kGrown, Layout::kFive, Layout::kFive,
                       Layout::kApart}),
            {}};
  for (size_t i = 0; i < plan.features.size(); ++i)
    plan.features[i] = choose(dice, static_cast<Feature>(i), seed);
  while (plan.steps.size() < kSteps) {
    const size_t choice = dice.one_in(kTurmoilOneIn) ? 0 : dice.below(all_faults().size());
    Step step{plan.steps.size() + 1, choice, dice.next(), plan.features};
    const Fault& fault = all_faults()[step.fault];
    for (size_t i = 0; i < step.features.size(); ++i) {
      if (is_chore(i) && (dice.one_in(3) || std::ranges::count(fault.excludes, static_cast<Feature>(i)) > 0))
        step.features.reset(i);
    }
    if (fault.is_possible(plan)) plan.steps.push_back(step);
  }
  return plan;
}

std::string describe(const Plan& plan) {
  std::string text =
      fmt::format("seed {}: layout {}; {}", plan.seed, kLayoutNames[static_cast<size_t>(plan.layout)],
                  fmt::join(names_of(plan.features, false), ", "));
  for (const Step& step : plan.steps) text += "\n  " + describe(step);
  return text;
}

void play(const Plan& plan, const Scenario* instead, Verdict& verdict, bool prints) {
  os::Machine own{.name = "operator",
                  .site = 1,
                  .wall_offset = kFirstDay + static_cast<Nanos>(Random(plan.seed).below(24 * kHour))};
  os::boot(own, plan.seed);
  open_journal(verdict, prints);
  start_rocksdb();
  if (instead != nullptr) play_scenario(*instead);
  Play run(plan);
  for (const Step& step : plan.steps) run.take(step);
  run.audit();
  pass();
}

}  // namespace tributary::sim::daemon
