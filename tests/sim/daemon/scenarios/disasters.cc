// Two regions and a centre. The seed loses, recovers, cuts, fails over and fails back whole clusters, and
// adds partitions, in any order. Its operator abandons, repeats and misdirects recoveries and mistypes
// prefixes, old machines return, and disks go back to a snapshot. A record may only be missing if it was in
// no archive and in no other cluster when its cluster was lost, or if `platform verify` names it. The regions
// register schemas all the time, and the centre must have the right one for each record.
#include <re2/re2.h>

#include "os/network.h"
#include "scenarios/archived.h"
#include "scenarios/clients.h"
#include "scenarios/platform.h"
#include "scenarios/schema_calls.h"

namespace tributary::sim::daemon::disasters {
namespace {

constexpr const char* kCentre = "central";
constexpr int kSteps = 10, kKeys = 5;

int below(int bound) { return static_cast<int>(os::chance().below(static_cast<uint64_t>(bound))); }
std::string value_of(int number) { return fmt::format("<value-{}>", number); }

struct Sent {
  std::string region, topic;  // `topic` is bids or orders
  int partition = 0;
  std::string home;  // the cluster that must have it, and whose loss may lose it
  bool is_owed = true;
  bool is_archived = false;       // by its home
  bool is_forbidden = false;      // its transaction was not committed
  bool is_read = false;           // by the group, in its region
  bool is_trimmed = false;        // a restore brings it back to its region, but not to the centre
  bool follows_rollback = false;  // of its region
  bool is_leftover = false;       // its region had lost it before a failover, so copied offsets may pass it
  bool is_in_tail = false;        // only its region had it at a failover, so the failback must save it
  bool may_repeat = false;        // after a rollback of its region, if `verify` names it
  Offset offset = -1;             // in its region; known for some bids
  std::string in_centre() const { return topic == "bids" ? topic : region + ".orders"; }
};

struct Registered {
  std::string region;
  int number = 0;
  bool is_archived = false;
  bool is_owed = true;
};

struct State {
  bool is_held = false;
  bool is_cut = false;          // a region from the centre
  bool is_failed_over = false;  // of a region: its orders are written in the centre
  Offset reused_until = 0;      // of bids partition 0: a rollback has given earlier offsets to other records
  Offset hidden_until = 0;      // the same, at the time of the last trim
  int partitions = 2;           // of bids
};

class Story {
 public:
  explicit Story(Site& site) : site_(site), platform_(site, {"eu", "us"}) {
    site.settings["log.cleaner.backoff.ms"] = "2000";
    int range = 0;
    for (const char* name : {kCentre, "eu", "us"}) {
      platform_.cluster(name)["schema_ids"] = range++;
      platform_.cluster(name)["topics"]["events"] = {{"partitions", 1}};
    }
    platform_.link()["flows"].push_back({{"name", "events"}, {"topics", "events"}, {"mode", "gather"}});
    for (const char* name : {"eu", "us"})
      platform_.cluster(name)["topics"]["budgets"] = {
          {"partitions", 1},
          {"config",
           {{"cleanup.policy", "compact"}, {"segment.ms", 3000}, {"min.cleanable.dirty.ratio", 0.01}}}};
    platform_.link()["flows"][1]["topics"] = {"orders", "budgets"};
    platform_.link()["flows"][0]["lost"] = "gap";
    platform_.link()["groups"] = "billing";
    platform_.link()["group_sync_ms"] = 1000;
    platform_.use_archive("bids|.*orders");
  }

  void play() {
    using Step = void (Story::*)(const std::string&);
    constexpr Step kAll[] = {&Story::lose,       &Story::lose_centre, &Story::recover,
                             &Story::cut,        &Story::change_role, &Story::add_partitions,
                             &Story::move_group, &Story::kill_broker, &Story::archive,
                             &Story::trim,       &Story::slip,        &Story::old_machines_return,
                             &Story::roll_back};
    platform_.begin();
    for (const char* region : {"eu", "us"}) {
      at(region).tool("group seek billing --to-offset 0 -t bids -t orders");
      archive_and_stop(region);
    }
    admit_all();
    for (int step = 0; step < kSteps; ++step) {
      for (const char* region : {"eu", "us"}) write(region);
      (this->*kAll[below(std::size(kAll))])(below(2) == 0 ? "eu" : "us");
    }
    heal();
    for (const char* name : below(2) == 0 ? std::array{"eu", "us", kCentre} : std::array{kCentre, "us", "eu"})
      recover_cluster(name);
    for (const char* region : {"eu", "us"}) {
      if (states_[region].is_failed_over) fail_back(region);
      write(region);
    }
    judge();
  }

