#include "features/share_checker.h"

namespace tributary::sim::daemon {

void ShareChecker::sending(const Call& call) {
  for (const auto& [partition, types] : call.acks) {
    for (const auto& [offset, type] : types) {
      Course& course = courses_.at({partition, offset});
      if (type == AckType::kAccept) ++course.accepts;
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
}

void ShareChecker::acknowledged(const Call& call, const Partition& partition, ErrorCode error) {
  for (const auto& [offset, type] : call.acks.at(partition)) {
    Course& course = courses_.at({partition, offset});
    if (type == AckType::kAccept && error == ErrorCode::kInvalidRecordState) --course.accepts;
    if (error != ErrorCode::kNone) continue;
    if (type == AckType::kAccept && !course.accepted)
      course.accepted = {call.session, call.broker, call.leader_epochs.at(partition), os::now()};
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
}

// The letter of a record that the log no longer has is empty.
void ShareChecker::add_dead_letter(const Seen& letter) {
  if (letter.id != UINT64_MAX) dead_letters_.insert(ledger_.recognize("a dead letter", letter).id);
}

Complaint ShareChecker::check_finished(const Ends& ends) const {
  return ledger_.check_skips("the share group", ends, [this](Offset offset, const Record& record) {
    const auto course = courses_.find({record.partition, offset});
    return dead_letters_.contains(record.id) || (course != courses_.end() && course->second.accepts > 0);
  });
}

}  // namespace tributary::sim::daemon
