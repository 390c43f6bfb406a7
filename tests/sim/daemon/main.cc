// daemon_sim: bad days of whole clusters in virtual time. docs/internals/simulation.md is its manual.
#include <re2/re2.h>

#include <CLI/CLI.hpp>
#include <chrono>

#include "runs.h"

namespace tributary::sim::daemon {
namespace {

constexpr uint64_t kRepeatedOneIn = 20, kMostPassedOver = 200'000;
constexpr uint64_t kSeedsForAllPairs = 10'000;

struct Options {
  uint64_t first = 1, seeds = 100, seconds = 0, jobs = 1;
  std::optional<uint64_t> replay, shrink;
  Words with, without;
  std::string scenario;
  bool goes_on = false, is_verbose = false, has_other_allocator = false;
};

// A name is that of a layout, a feature or a fault, or the number of a step.
bool has(const Plan& plan, std::string_view name) {
  const auto feature = static_cast<size_t>(std::ranges::find(kFeatureNames, name) - kFeatureNames.begin());
  if (feature < kFeatureNames.size()) return plan.features[feature];
  return kLayoutNames[static_cast<size_t>(plan.layout)] == name ||
         std::ranges::any_of(plan.steps, [&](const Step& step) {
           return all_faults()[step.fault].name == name || std::to_string(step.number) == name;
         });
}

Plan without(Plan plan, const Words& names) {
  for (const std::string& name : names) {
    for (size_t i = 0; i < kFeatureNames.size(); ++i) {
      if (kFeatureNames[i] != name) continue;
      plan.features.reset(i);
      for (Step& step : plan.steps) step.features.reset(i);
    }
    std::erase_if(plan.steps, [&](const Step& step) {
      return all_faults()[step.fault].name == name || std::to_string(step.number) == name ||
             !all_faults()[step.fault].is_possible(plan);
    });
  }
  return plan;
}

std::string command_for(std::string_view verb, uint64_t seed, const Words& left_out) {
  const char* fault = std::getenv("PLANTED_FAULT");
  return fmt::format("{}{} --{} {}{}{}", fault != nullptr ? fmt::format("PLANTED_FAULT={} ", fault) : "",
                     program_invocation_name, verb, seed, left_out.empty() ? "" : " --without ",
                     fmt::join(left_out, ","));
}

Ending run_one(Job job) {
  Runs runs;
  runs.start(std::move(job));
  return runs.wait_for_one();
}

int replay(const Options& options) {
  const Plan plan = without(plan_of(*options.replay), options.without);
  fmt::print("{}\n", describe(plan));
  const Ending ending = run_one({plan, true, options.has_other_allocator});
  fmt::print("{}\n{}\n", describe(plan), ending.finding.empty() ? "passed" : ending.finding);
  return ending.finding.empty() ? 0 : 1;
}

// Leaves steps and features out, one by one, as long as a finding of the same kind remains.
int shrink(const Options& options) {
  const Plan whole = plan_of(*options.shrink);
  Words left_out = options.without, names = {"4", "3", "2", "1"};
  names.insert(names.end(), kFeatureNames.rbegin(), kFeatureNames.rend());
  std::string finding = run_one({without(whole, left_out)}).finding;
  if (finding.empty()) return fmt::print("seed {} passes\n", whole.seed), 0;
  const std::string kind = finding.substr(0, finding.find(':') + 1);
  for (size_t before = SIZE_MAX; std::exchange(before, left_out.size()) != left_out.size();) {
    for (const std::string& name : names) {
      if (!has(without(whole, left_out), name)) continue;
      left_out.push_back(name);
      const std::string now = run_one({without(whole, left_out)}).finding;
      now.starts_with(kind) ? static_cast<void>(finding = now) : left_out.pop_back();
    }
  }
  fmt::print("{}\n{}\nrepeat: {}\n", describe(without(whole, left_out)), finding,
             command_for("replay", whole.seed, left_out));
  return 1;
}

// Each line of known-faults.txt is a regular expression for the plan and the finding.
class KnownFaults {
 public:
  KnownFaults() {
    std::ifstream file(TRIBUTARY_KNOWN_FAULTS);
    for (std::string line; std::getline(file, line);) {
      if (!line.empty() && !line.starts_with('#')) counts_[line] = 0;
    }
  }