 private:
  Operator at(const std::string& name) const { return platform_.at(name); }

  // ---- records

  int note(const std::string& region, const std::string& topic, int partition, const std::string& home) {
    sent_.push_back({region, topic, partition, home});
    sent_.back().follows_rollback = states_[region].reused_until > 0;
    return static_cast<int>(sent_.size()) - 1;
  }

  void write_records(const std::string& region) {
    const State& state = states_[region];
    for (const std::string topic : {"bids", "orders"}) {
      const bool is_away = topic == "orders" && state.is_failed_over;
      if (is_away && states_[kCentre].is_held) continue;
      const int partition = topic == "bids" ? below(state.is_held ? 2 : state.partitions) : 0;
      Words values(topic == "bids" ? 1 : 0, "loss");
      for (int count = 1 + below(5); count > 0; --count)
        values.push_back(value_of(note(region, topic, partition, is_away ? kCentre : region)));
      at(is_away ? kCentre : region).produce(is_away ? region + ".orders" : topic, values, partition);
    }
    at(region).produce_with_keys("budgets", Words(kKeys, std::to_string(sent_.size())));
  }

  void write(const std::string& region) {
    write_records(region);
    if (!states_[region].is_held) write_with_new_schema(region);
    if (below(4) > 0) return;
    const bool commits = below(2) == 0;
    const std::unique_ptr<Teller> teller = begin_transaction(region, !commits);
    commits ? teller->commit() : teller->abort();
  }

  void write_with_new_schema(const std::string& region) {
    const int node = Platform::nodes(region).at(static_cast<size_t>(below(3))),
              number = static_cast<int>(schemas_.size());
    int id = 0;
    EVENTUALLY((id = register_schema(site_, node, "events-value", number)) > 0);
    if (!schemas_.emplace(id, Registered{region, number}).second)
      found("doubled", "two schemas have the id {}", id);
    EVENTUALLY(produce_value(site_, node, "events", value_with_schema(id, "new")) == ErrorCode::kNone);
  }

  void note_archived(const std::string& name) {
    for (Sent& one : sent_) one.is_archived |= one.home == name;
    for (auto& [id, one] : schemas_) one.is_archived |= one.region == name && one.is_owed;
  }

  std::unique_ptr<Teller> begin_transaction(const std::string& region, bool is_forbidden) {
    auto teller =
        std::make_unique<Teller>(site_, fmt::format("teller-{}", sent_.size()), Platform::nodes(region)[0]);
    for (const std::string topic : {"bids", "orders"}) {
      if (topic == "orders" && states_[region].is_failed_over) continue;
      teller->send(topic, note(region, topic, 0, region));
      sent_.back().is_forbidden = is_forbidden;
      sent_.back().is_owed = !is_forbidden;
    }
    return teller;
  }

  std::set<int> numbers_at(const std::string& name, const Words& topics) const {
    std::set<int> numbers;
    for (const std::string& topic : topics) {
      for (const std::string& value : platform_.values(name, topic))
        for (const int number : numbers_in(value)) numbers.insert(number);
    }
    return numbers;
  }

  // ---- steps

  void archive(const std::string& region) {
    const std::string name = below(3) == 0 ? kCentre : region;
    if (states_[name].is_held) return;
    wait_until_archived(name);
  }

  // A transaction in a mirror stays open while its region is lost or cut off, and the archive waits for it.
  // The centre owes no record from there on, because no consumer could read it.
  bool waits_for_region(const Json& topic) {
    const std::string name = topic.at("topic");
    if (!name.ends_with(".orders")) return false;
    const State& region = states_.at(name.substr(0, name.find('.')));
    const auto is_late = [](const Json& finding) { return finding.at("kind") == "late"; };
    return (region.is_held || region.is_cut) && !region.is_failed_over &&
           std::ranges::all_of(topic.at("findings"), is_late) &&
           re2::RE2::PartialMatch(at(kCentre).attempt("archive status --output json").output,
                                  name + R"(-0: [^"]*blocked by an open transaction)");
  }

