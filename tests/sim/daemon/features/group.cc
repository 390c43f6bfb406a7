#include "features/group.h"

namespace tributary::sim::daemon {

Group::Group(Day& own_day, std::string own_name, const std::function<void(Group&)>& member)
    : day(own_day), name(std::move(own_name)) {
  for (const int number : {1, 2})
    keep_client_running(day, fmt::format("{}{}", name, number), is_running,
                        [this, member] { member(*this); });
}

void Group::process(const rd_kafka_message_t& message) {
  day.ledger.observe("the group " + name, partition_of(message), seen_in(message));
  processed_[partition_of(message)].insert(message.offset);
}

void Group::commit(const Ends& offsets, const std::function<std::set<Partition>()>& send) {
  for (const auto& [partition, offset] : offsets) in_doubt_[partition].insert(offset);
  for (const Partition& partition : send()) {
    acknowledged_[partition] = offsets.at(partition);
    in_doubt_[partition].extract(offsets.at(partition));
  }
}

std::function<void(const Partition&, Offset)> Group::expect_offsets() const {
  return [this, before = acknowledged_](const Partition& partition, Offset offset) {
    const auto known = before.find(partition);
    if (known == before.end() || offset >= std::min(known->second, acknowledged_.at(partition)) ||
        in_doubt_.at(partition).contains(offset))
      return;
    found("lost", "the group {} has committed offset {} of {}, and now has {}", name, known->second,
          partition, offset);
  };
}

void Group::await(const Ends& ends) {
  day.eventually(
      "skipped",
      [&] {
        return day.ledger.check_skips("the group " + name, ends, [this](Offset offset, const Record& record) {
          return processed_[record.partition].contains(offset);
        });
      },
      3 * kMinute);
}

void Group::audit() {
  await(day.ledger.ends());
  const auto check = expect_offsets();
  std::set<Partition> missing;
  for (const auto& [partition, offset] : acknowledged_) missing.insert(partition);
  for (const Json groups = day.insist(day.region, "group describe {} --output json", name).json();
       const Json& one : groups.at(0)["offsets"]) {
    const Partition partition(one["topic"], one["partition"]);
    check(partition, one["committed_offset"].is_number() ? one["committed_offset"].get<Offset>() : -1);
    missing.erase(partition);
  }
  for (const Partition& partition : missing) check(partition, -1);
  is_running = false;
}

}  // namespace tributary::sim::daemon
