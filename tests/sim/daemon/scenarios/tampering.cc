// The seed changes the certificates, passwords, rules and settings of a closed cluster, rightly and wrongly.
// Whenever `broker can-stop` says yes, stopping that node stops no partition, and the node comes back.
// Whenever writes stand still for 30 s, health fails and names a true cause. Undoing the changes mends all.
#include <re2/re2.h>

#include <filesystem>

#include "scenarios/closed_site.h"
#include "world/day.h"

namespace tributary::sim::daemon::tampering {
namespace {

constexpr int kRounds = 8;
constexpr Nanos kBriefLife = 6 * kSecond;

class Tampering {
 public:
  explicit Tampering(Site& site)
      : site_(site),
        dice_(os::chance().next()),
        closed_(site, dice_.pick({NodeLogin::kScram, NodeLogin::kPlain, NodeLogin::kCertificate}),
                dice_.pick({3, 3, 4})) {}

  void play() {
    for (int round = 0; round < kRounds; ++round) {
      for (uint64_t left = 1 + dice_.below(2); left > 0; --left) change_something();
      dice_.wait_up_to(20 * kSecond);
      const int node = dice_.pick(closed_.nodes);
      if (closed_.can_stop(node)) {
        restart_safely(node);
        continue;
      }
      if (dice_.below(2) == 0) restart(node);
      if (!closed_.takes_writes(kStall)) expect_true_cause();
      if (dice_.below(4) > 0) mend();
    }
    mend();
  }

 private:
  void change_something() {
    if (dice_.below(6) == 0) return change_metadata();
    const Ids nodes = dice_.some(closed_.nodes, dice_.pick<size_t>({1, 2, SIZE_MAX, SIZE_MAX}));
    const uint64_t seed = dice_.next();
    const bool reloads = dice_.below(2) == 0;
    for (const int node : nodes) {
      Dice same(seed);
      change_files(node, same);
      closed_.save(node);
      touched_.insert(node);
      if (reloads && site_.status(node, "/servingz") == 200) site_[node].reload();
    }
    if (std::exchange(expires_, false)) os::sleep(kBriefLife + 2 * kSecond);  // no check sees the future
  }

  Nanos some_lifetime(Dice& dice) {
    const Nanos lifetime = dice.pick({kHour, kHour, kHour, kHour, kBriefLife, -kMinute});
    expires_ = expires_ || lifetime == kBriefLife;
    return lifetime == kHour ? 1000 * kHour : lifetime;
  }

  void change_files(int node, Dice& dice) {
    if (dice.below(5) == 0) closed_.move_stores(node);
    switch (dice.below(8)) {
      case 0:
      case 1:
        return closed_.certify(node, {dice.pick<size_t>({0, 0, 1}), dice.pick({"node", "node", "other"}),
                                      dice.below(6) > 0, some_lifetime(dice)});
      case 2:
      case 3:
        return closed_.trust(node, dice.pick<std::vector<size_t>>({{0}, {1}, {0, 1}, {0, 1}, {1, 0}}),
                             some_lifetime(dice));
      case 4:
        return change_login(node, dice);
      case 5:
        return damage(dice.pick({closed_.key_store(node), closed_.trust_store(node)}), dice);
      default:
        return change_setting(node, dice);
    }
  }

  void change_login(int node, Dice& dice) const {
    const std::string user = dice.pick({"node", "other"});
    closed_.log_in_as(node, user, dice.pick({user + "-secret", user + "-secret", std::string("next-secret")}),
                      dice.pick({"node-secret", "node-secret", "next-secret"}));
  }

  static void damage(const std::string& path, Dice& dice) {
    say("damage {}", path);
    if (dice.below(2) == 0) return replace_file(path, "-----BEGIN CERTIFICATE-----\nMIIB");
    std::filesystem::remove(path);
  }

  void change_setting(int node, Dice& dice) const {
    const auto [name, value] = dice.pick<std::pair<const char*, const char*>>(
        {{"super.users", "User:admin;User:node;User:other"},
         {"super.users", "User:admin;User:node;User:other"},
         {"super.users", "User:admin;User:other"},
         {"super.users", "User:admin"},
         {"allow.everyone.if.no.acl.found", "true"},
         {"authorizer.class.name", ""},
         {"ssl.principal.mapping.rules", "DEFAULT"},
         {"ssl.enabled.protocols", "TLSv1.2"},
         {"listener.name.internal.ssl.enabled.protocols", "TLSv1.3"},
         {"listener.name.internal.ssl.client.auth", "required"},
         {"controller.quorum.bootstrap.servers", "node1:9999"},
         {"log.retention.ms", "one week"},
         {"log.retention.ms", "999999999"}});
    say("node {} is to have {}={}", node, name, value);
    closed_.set(node, name, value);
  }