  void wait_until_archived(const std::string& name) {
    admit_all();
    os::sleep(2 * kSecond);
    wait_until("the archive has all that it can have", kPatience, [&] {
      const Outcome verified = at(name).attempt("archive verify --output json");
      if (verified.code != 1 || verified.output.empty()) return verified.code == 0;
      const Json report = verified.json();
      int waiting = 0;
      for (const Json& topic : report.at("topics")) {
        if (topic.at("status") != "FAILED") continue;
        if (!waits_for_region(topic)) unmet(topic.dump());
        ++waiting;
      }
      return waiting > 0 && report.at("settings_fault").is_null();
    });
    note_archived(name);
  }

  // What the region accepts then is in no archive that a recovery reads.
  void start_with_wrong_prefix(const std::string& region) {
    platform_.cluster(region)["archive"]["s3"]["prefix"] = fmt::format("typo-{}/", ++typos_);
    platform_.render();
    platform_.start(region);
    EVENTUALLY(at(region).partitions("bids").size() >= 2);
    write_records(region);
    os::sleep(below(3) * kSecond);
    platform_.cluster(region).erase("archive");
    platform_.render();
    site_.stop(Platform::nodes(region));
  }

  // A cluster whose archive has nothing is not lost, but new.
  void destroy(const std::string& name) {
    EVENTUALLY(!keys_with({platform_.id_of(name) + "/bids/", "/topic-"}).empty());
    if (!states_[name].is_held) old_disks_[name] = platform_.take_disks(name);
    platform_.lose(name);
    admit_all();
    states_[name].is_held = true;
    if (name != kCentre && below(4) == 0) start_with_wrong_prefix(name);
    platform_.start(name);
    EVENTUALLY(at(name).partitions("bids").size() >= 2);
  }

  void lose(const std::string& region) {
    if (!states_[region].is_held && below(2) == 0) {
      archive_and_stop(region);
      write(region);
      os::sleep(below(2) * kSecond);
    }
    if (below(3) == 0) std::ignore = begin_transaction(region, true).release();
    const std::set<int> copied =
        states_[kCentre].is_held ? std::set<int>{} : numbers_at(kCentre, {"bids", region + ".orders"});
    for (int number = 0; number < std::ssize(sent_); ++number) {
      Sent& one = sent_[static_cast<size_t>(number)];
      if (one.home != region || one.is_archived) continue;
      one.home = kCentre;
      one.is_owed &= copied.contains(number);
    }
    const Ids in_centre = states_[kCentre].is_held ? Ids() : schema_ids_in(at(kCentre), "events");
    for (auto& [id, one] : schemas_) {
      if (one.region != region || one.is_archived) continue;
      one.region = kCentre;
      one.is_owed &= is_in(id, in_centre);
    }
    destroy(region);
    below(2) == 0 ? recover_cluster(region) : abandon_recovery(region);
  }

  void archive_and_stop(const std::string& name) {
    wait_until_archived(name);
    deny("PUT", platform_.id_of(name));
  }

  void lose_centre(const std::string& region) {
    if (!states_[kCentre].is_held) {
      archive_and_stop(kCentre);
      if (below(2) == 0) admit_all();
      write(region);
      os::sleep(below(1000) * kMillisecond);
    }
    for (Sent& one : sent_) one.is_owed &= one.home != kCentre || one.is_archived;
    destroy(kCentre);
    below(2) == 0 ? recover_cluster(kCentre) : abandon_recovery(kCentre);
  }

  // The brokers must open the topics again, because the story goes on writing to them.
  void abandon_recovery(const std::string& name) {
    if (below(2) == 0) return;
    const Outcome begun = platform_.run("recover", name + " --timeout 20s", below(2500) * kMillisecond);
    at(name).wait_until_healthy();
    if (begun.code >= 0 || at(name).json("archive resume --dry-run").at("was_held") == false)
      recover_cluster(name);
  }

