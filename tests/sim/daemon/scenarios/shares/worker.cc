#include "scenarios/shares/worker.h"

namespace tributary::sim::daemon {
namespace {

std::string ranges_of(const std::vector<Delivery>& all) {
  Words ranges;
  for (auto first = all.begin(), last = first; first != all.end(); first = ++last) {
    while (last + 1 != all.end() && last[1].partition == last->partition &&
           last[1].offset == last->offset + 1 && last[1].count == last->count)
      ++last;
    const int32_t index = first->partition.second;
    ranges.push_back(fmt::format("{}{}{}{}", index > 0 ? fmt::format("{}:", index) : "", first->offset,
                                 last != first ? fmt::format("-{}", last->offset) : "",
                                 first->count > 1 ? fmt::format("#{}", first->count) : ""));
  }
  return fmt::to_string(fmt::join(ranges, " "));
}

}  // namespace

Worker::Worker(client::Cluster client) : member(std::move(client), "workers", {"jobs"}) {
  EVENTUALLY(member.heartbeat() == ErrorCode::kNone && !member.assigned.empty());
}

std::string Worker::take(const ShareWish& wish) {
  if (!session) {
    member.look_up_leaders();
    session = std::make_unique<ShareSession>(member, member.known.at("jobs").partitions.at(0).leader);
  }
  std::set<Partition> partitions;
  for (const client::PartitionInfo& one : member.known.at("jobs").partitions)
    partitions.emplace("jobs", one.index);
  const ShareAnswer answer = session->fetch(partitions, wish);
  const ErrorCode error = answer.fetch_errors.empty() ? answer.error : answer.fetch_errors.begin()->second;
  values.clear();
  for (const Delivery& one : answer.deliveries) {
    if (one.record) values.push_back(one.record->value.value_or(""));
  }
  const std::string text =
      error == ErrorCode::kNone ? ranges_of(answer.deliveries) : std::string(wire::error_name(error));
  say("a worker gets {:?}", text);
  return text;
}

ErrorCode Worker::acknowledge(AckType type, Offset first, Offset last) {
  Acks acks;
  for (Offset offset = first; offset <= last; ++offset) acks[{"jobs", 0}][offset] = type;
  return session->acknowledge(acks).ack_error({"jobs", 0});
}

}  // namespace tributary::sim::daemon
