#include "links/failback_orders.h"

#include <fmt/format.h>

#include "common/wording.h"
#include "topics/declared_facts.h"
#include "transactions/transactions.h"
#include "tributary/base/text.h"
#include "tributary/ops/wait_notes.h"

namespace tributary::ops {
namespace {

using std::chrono::steady_clock;

// A broker may not show an order yet that the controller has stored.
constexpr std::chrono::seconds kTimeToAppear{5};
constexpr std::chrono::seconds kAbortEvery{2}, kTimeToFinish{5};

// Nobody will end a hanging transaction.
Status abort_transactions(Session& session, Session& side, const std::vector<std::string>& topics, bool all) {
  TRIBUTARY_ASSIGN(const Metadata metadata, existing_topics(side.cluster(), topics));
  TRIBUTARY_ASSIGN(const auto transactions, judge_transactions(side, metadata));
  std::set<std::string> ids;
  for (const auto& [open, verdict, owner] : transactions) {
    const auto& [topic, partition] = open.partition;
    if (verdict == TxnVerdict::kHanging || verdict == TxnVerdict::kHangingUnfenced) {
      TRIBUTARY_TRY(txn_abort(
          side, {.id = "", .topic = topic, .partition = partition, .producer_id = open.producer_id}));
      session.report.warn(fmt::format("aborted the hanging transaction at offset {} of {}-{}",
                                      open.first_offset, topic, partition));
    } else if (all && owner && owner->is_ongoing() && ids.insert(owner->id).second) {
      TRIBUTARY_TRY(txn_abort(side, {.id = owner->id, .topic = ""}));
      session.report.warn(fmt::format("aborted the open transaction of '{}'", printable(owner->id)));
    }
  }
  return side.report.failed() ? fail(Errc::kDenied, side.report.remarks().front().text) : Status{};
}

class OrderWatch {
 public:
  OrderWatch(Session& session, OrderIds orders, const LinkFailbackOptions& options)
      : session_(session), options_(options), waiting_(std::move(orders)) {}

  Result<std::map<std::string, link::Cut>> run() {
    const Deadline end = options_.waits ? Deadline::max() : session_.cluster().deadline();
    for (WaitNotes notes(session_.report);;) {
      const Status looked = look();
      if (!looked && looked.error().code != Errc::kIo) return tl::unexpected(looked.error());
      if (waiting_.empty() && (are_mirrors_ || steady_clock::now() >= last_cut_ + kTimeToFinish)) break;
      if (!Cluster::pause(end)) break;
      if (looked) end_transactions();
      if (notes.is_due())
        notes.say(looked ? describe_failbacks(session_, options_.name) : looked.error().message);
    }
    for (const auto& [topic, id] : waiting_)
      session_.report.failure(topic, fmt::format("its failback has not finished yet. The brokers continue "
                                                 "it; 'tributary link describe {}' shows the progress",
                                                 options_.name));
    return std::move(cuts_);
  }

 private:
  Status look() {
    TRIBUTARY_ASSIGN(const control::ConfigMap defaults, read_broker_defaults(session_));
    failbacks_ = link::Failbacks::read(&defaults, failbacks_);
    mirrors_ = link::MirrorTopics::read(&defaults, *mirrors_);
    std::erase_if(waiting_, [this](const auto& one) { return has_ended(one.first, one.second); });
    are_mirrors_ = std::ranges::all_of(cuts_, [this](const auto& one) {
      const link::MirrorTopic* record = mirrors_->find(one.first);
      return record == nullptr || record->state != link::MirrorTopicState::kReturning;
    });
    return {};
  }

  bool has_ended(const std::string& topic, TimestampMs id) {
    if (const link::Cut* cut = failbacks_->cut_of(topic); cut != nullptr && cut->id == id) {
      last_cut_ = steady_clock::now();
      cuts_.emplace(topic, *cut);
      return true;
    }
    const link::FailbackOrder* order = failbacks_->order_of(topic);
    const bool is_there = order != nullptr && order->id == id;
    if (is_there && order->is_running()) missed_.erase(topic);
    if (is_there ? order->is_running()
                 : steady_clock::now() <
                       missed_.try_emplace(topic, steady_clock::now()).first->second + kTimeToAppear)
      return false;
    session_.report.failure(topic + " is unchanged",
                            is_there ? order->refusal : "its failback was cancelled");
    return true;
  }