  // Neither command may change anything.
  void slip(const std::string& region) {
    const auto [name, other] = below(2) == 0 ? std::pair<std::string, std::string>(region, kCentre)
                                             : std::pair<std::string, std::string>(kCentre, region);
    says(platform_.run("recover", name + " --cluster=" + platform_.id_of(other)), 2);
    if (!states_[name].is_held) EXPECT(platform_.run("recover", name + " --timeout 5s").code <= 1);
  }

  void old_machines_return(const std::string& region) {
    const std::string name = old_disks_.contains(region) ? region : kCentre;
    if (!old_disks_.contains(name)) return;
    recover_cluster(name);
    wait_until_archived(name);
    const Platform::Disks own = platform_.take_disks(name);
    platform_.start_with(old_disks_.at(name));
    EVENTUALLY(has(at(name).attempt("cluster health").output, "has replaced this one"));
    os::sleep(below(3000) * kMillisecond);
    platform_.take_disks(name);
    start_with(name, own);
  }

  // The archive sees nothing of the time after the snapshot. Otherwise the cluster would need a new prefix.
  void roll_back(const std::string& region) {
    for (const std::string name : {kCentre, region.c_str()}) recover_cluster(name);
    heal();
    const std::string name = below(3) == 0 ? kCentre : region;
    archive_and_stop(name);
    const Platform::Disks snapshot = platform_.take_disks(name);
    start_with(name, snapshot);
    const size_t first = sent_.size();
    for (int count = 1 + below(2); count > 0; --count) write_records(region);
    os::sleep(below(2) * kSecond);
    const std::set<int> copied = numbers_at(kCentre, {"bids", region + ".orders"});
    for (size_t number = 0; number < sent_.size(); ++number) {
      Sent& one = sent_[number];
      one.may_repeat |= one.region == name && one.topic == "bids";
      if (number < first || one.home != name) continue;
      one.home = kCentre;
      one.is_owed &= name != kCentre && copied.contains(static_cast<int>(number));
    }
    states_[name].reused_until = std::max(states_[name].reused_until, at(name).partition("bids").end);
    platform_.take_disks(name);
    start_with(name, snapshot);
    admit_all();
    has_rolled_back_ = true;
    write_records(region);
    if (!states_[region].is_failed_over) await_copies(region, "orders");
  }

  void start_with(const std::string& name, const Platform::Disks& disks) const {
    platform_.start_with(disks);
    // The store may be refusing writes, which is no concern here.
    const auto is_of_archive = [](const Json& problem) {
      return has(problem.dump(), "the archive has a problem");
    };
    const auto is_serving = [&](const Json& health) {
      return health.at("healthy") == true || (health.at("brokers") == 3 && health.at("partitions").empty() &&
                                              health.at("failed_coordinators").empty() &&
                                              std::ranges::any_of(health.at("problems"), is_of_archive));
    };
    EVENTUALLY(is_serving(at(name).json("cluster health --timeout 5s")));
  }

  void recover(const std::string& region) { recover_cluster(states_[kCentre].is_held ? kCentre : region); }

  // The command ends with 1 if it knows of a loss, or if other clusters keep links from running.
  void recover_cluster(const std::string& name) {
    if (!states_[name].is_held) return;
    heal();
    const std::string options = name + " --timeout 20s";
    if (below(3) == 0) platform_.run("recover", options, below(4000) * kMillisecond);
    EXPECT(platform_.run("recover", options).code <= 1);
    EXPECT(at(name).json("archive resume --dry-run").at("was_held") == false);
    states_[name].is_held = false;
    states_[name].partitions = static_cast<int>(at(name).partitions("bids").size());
  }

  void cut(const std::string& region) {
    states_[region].is_cut = true;
    for (const int from : Platform::nodes(region))
      for (const int to : Platform::nodes(kCentre)) site_.cut(from, to);
  }

  void learn_offsets(const std::string& region, int partition) {
    for (const std::string& line :
         lines_of(at(region).tool(R"(consume bids -p {} -o :end -f '%o %v\n')", partition)))
      for (const int number : numbers_in(line))
        sent_.at(static_cast<size_t>(number)).offset = std::stoll(line);
  }

  // A link cannot notice a fork once the region has deleted the batches that it would compare.
  bool has_hidden_fork(const Sent& one) const {
    return one.follows_rollback && one.offset >= 0 && one.offset < states_.at(one.region).hidden_until;
  }