  bool take(const Ending& ending) {
    std::string text = describe(ending.job.plan) + " " + ending.finding;
    std::ranges::replace(text, '\n', ' ');
    const auto known =
        std::ranges::find_if(counts_, [&](const auto& one) { return RE2::PartialMatch(text, one.first); });
    return known != counts_.end() && ++known->second > 0;
  }

  void print() const {
    for (const auto& [pattern, count] : counts_) {
      if (count > 0) fmt::print("known fault in {} seeds: {}\n", count, pattern);
    }
  }

 private:
  std::map<std::string, uint64_t> counts_;
};

// Which features have met which faults, and each other, on days that came to their end.
class Meetings {
 public:
  void add(const Plan& plan) {
    for (const Step& step : plan.steps) {
      with_faults_[step.fault] |= step.features;
      for (size_t i = 0; i < step.features.size(); ++i) {
        if (step.features[i]) with_features_[i] |= step.features;
      }
    }
  }

  Words missing() const {
    Words pairs;
    for (size_t i = 0; i < kFeatureNames.size(); ++i) {
      for (size_t other = 0; other < i; ++other) {
        if (!with_features_[i][other])
          pairs.push_back(fmt::format("{} and {}", kFeatureNames[i], kFeatureNames[other]));
      }
      for (size_t fault = 0; fault < with_faults_.size(); ++fault) {
        if (!with_faults_[fault][i] &&
            std::ranges::count(all_faults()[fault].excludes, static_cast<Feature>(i)) == 0)
          pairs.push_back(fmt::format("{} and {}", kFeatureNames[i], all_faults()[fault].name));
      }
    }
    return pairs;
  }

 private:
  std::vector<Features> with_faults_{all_faults().size()}, with_features_{kFeatureNames.size()};
};

class Search {
 public:
  explicit Search(const Options& options) : options_(options), next_(options.first) {}

  int run() {
    for (Runs runs; (wants_more() || runs.size() > 0) && (failed_ == 0 || options_.goes_on);) {
      while (wants_more() && runs.size() < options_.jobs) runs.start({next_plan()});
      const Ending ending = runs.wait_for_one();
      ending.job.has_other_allocator ? compare(ending) : judge(ending);
      if (ending.job.has_other_allocator || ending.job.plan.seed % kRepeatedOneIn != 0) continue;
      first_traces_[ending.job.plan.seed] = ending.verdict.trace_hash;
      runs.start({ending.job.plan, false, true});
    }
    return sum_up();
  }

 private:
  using Clock = std::chrono::steady_clock;

  bool wants_more() const {
    return options_.seconds > 0 ? Clock::now() < began_ + std::chrono::seconds(options_.seconds)
                                : started_ < options_.seeds;
  }

  Plan next_plan() {
    ++started_;
    for (uint64_t passed = 0; passed < kMostPassedOver; ++passed) {
      Plan plan = without(plan_of(next_++), options_.without);
      if (std::ranges::all_of(options_.with, [&](const std::string& name) { return has(plan, name); }))
        return plan;
    }
    throw CLI::ValidationError(
        "--with",
        fmt::format("none of {} seeds has all of these beside --without; name fewer", kMostPassedOver));
  }

  void report(const Plan& plan, const std::string& finding) {
    ++failed_;
    fmt::print("{}\n  FAILED {}\n  repeat: {}\n  shrink: {}\n", describe(plan), finding,
               command_for("replay", plan.seed, options_.without),
               command_for("shrink", plan.seed, options_.without));
  }

  void judge(const Ending& ending) {
    ++ended_;
    cpu_seconds_ += ending.cpu_seconds;
    virtual_seconds_ += ending.verdict.time / kSecond;
    if (options_.is_verbose)
      fmt::print("seed {}: {} virtual s, {} turns, {:.2f} CPU s, trace {:016x}\n", ending.job.plan.seed,
                 ending.verdict.time / kSecond, ending.verdict.turns, ending.cpu_seconds,
                 ending.verdict.trace_hash);
    if (ending.finding.empty()) return meetings_.add(ending.job.plan);
    if (!known_.take(ending)) report(ending.job.plan, ending.finding);
  }

  void compare(const Ending& second) {
    ++repeated_;
    if (first_traces_.extract(second.job.plan.seed).mapped() != second.verdict.trace_hash)
      report(second.job.plan, "not repeatable: the second run has another trace. " + second.finding);
  }

