#include "features/share_checker.h"

namespace tributary::sim::daemon {

void ShareChecker::sending(const Call& call) {
  if (!call.fetched.empty()) unanswered_.insert(call.sent_at);
  for (const auto& [partition, types] : call.acks) {
    for (const auto& [offset, type] : types) {
      Course& course = courses_.at({partition, offset});
      if (type == AckType::kAccept) ++course.accepts;
      if (type == AckType::kReject) course.is_rejected = true;
      if (type != AckType::kRenew && course.held && course.held->session == call.session) course.held.reset();
    }
  }
}

void ShareChecker::answered(const Call& call, const ShareAnswer& answer) {
  const auto overtaken = overtaken_.find(call.session);
  if (answer.error == ErrorCode::kNone && overtaken != overtaken_.end() &&
      overtaken->second.first < call.sent_at)
    found("doubled", "{}", overtaken->second.second);
  for (const auto& [partition, types] : call.acks) acknowledged(call, partition, answer.ack_error(partition));
  for (const Delivery& delivery : answer.deliveries) delivered(call, delivery);
  if (call.fetched.empty() || answer.error != ErrorCode::kNone) return;
  unanswered_.erase(unanswered_.find(call.sent_at));
  check_fairness(call, answer);
}

bool ShareChecker::may_have_missed_deliveries(Nanos since) const {
  return unanswered_.lower_bound(since - kMinute) != unanswered_.end();
}

// With a limit above 2, a last attempt comes alone. And a partition with a backlog gets its turn.
void ShareChecker::check_fairness(const Call& call, const ShareAnswer& answer) {
  const auto records =
      std::ranges::count_if(answer.deliveries, [](const Delivery& one) { return one.record.has_value(); });
  for (const Delivery& one : answer.deliveries) {
    if (delivery_limit > 2 && one.count == delivery_limit && records > 1)
      found("skipped", "the last attempt of offset {} of {} comes with other records", one.offset,
            one.partition);
    backlogs_.erase(one.partition);
  }
  for (auto& [partition, backlog] : backlogs_) {
    if (records == 0 || backlog.broker != call.broker || !call.fetched.contains(partition) ||
        answer.fetch_errors.contains(partition))
      continue;
    if (++backlog.passed_over[call.session] > 2 * call.fetched.size() + 10 &&
        !may_have_missed_deliveries(backlog.since))
      found("stalled", "{} starves: a member has got only other partitions in {} fetches", partition,
            backlog.passed_over[call.session]);
  }
}

void ShareChecker::acknowledged(const Call& call, const Partition& partition, ErrorCode error) {
  for (const auto& [offset, type] : call.acks.at(partition)) {
    Course& course = courses_.at({partition, offset});
    if (type == AckType::kAccept && error == ErrorCode::kInvalidRecordState) --course.accepts;
    if (error != ErrorCode::kNone) continue;
    if (type == AckType::kAccept && !course.accepted)
      course.accepted = {call.session, call.broker, call.leader_epochs.at(partition), os::now()};
    if (type == AckType::kAccept && call.session == course.delivered_to &&
        os::now() < course.delivered_at + kLock)
      course.has_failed = false;
    if (type == AckType::kRelease && course.count < delivery_limit && !course.held && !course.accepted &&
        !course.is_rejected && course.delivered_at < call.sent_at && course.accepts == 0)
      backlogs_.try_emplace(partition, Backlog{call.broker, os::now()});
    if (type == AckType::kRenew && course.held && course.held->session == call.session)
      course.held->time = call.sent_at;
  }
}

// A leader that has not heard of its successor still delivers. A leader that loads its state anew has no
// locks, and does not count the deliveries that were under way.
void ShareChecker::delivered(const Call& call, const Delivery& delivery) {
  const auto& [partition, offset, count, record] = delivery;
  if (record) ledger_.observe("the share group", partition, *record);
  const std::string what = fmt::format("delivery {} of offset {} of {}", count, offset, partition);
  if (count < 1 || count > delivery_limit) found("doubled", "{} is beyond the limit", what);
  const Event now{call.session, call.broker, call.leader_epochs.at(partition), call.sent_at};
  Course& course = courses_[{partition, offset}];
  if (const auto& accepted = course.accepted;
      accepted && accepted->time < now.time &&
      (accepted->broker == now.broker || accepted->leader_epoch < now.leader_epoch))
    found("doubled", "{} comes after it was accepted", what);
  if (const auto& held = course.held; held && held->broker == now.broker &&
                                      held->leader_epoch == now.leader_epoch && count > course.count &&
                                      os::now() < held->time + kLock - kSecond)
    overtaken_.try_emplace(held->session, os::now(), what + " comes while a member holds it");
  course.held = now;
  course.count = count;
  course.delivered_at = call.sent_at;
  course.delivered_to = call.session;
  course.has_failed |= count == delivery_limit;
}

// The letter of a record that the log no longer has is empty.
void ShareChecker::add_dead_letter(const Seen& letter) {
  if (letter.id == UINT64_MAX) return;
  const Record& record = ledger_.recognize("a dead letter", letter);
  dead_letters_.insert(record.id);
  // A producer without idempotence may have written the record at several offsets.
  const auto has_failed = [&](const auto& place) {
    if (place.second != &record) return false;
    const auto known = courses_.find({record.partition, place.first});
    const Course course = known != courses_.end() ? known->second : Course();
    return course.is_rejected || course.has_failed || may_have_missed_deliveries(course.delivered_at);
  };
  if (std::ranges::none_of(ledger_.placed(record.partition), has_failed))
    found("skipped", "offset {} of {} is a dead letter, but has not failed", record.offset, record.partition);
}

Complaint ShareChecker::check_finished(const Ends& ends) const {
  return ledger_.check_skips("the share group", ends, [this](Offset offset, const Record& record) {
    const auto course = courses_.find({record.partition, offset});
    return dead_letters_.contains(record.id) || (course != courses_.end() && course->second.accepts > 0);
  });
}

}  // namespace tributary::sim::daemon