  // The region deletes bids that the link may not have read.
  void trim(const std::string& region) {
    if (states_[region].is_held) return;
    if (below(2) == 0) cut(region);
    write(region);
    archive_and_stop(region);
    admit_all();
    learn_offsets(region, 0);
    for (Sent& one : sent_) one.is_trimmed |= one.region == region && one.offset >= 0;
    states_[region].hidden_until = states_[region].reused_until;
    at(region).tool("topic trim-prefix bids -p 0 -o end --no-confirm");
  }

  void heal() {
    for (auto& [name, state] : states_) state.is_cut = false;
    os::heal_network();
    admit_all();
  }

  void kill_broker(const std::string& region) {
    const std::string name = below(2) == 0 ? kCentre : region;
    const int node = Platform::nodes(name).at(static_cast<size_t>(below(3)));
    site_.kill({node});
    os::sleep(below(3000) * kMillisecond);
    site_.start({node});
    at(name).wait_until_healthy();
  }

  void add_partitions(const std::string& region) {
    const std::string name = below(2) == 0 ? kCentre : region;
    if (states_[name].is_held) return;
    at(name).tool("topic add-partitions bids --num 1");
    const size_t count = static_cast<size_t>(++states_[name].partitions);
    EVENTUALLY(at(name).partitions("bids").size() == count);
  }

  // The group reads a part of partition 0 of both topics.
  void move_group(const std::string& region) {
    if (states_[region].is_held) return;
    for (const std::string topic : {"bids", "orders"}) {
      if (topic == "orders" && states_[region].is_failed_over) continue;
      const int offset = below(static_cast<int>(at(region).partition(topic).end) + 1);
      for (const int number : numbers_in(at(region).tool("consume {} -p 0 -o :{} -f %v", topic, offset)))
        sent_.at(static_cast<size_t>(number)).is_read = true;
      at(region).tool("group seek billing --to-offset {} -t {}:0", offset, topic);
    }
    // The group has also passed trimmed bids, although a recovery brings them back.
    const Offset committed = at(region).committed("billing", "bids");
    for (Sent& one : sent_) one.is_read |= one.region == region && one.is_trimmed && one.offset < committed;
  }

  void change_role(const std::string& region) {
    recover_cluster(region);
    recover_cluster(kCentre);
    states_[region].is_failed_over ? fail_back(region) : fail_over(region);
  }

  void await_state(const std::string& name, const std::string& topic, const char* state) const {
    const std::string wanted = fmt::format(R"("state":"{}")", state);
    EVENTUALLY(has(at(name).tool("config get --broker-defaults tributary.mirror.{}", topic), wanted));
    os::sleep(200 * kMillisecond);
  }

  void fail_over(const std::string& region) {
    const std::string topic = region + ".orders";
    const bool is_planned = below(2) == 0;
    if (is_planned) {
      heal();
      await_copies(region, "orders");
    }
    await_state(kCentre, topic, "mirror");
    at(kCentre).tool("link {} {} --topic {}", is_planned ? "promote" : "failover", region, topic);
    await_state(kCentre, topic, "promoted");
    states_[region].is_failed_over = true;
    archive_and_stop(kCentre);  // else its loss would undo the failover
    admit_all();
    const std::set<int> copied = numbers_at(kCentre, {topic}), in_region = numbers_at(region, {"orders"});
    for (int number = 0; number < std::ssize(sent_); ++number) {
      Sent& one = sent_[static_cast<size_t>(number)];
      if (one.in_centre() != topic) continue;
      if (!copied.contains(number)) {
        one.is_in_tail = true;
        continue;
      }
      one.home = kCentre;
      one.is_archived = true;
      one.is_leftover |= !in_region.contains(number);
    }
  }

  // The side topic is in no flow, so from now on the centre is not owed these records.
  void expect_saved(const std::string& region) {
    Words topics = {"orders"};
    for (const Json& topic : at(region).json("topic list"))
      if (has(topic.at("name").get<std::string>(), "orders.saved-")) topics.push_back(topic.at("name"));
    const std::set<int> readable = numbers_at(region, topics);
    for (int number = 0; number < std::ssize(sent_); ++number) {
      Sent& one = sent_[static_cast<size_t>(number)];
      if (one.region != region || !std::exchange(one.is_in_tail, false)) continue;
      if (std::exchange(one.is_owed, false) && !readable.contains(number))
        found("lost", "{} of {} in a failback", number, region);
    }
  }

