// A share group with dead letters. Its members accept, release, reject and renew records. During faults they
// also hang and die.
#include "features/features.h"
#include "features/share_checker.h"
#include "world/kafka.h"

namespace tributary::sim::daemon {
namespace {

constexpr const char* kShareGroup = "share";
constexpr const char* kDeadLetterTopic = "dlq.share";

class ShareWorker {
 public:
  // Leaders do not know the assignment. Members that ignore it meet more often in a partition.
  ShareWorker(Day& day, ShareChecker& checker, bool ignores_assignment)
      : day_(day),
        checker_(checker),
        ignores_assignment_(ignores_assignment),
        member_(day.region.connect(8 * kSecond), kShareGroup, topic_names(day)) {}

  void run(const bool& is_running) {
    Nanos next_heartbeat = 0;
    while (is_running) {
      if (os::now() >= next_heartbeat) {
        member_.heartbeat();
        next_heartbeat = os::after(3 * kSecond);
      }
      go_round();
      if (day_.is_calm || !dice_.one_in(100)) continue;
      if (dice_.one_in(2)) os::kill(os::current_process());
      say("hangs");
      os::sleep(dice_.pick({10, 20, 50}) * kSecond);
    }
    member_.leave();
  }

 private:
  struct Visit {
    ShareSession session;
    uint64_t number;
    std::vector<Delivery> held = {};
  };

  void go_round() {
    std::map<int32_t, std::set<Partition>> by_leader;
    for (const auto& [broker, visit] : visits_) by_leader.try_emplace(broker);
    for (const auto& [name, topic] : member_.known) {
      for (const client::PartitionInfo& one : topic.partitions) {
        leader_epochs_[{name, one.index}] = one.epoch;
        if (one.leader >= 0 && !member_.assigned.empty() &&
            (ignores_assignment_ || member_.assigned.contains({name, one.index})))
          by_leader[one.leader].emplace(name, one.index);
      }
    }
    const bool waits = !std::exchange(has_got_records_, false);
    for (const auto& [broker, partitions] : by_leader) {
      if (!visits_.contains(broker))
        visits_.emplace(broker, Visit{{member_, broker}, checker_.new_session()});
      if (!ask(broker, partitions, waits)) visits_.erase(broker);
    }
    os::sleep(os::between(0, has_got_records_ ? 50 * kMillisecond : 500 * kMillisecond));
  }

  // Returns false if the session has ended.
  bool ask(int32_t broker, const std::set<Partition>& partitions, bool waits) {
    Visit& visit = visits_.at(broker);
    const bool closes = partitions.empty() || dice_.one_in(200);
    const bool only_acknowledges = !visit.held.empty() && dice_.one_in(4);
    const ShareChecker::Call call{visit.number, broker, leader_epochs_,
                                  decide(visit.held, !closes && dice_.one_in(10)),
                                  closes || only_acknowledges ? std::set<Partition>() : partitions};
    checker_.sending(call);
    const ShareAnswer answer = closes              ? visit.session.close(call.acks)
                               : only_acknowledges ? visit.session.acknowledge(call.acks)
                                                   : visit.session.fetch(partitions, wish(waits), call.acks);
    checker_.answered(call, answer);
    std::erase_if(visit.held, [&](const Delivery& one) { return answer.ack_errors.contains(one.partition); });
    std::ranges::copy(answer.deliveries, std::back_inserter(visit.held));
    has_got_records_ |= !visit.held.empty() || !call.acks.empty();
    return !closes && answer.error == ErrorCode::kNone;
  }

  ShareWish wish(bool waits) {
    return {dice_.pick({1, 5, 30, 500}), dice_.one_in(2), waits ? os::between(0, kSecond) : 0,
            dice_.pick({0, 1, 1, 2000}), dice_.pick({300, 1 << 20, 1 << 20})};
  }

  // Renewed records stay in `held`. Some records fail each time.
  Acks decide(std::vector<Delivery>& held, bool may_renew) {
    Acks acks;
    for (const Delivery& one : held) {
      acks[one.partition][one.offset] = !one.record                                    ? AckType::kGap
                                        : may_renew && dice_.one_in(2)                 ? AckType::kRenew
                                        : one.record->id % 50 == 0 || dice_.one_in(20) ? AckType::kRelease
                                        : dice_.one_in(30)                             ? AckType::kReject
                                                                                       : AckType::kAccept;
    }
    std::erase_if(held,
                  [&](const Delivery& one) { return acks[one.partition][one.offset] != AckType::kRenew; });
    return acks;
  }

  Day& day_;
  ShareChecker& checker_;
  const bool ignores_assignment_;
  Dice dice_{os::chance().next()};
  ShareMember member_;
  std::map<int32_t, Visit> visits_;  // by broker
  std::map<Partition, int32_t> leader_epochs_;
  bool has_got_records_ = false;
};

class ShareWorkers final : public Workload {
 public:
  explicit ShareWorkers(Day& day) : day_(day), checker_(day.ledger, day.dice.pick({2, 3, 5})) {
    day.insist(
        day.region,
        "topic create {} -p 2 -c errors.deadletterqueue.group.enable=true -c retention.ms=-1 --if-not-exists",
        kDeadLetterTopic);
    day.insist(
        day.region,
        "config set --group {} share.auto.offset.reset=earliest share.isolation.level=read_committed "
        "share.record.lock.duration.ms={} share.delivery.count.limit={} share.partition.max.record.locks={} "
        "errors.deadletterqueue.topic.name={} errors.deadletterqueue.copy.record.enable=true",
        kShareGroup, ShareChecker::kLock / kMillisecond, checker_.delivery_limit, day.dice.pick({100, 2000}),
        kDeadLetterTopic);
    os::sleep(kSecond);  // until all brokers have these settings
    const bool ignores_assignment = day.dice.one_in(2);
    for (const int number : {1, 2, 3}) {
      keep_client_running(day, fmt::format("share{}", number), is_running_, [this, ignores_assignment] {
        (new ShareWorker(day_, checker_, ignores_assignment))->run(is_running_);
      });
    }
  }

  void await(const Ends& ends) override {
    day_.eventually("stalled", [&] { return check_starts(ends); }, 3 * kMinute);
    day_.eventually("skipped", [&] { return check_finished(ends); }, kStall);
  }

  void audit() override {
    await(day_.ledger.ends());
    is_running_ = false;
  }

 private:
  Complaint check_starts(const Ends& ends) const {
    Ends starts = ShareMember(day_.region.connect(8 * kSecond), kShareGroup, {}).start_offsets();
    for (const auto& [partition, end] : ends) {
      if (starts[partition] < end)
        return fmt::format("the share group is at offset {} of {}, and not at {}", starts[partition],
                           partition, end);
    }
    return {};
  }

  Complaint check_finished(const Ends& ends) {
    const auto contents = read_topics(day_.region, {kDeadLetterTopic});
    if (!contents) return contents.error().message;
    for (const std::vector<Seen>& letters : contents->at(kDeadLetterTopic)) {
      for (const Seen& letter : letters) checker_.add_dead_letter(letter);
    }
    return checker_.check_finished(ends);
  }

  Day& day_;
  ShareChecker checker_;
  bool is_running_ = true;
};

}  // namespace

Work run_share_group(Day& day) { return std::make_unique<ShareWorkers>(day); }

}  // namespace tributary::sim::daemon
