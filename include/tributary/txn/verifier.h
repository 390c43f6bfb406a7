// The part of a partition's leader in a transaction (KIP-890). Records that the coordinator does not know of
// would never get a marker, and would stop read_committed consumers forever. So a producer's first batch of a
// transaction waits until the coordinator has confirmed or added the partition, and its later batches wait
// behind it. Sans-IO; one thread.
#pragma once
#include <list>
#include <map>

#include "tributary/txn/environment.h"

namespace tributary::txn {

// A transactional batch, or a commit of offsets, that wants into a partition.
struct Append {
  std::string transactional_id;
  Producer producer;
  TopicPartition partition;
  bool adds = false;  // the client leaves it to the leader to add the partition
  int32_t first_sequence = 0;
};

// What a partition's log knows of a producer, including batches that are only staged.
struct ProducerInLog {
  LeaderEpoch leader_epoch = kNoLeaderEpoch;  // none: this broker does not lead the partition
  int16_t epoch = -1;                         // -1: the producer is unknown
  bool is_in_transaction = false;
};

class Verifier {
 public:
  class Environment {
   public:
    virtual ~Environment() = default;
    virtual ProducerInLog look_up(const TopicPartition& partition, ProducerId producer) = 0;
    // Sends AddPartitions or VerifyPartitions. Calls `done` once, later, but not after the verifier's end.
    virtual void ask_coordinator(const Append& append, Done done) = 0;
  };

  explicit Verifier(Environment& environment) : environment_(environment) {}

  // Calls `proceed` once, now or later. With kNone it must append at once; other errors are the coordinator's
  // or the log's. It must not call admit().
  void admit(Append append, Done proceed);
  // To be called right before a marker is appended. Returns why it must not be.
  wire::ErrorCode admit(const TopicPartition& partition, const Marker& marker);
  void drop_all() { queues_.clear(); }

 private:
  using Key = std::pair<ProducerId, TopicPartition>;
  struct Waiting {
    Append append;
    Done proceed;
  };
  struct Queue {
    std::list<Waiting> waiting;  // the coordinator is being asked for the first
    LeaderEpoch asked_in = kNoLeaderEpoch;
    bool has_seen_marker = false;
  };
  using Queues = std::map<Key, Queue>;

  void verify_next(Queues::iterator at);
  void answered(Queues::iterator at, wire::ErrorCode error);

  Environment& environment_;
  Queues queues_;
};

}  // namespace tributary::txn