  void fail_back(const std::string& region) {
    const std::string topic = region + ".orders";
    heal();
    EVENTUALLY(platform_.run("failback", region, kPatience));
    expect_saved(region);
    states_[region].is_failed_over = false;
    for (Sent& one : sent_) {
      if (one.in_centre() == topic) one.home = region;
    }
    for (const std::string name : {kCentre, region.c_str()}) archive_and_stop(name);
    admit_all();
  }

  // ---- the end of the story

  // A mirror waits for its operator after a rollback of its source.
  void resume_forked_mirrors(const std::string& region) const {
    if (has_rolled_back_) at(kCentre).attempt("link resume {}", region);
  }

  // A compacted mirror that may have missed tombstones stops if it has the last copy of some records. The
  // operator does what its messages say.
  void copy_stopped_budgets_anew(const std::string& region) const {
    const std::string link = at(kCentre).attempt("link describe {} --output json", region).output;
    if (has(link, fmt::format("and then delete {}.budgets", region)))
      at(kCentre).tool("topic delete {}.budgets", region);
    if (has(link, fmt::format("config unset --broker-defaults tributary.mirror.{}.budgets", region)))
      at(kCentre).attempt("config unset --broker-defaults tributary.mirror.{}.budgets", region);
  }

  void await_copies(const std::string& region, const std::string& topic) {
    if (topic == "bids") learn_offsets(region, 0);
    const std::set<int> there = numbers_at(region, {topic});
    wait_until("the centre has all records of the region", kPatience, [&] {
      resume_forked_mirrors(region);
      Ids missing;
      std::ranges::set_difference(there, numbers_at(kCentre, {topic == "bids" ? topic : region + ".orders"}),
                                  std::back_inserter(missing));
      std::erase_if(missing, [&](int number) {
        const Sent& one = sent_.at(static_cast<size_t>(number));
        return one.is_trimmed || has_hidden_fork(one);
      });
      if (!missing.empty()) unmet(fmt::format("it lacks {} of {} in {}", missing, topic, region));
      return true;
    });
  }

  void judge_partition(const std::string& topic, int partition, Ids& all) {
    const Offset committed = at(kCentre).committed("billing", topic, partition);
    const std::set<int> in_regions = [&] {
      std::set<int> both = numbers_at("eu", {"bids", "orders"});
      both.merge(numbers_at("us", {"bids", "orders"}));
      return both;
    }();
    std::map<std::pair<std::string, int>, int> last;
    for (const std::string& line : lines_of(at(kCentre).tool(
             R"(consume {} -p {} -o :end --read-committed -f '%o %v\n')", topic, partition))) {
      const int number = numbers_in(line).at(0);
      const Sent& one = sent_.at(static_cast<size_t>(number));
      if (one.may_repeat && std::ranges::count(all, number) > 0) {
        repeated_.insert(number);
        continue;
      }
      all.push_back(number);
      if (one.is_forbidden) found("uncommitted", "{} has {}", topic, line);
      if (std::exchange(last[{one.region, one.partition}], number) > number)
        found("reordered", "{}: {}", topic, line);
      if (std::stoll(line) < committed && in_regions.contains(number) && !one.is_read && !one.is_leftover)
        found("skipped", "the group is at {} of {}-{}, and has not read {}", committed, topic, partition,
              line);
    }
  }

  void judge() {
    for (const std::string region : {"eu", "us"}) {
      for (const char* topic : {"bids", "orders"}) await_copies(region, topic);
      const auto latest = [&](const std::string& name, const std::string& topic) {
        const Words values = at(name).read(topic);
        return Words(values.end() - std::min<ptrdiff_t>(std::ssize(values), kKeys), values.end());
      };
      wait_until("the centre has the latest budgets", kPatience, [&] {
        resume_forked_mirrors(region);
        copy_stopped_budgets_anew(region);
        return latest(kCentre, region + ".budgets") == latest(region, "budgets");
      });
    }
    os::sleep(3 * kSecond);  // for the group's offsets
    Ids all;
    for (int partition = 0; partition < states_[kCentre].partitions; ++partition)
      judge_partition("bids", partition, all);
    for (const char* topic : {"eu.orders", "us.orders"}) judge_partition(topic, 0, all);
    std::ranges::sort(all);
    if (const auto twice = std::ranges::adjacent_find(all); twice != all.end())
      found("doubled", "{}", *twice);
    platform_.wait_until_archived(kCentre);
    for (const char* region : {"eu", "us"}) learn_offsets(region, 0);
    for (const char* options : {"", "--deep"}) judge_audit(options, all);
    judge_schemas();
    judge_hourly_files(all);
  }

