// The workload of a region: many producers with a connection each, on partitions whose leaders take turns
// among the brokers, and groups that read all of it and commit once a second. The connections stay from one
// step to the next.
#pragma once
#include "consumer.h"
#include "options.h"

namespace tributary::bench {

class Region : private Actor {
 public:
  // Creates the topic, and connects everybody. The n-th of `options.replicas` is the id of the n-th broker.
  explicit Region(const Options& options);

  struct Step {
    Totals sent, fetched;
  };
  // Sends `rate` requests a second, and returns when all are answered and every group has their records.
  Step run(double rate, double seconds);

 private:
  struct Writer {
    Writer(Loop& loop, const Address& address) : connection(loop, address, 1024) {}
    Connection connection;
    std::deque<uint64_t> due;  // of the requests in flight
    size_t turn = 0;
  };

  void create_topic();
  void add_broker(size_t index);
  void add_writer(size_t index);
  void add_group(int index);
  void commit();

  void begin(uint64_t now) override;
  uint64_t next_tick() const override;
  void tick(uint64_t now) override;
  bool done() const override;

  const Options& options_;
  std::vector<Address> brokers_;
  Loop loop_{false};
  Step step_;
  std::vector<std::vector<ProduceFrame>> frames_;  // of each broker, one for each partition that it leads
  std::deque<Writer> writers_;
  std::deque<Consumer> consumers_;
  std::deque<Connection> coordinators_;  // of each group
  size_t turn_ = 0;
  uint64_t unsent_ = 0, unanswered_ = 0, due_ = 0, interval_ = 0, commit_due_ = 0;
  int64_t committed_ = 0;
};

}  // namespace tributary::bench