  int sum_up() const {
    known_.print();
    // A shorter run goes by the plans of the seeds that would follow.
    Meetings possible = meetings_;
    for (uint64_t seed = next_; seed + ended_ < next_ + kSeedsForAllPairs; ++seed)
      possible.add(plan_of(seed));
    const Words never = options_.with.empty() && options_.without.empty() ? possible.missing() : Words();
    if (!never.empty()) fmt::print("FAILED these never meet: {}\n", fmt::join(never, "; "));
    fmt::print(
        "daemon_sim: {} seeds between {} and {}, {} failed, {} run twice; {} virtual seconds in {:.0f} CPU "
        "seconds; {} pairs of features and faults are left for other seeds\n",
        ended_, options_.first, next_ - 1, failed_, repeated_, virtual_seconds_, cpu_seconds_,
        meetings_.missing().size());
    return failed_ > 0 || !never.empty() ? 1 : 0;
  }

  const Options& options_;
  const Clock::time_point began_ = Clock::now();
  uint64_t next_, started_ = 0, ended_ = 0, failed_ = 0, repeated_ = 0;
  int64_t virtual_seconds_ = 0;
  double cpu_seconds_ = 0;
  std::map<uint64_t, uint64_t> first_traces_;
  KnownFaults known_;
  Meetings meetings_;
};

Words all_names(bool with_layouts) {
  Words names = {"1", "2", "3", "4"};
  if (with_layouts) names.insert(names.end(), kLayoutNames.begin(), kLayoutNames.end());
  names.insert(names.end(), kFeatureNames.begin(), kFeatureNames.end());
  for (const Fault& fault : all_faults()) names.emplace_back(fault.name);
  return names;
}

void add_options(CLI::App& app, Options& options) {
  const auto seed = CLI::Range(int64_t{0}, INT64_MAX).description("");
  const auto count = CLI::Range(1, INT32_MAX).description("");
  app.add_option("--first", options.first, "The first seed")->check(seed)->capture_default_str();
  auto* seeds = app.add_option("--seeds", options.seeds, "How many seeds to play: 100, or 1 of a scenario")
                    ->check(count);
  auto* seconds = app.add_option("--seconds", options.seconds, "Play seeds for so long instead")
                      ->check(count)
                      ->excludes(seeds);
  app.add_option("--jobs", options.jobs, "How many seeds to play at a time")
      ->check(count)
      ->capture_default_str();
  auto* with =
      app.add_option("--with", options.with, "Pass over seeds that lack this layout, feature or fault")
          ->delimiter(',')
          ->check(CLI::IsMember(all_names(true)));
  auto* without = app.add_option("--without", options.without,
                                 "Leave these features and faults out, or the steps with these numbers")
                      ->delimiter(',')
                      ->check(CLI::IsMember(all_names(false)));
  app.add_flag("--go-on", options.goes_on, "Do not stop at the first finding");
  app.add_flag("--verbose", options.is_verbose, "Print a line for each seed");
  auto* replay = app.add_option("--replay", options.replay,
                                "Play this seed, and print its steps and all logs on one clock");
  app.add_flag("--other-allocator", options.has_other_allocator, "As in the second run of a seed")
      ->needs(replay);
  auto* shrink = app.add_option("--shrink", options.shrink,
                                "Leave steps and features of this seed out as long as it fails");
  for (CLI::Option* one : {replay, shrink}) one->check(seed)->excludes(seeds, seconds, with);
  replay->excludes(shrink);
  app.add_option("--scenario", options.scenario, "Play this scenario, those of this subject, or all")
      ->excludes(replay, shrink, seconds, with, without);
}

}  // namespace
}  // namespace tributary::sim::daemon

int main(int argc, char** argv) {
  using namespace tributary::sim::daemon;
  Options options;
  CLI::App app("Plays bad days of whole clusters in virtual time");
  add_options(app, options);
  try {
    app.parse(argc, argv);
    if (app.count("--scenario") > 0)
      return run_scenarios(options.scenario, options.first, app.count("--seeds") > 0 ? options.seeds : 1,
                           options.jobs, options.goes_on);
    if (options.replay) return replay(options);
    return options.shrink ? shrink(options) : Search(options).run();
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : 2;
  }
}