  // The brokers go on waiting if this fails.
  void end_transactions() {
    std::vector<std::string> topics;
    for (const auto& [topic, id] : waiting_) {
      const link::FailbackOrder* order = failbacks_->order_of(topic);
      if (order != nullptr && order->step == link::FailbackStep::kClosing) topics.push_back(topic);
    }
    if (topics.empty() || options_.lossless || steady_clock::now() < abort_due_) return;
    Session side;
    side.open(session_.cluster().options());
    const Status aborted = abort_transactions(session_, side, topics, options_.force);
    abort_due_ = steady_clock::now() + kAbortEvery;
    if (!aborted && options_.force && !std::exchange(has_failed_to_abort_, true))
      session_.report.warn("cannot abort the open transactions, so the failback waits for them: " +
                           aborted.error().message);
  }

  Session& session_;
  const LinkFailbackOptions& options_;
  OrderIds waiting_;
  std::map<std::string, link::Cut> cuts_;
  link::FailbacksPtr failbacks_;
  std::shared_ptr<const link::MirrorTopics> mirrors_ = std::make_shared<const link::MirrorTopics>();
  std::map<std::string, steady_clock::time_point> missed_;  // since when an order has not been seen
  steady_clock::time_point last_cut_,
      abort_due_ = steady_clock::now() + (options_.force ? 0 : 1) * kAbortEvery;
  bool are_mirrors_ = false, has_failed_to_abort_ = false;
};

}  // namespace

Result<std::optional<OrderIds>> submit_orders(Session& session, const std::vector<std::string>& topics,
                                              const link::FailbackOrder& model) {
  TRIBUTARY_ASSIGN(const Metadata metadata, existing_topics(session.cluster(), topics));
  return until_current([&]() -> Result<std::optional<OrderIds>> {
    TRIBUTARY_ASSIGN(const control::ConfigMap defaults, read_broker_defaults(session));
    const link::FailbacksPtr present = link::Failbacks::read(&defaults);
    OrderIds ids;
    link::SettingsStep step;
    for (const std::string& topic : topics) {
      const link::FailbackOrder* before = present->order_of(topic);
      const link::Cut* cut = present->cut_of(topic);
      // A failback takes the place of a hand-over that has not begun.
      if (before != nullptr && before->link == model.link &&
          (model.is_handover ? before->is_running() : before->is_closed())) {
        ids[topic] = before->id;
        continue;
      }
      link::FailbackOrder order = model;
      order.topic_id = metadata.find(topic)->id;
      order.id = ids[topic] = std::max({session.now(), before ? before->id + 1 : 0, cut ? cut->id + 1 : 0});
      if (before != nullptr) order.replaced_by = before->replaced_by;
      link::set_long_value(step, &defaults, link::failback_key(topic), to_json(order));
    }
    if (step.empty()) return ids;
    TRIBUTARY_ASSIGN(const bool is_stored, change_records(session, model.link, changes_of(step, defaults)));
    return is_stored ? std::optional(ids) : std::nullopt;
  });
}

Result<std::map<std::string, link::Cut>> await_cuts(Session& session, OrderIds orders,
                                                    const LinkFailbackOptions& options) {
  return OrderWatch(session, std::move(orders), options).run();
}

std::string describe_failbacks(Session& session, const std::string& name) {
  std::optional<Error> unreached;
  const auto link = find_link(session, name, &unreached);
  if (!link) return link.error().message;
  for (const reports::LinkFailback& one : link->failbacks) {
    if (one.step != name_of(link::FailbackStep::kDone) && one.step != name_of(link::FailbackStep::kAwaiting))
      return fmt::format("{}: {}{}{}", one.topic, one.step, one.waits_for.empty() ? "" : ": ", one.waits_for);
  }
  if (const auto lag = link->lag(); lag > 0)
    return fmt::format("link {} is catching up: {} left", name, number_of(*lag, "offset"));
  if (link->state == "running" && link->reason.empty()) return "waiting for the other cluster's next step";
  return fmt::format("link {} is {}{}{}", name, link->state, link->reason.empty() ? "" : ": ", link->reason);
}

}  // namespace tributary::ops