  // A record can outlive its schema only if it was in an archive that lacked the schema, and nowhere else.
  void judge_schemas() const {
    const Ids ids = schema_ids_in(at(kCentre), "events");
    for (const auto& [id, one] : schemas_) {
      const int number = number_of_schema(site_, Platform::nodes(kCentre).at(static_cast<size_t>(below(3))),
                                          id, "events-value");
      if (one.is_owed && (number < 0 || !is_in(id, ids))) found("lost", "the schema {} or its record", id);
      if (number >= 0 && number != one.number) found("changed", "the schema {}", id);
    }
  }

  // Only trimmed bids can be missing, and only a rollback repeats bids. `all` has the records of the centre.
  void judge_audit(const std::string& options, const Ids& all) const {
    const Outcome audit = platform_.run("verify", options + " --output json");
    const Json findings = audit.json().at("findings");
    EXPECT(audit.code == (findings.empty() ? 0 : 1));
    if (!repeated_.empty() && audit.json().at("doubled") == 0)
      found("doubled", "{}, and verify {} does not say so", repeated_, options);
    for (const Json& finding : findings) {
      if (finding.at("kind") == "doubled" && !repeated_.empty()) continue;
      if (finding.at("kind") != "missing" || finding.at("topic") != "bids" || finding.at("partition") != 0)
        found("broken promise", "verify {} has the wrong finding {}", options, finding.dump());
    }
    for (int number = 0; number < std::ssize(sent_); ++number) {
      const Sent& one = sent_[static_cast<size_t>(number)];
      const bool is_there = std::ranges::binary_search(all, number);
      const bool is_named = std::ranges::any_of(findings, [&](const Json& finding) {
        return finding.at("kind") == "missing" && finding.at("cluster") == one.region &&
               finding.at("first_offset") <= one.offset && finding.at("last_offset") >= one.offset;
      });
      if (is_there && is_named)
        found("broken promise", "verify {} names {}, which is there", options, number);
      // Only the records themselves show such a fork.
      const bool is_beyond_proof = has_hidden_fork(one) && (one.is_trimmed || options.empty());
      if (one.is_owed && !is_there && !is_named && !is_beyond_proof)
        found("lost", "{} of {} in {}, and verify {} does not name it", number, one.topic, one.region,
              options);
    }
  }

  // The files of a deleted topic do not wait for the end of the hour.
  void judge_hourly_files(const Ids& all) const {
    for (const char* region : {"eu", "us"}) at(kCentre).tool("link pause {}", region);
    at(kCentre).tool("topic delete bids eu.orders us.orders");
    EVENTUALLY(std::ranges::includes(hourly_rows(), all));
    os::sleep(2 * kSecond);
    Ids rows = hourly_rows();
    std::erase_if(rows, [this](int number) { return repeated_.contains(number); });
    if (const auto twice = std::ranges::adjacent_find(rows); twice != rows.end())
      found("doubled", "{} has two rows in the hourly files", *twice);
  }

  Site& site_;
  Platform platform_;
  std::map<std::string, State> states_;
  std::map<std::string, Platform::Disks> old_disks_;  // of the clusters that were lost
  std::vector<Sent> sent_;                            // by number
  std::map<int, Registered> schemas_;                 // by id
  int typos_ = 0;
  bool has_rolled_back_ = false;
  std::set<int> repeated_;  // the records that may repeat, and do
};

void in_any_order(Site& site) { Story(site).play(); }

const Subject kSubject("disasters", {SCENARIO(in_any_order)});

}  // namespace
}  // namespace tributary::sim::daemon::disasters