  void change_metadata() {
    touched_.insert(closed_.nodes.begin(), closed_.nodes.end());
    if (dice_.below(2) == 0) {
      (void)closed_.set_password(dice_.pick({"node", "other"}), dice_.pick({"next-secret", "node-secret"}));
    } else {
      (void)closed_.tool(fmt::format("acl {} User:{} --force -o cluster-action --cluster --timeout 5s",
                                     dice_.pick({"add", "add", "remove"}), dice_.pick({"node", "other"})));
    }
  }

  void restart(int node) {
    if (site_[node].runs()) site_.kill({node});
    site_.start({node});
    restarted_.insert(node);
  }

  void restart_safely(int node) {
    // A node that is down may stop. Nothing is known of its files then.
    if (site_.status(node, "/servingz") != 200) return restart(node);
    dice_.below(2) == 0 ? site_.stop({node}) : site_.kill({node});
    if (!closed_.takes_writes(kStall))
      found("broken promise", "node {} could stop, but writes stand still", node);
    restart(node);
    Day::within(kPatience, "broken promise", [&] {
      return site_.status(node) == 200 && site_.status(node, "/servingz") == 200 && is_in_sync(node)
                 ? ""
                 : fmt::format("node {} could stop, but does not come back: {}{}", node,
                               site_.readiness(node), site_[node].process->errors);
    });
    if (!closed_.takes_writes(kStall))
      found("broken promise", "node {} is back, but writes stand still", node);
    say("node {} could stop, and has come back", node);
  }

  bool is_in_sync(int node) const {
    const auto known = site_.cluster.metadata();
    return known && std::ranges::all_of(known->find("orders")->partitions, [&](const auto& one) {
             return is_in(node, one.replicas) == is_in(node, one.isr);
           });
  }

  void expect_true_cause() const {
    const Outcome health = closed_.health();
    if (health) found("health lies", "healthy, but writes stand still");
    int one = 0, other = 0;
    std::string down;
    if (RE2::PartialMatch(
            health.errors,
            R"(cluster: node (\d) (?:does not \w+|cannot open new connections to) (?:node|broker) (\d))",
            &one, &other)) {
      if (touched_.contains(one) || touched_.contains(other)) return;
    } else if (RE2::PartialMatch(health.errors,
                                 R"(cluster: (?:the )?brokers? ([\d,]+) do(?:es)? not respond)", &down)) {
      const auto is_down = [&](char id) { return id == ',' || site_.status(id - '0', "/servingz") != 200; };
      if (std::ranges::all_of(down, is_down)) return;
    } else if (has(health.errors, "cannot reach a broker") && !serves()) {
      return;
    }
    found("health lies", "writes stand still, and this is not why: {}", health.errors);
  }

  bool serves() const {
    return std::ranges::any_of(closed_.nodes,
                               [&](int node) { return site_.status(node, "/servingz") == 200; });
  }

  // Only nodes that have started with changed files need another start.
  void mend() {
    say("undo all changes");
    for (const int node : closed_.nodes) closed_.restore_files(node);
    for (const int node : closed_.nodes) {
      if (restarted_.contains(node) || !site_[node].runs()) {
        restart(node);
      } else {
        site_[node].reload();
      }
    }
    for (const char* user : {"node", "other"})
      WITHIN(kRecovery, closed_.set_password(user, std::string(user) + "-secret"));
    Day::within(kRecovery, "no recovery", [&] { return closed_.health().complaint(); });
    Day::within(kRecovery, "no recovery",
                [&] { return closed_.can_stop(dice_.pick(closed_.nodes)).complaint(); });
    site_.wait_until_ready(closed_.nodes);
    touched_.clear();
    restarted_.clear();
  }

  Site& site_;
  Dice dice_;
  const ClosedSite closed_;
  std::set<int> touched_, restarted_;
  bool expires_ = false;
};

void rightly_and_wrongly(Site& site) { Tampering(site).play(); }

const Subject kSubject("tampering", {SCENARIO(rightly_and_wrongly)});

}  // namespace
}  // namespace tributary::sim::daemon::tampering
