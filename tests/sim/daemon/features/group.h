// What the groups of all protocols have in common. They skip no record, and a member that gets a partition
// continues from the last commit that was acknowledged.
#pragma once
#include "features/features.h"
#include "world/kafka.h"

namespace tributary::sim::daemon {

class Group final : public Workload {
 public:
  // `member` runs as two processes, until is_running is false.
  Group(Day& own_day, std::string own_name, const std::function<void(Group&)>& member);

  void process(const rd_kafka_message_t& message);
  // `send` commits these offsets, and returns the partitions for which that was acknowledged.
  void commit(const Ends& offsets, const std::function<std::set<Partition>()>& send);
  // Returns a function for the offsets that the coordinator is asked for next; negative: it has none.
  std::function<void(const Partition&, Offset)> expect_offsets() const;

  void await(const Ends& ends) override;
  void audit() override;

  Day& day;
  const std::string name;
  bool is_running = true;

 private:
  std::map<Partition, std::set<Offset>> processed_;
  Ends acknowledged_;
  std::map<Partition, std::multiset<Offset>> in_doubt_;  // such a commit may arrive at any time
};

}  // namespace tributary::sim::daemon
