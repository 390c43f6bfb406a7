// The checker of the promises about records. It knows all that producers have sent, and what became of it.
// Every reader hands it what it got: consumers, the disks of replicas, mirrors, restores and hourly files.
#pragma once
#include <deque>
#include <set>

#include "world/node.h"

namespace tributary::sim::daemon {

struct Topic {
  std::string name;
  int32_t partitions = 0;
  bool is_compacted = false;
  Nanos retention = os::kNever;
};

struct Transaction {
  enum class Fate { kOpen, kInDoubt, kCommitted, kAborted };
  std::string transactional_id;
  Fate fate = Fate::kOpen;
};

// One run of a producer.
struct Session {
  bool is_idempotent = true;
};

struct Record {
  uint64_t id = 0;  // it is in the header "id"
  Partition partition;
  std::string key;
  std::optional<std::string> value;
  TimestampMs timestamp = 0;
  const Session* session = nullptr;
  Transaction* transaction = nullptr;
  Offset offset = -1;  // the last at which it was acknowledged or read

  bool is_committed() const {
    return transaction == nullptr || transaction->fate == Transaction::Fate::kCommitted;
  }
  bool is_odd() const { return value && id % 2 == 1; }  // as the field "odd" of its value says
};

// What a reader with read_committed has got.
struct Seen {
  Offset offset = 0;
  uint64_t id = 0;
  std::string key;
  std::optional<std::string> value;
  TimestampMs timestamp = 0;
};

using Ends = std::map<Partition, Offset>;

class Ledger {
 public:
  // ---- what clients do

  Topic& add_topic(Topic topic) { return topics_.emplace_back(std::move(topic)); }
  std::deque<Topic>& topics() { return topics_; }
  const Topic& topic(std::string_view name) const;
  Session& new_session(bool is_idempotent) { return sessions_.emplace_back(is_idempotent); }
  Transaction& new_transaction(std::string id) { return transactions_.emplace_back(std::move(id)); }
  Record& new_record(const Topic& topic, const Session& session, Transaction* transaction);
  // It was acknowledged there, or read.
  void place(Record& record, Offset offset);
  void trim(const Partition& partition, Offset offset) { trimmed_[partition] = offset; }
  Offset trimmed_until(const Partition& partition) const {
    return trimmed_.contains(partition) ? trimmed_.at(partition) : 0;
  }

  // Behind the last record of each partition that is known to be committed.
  Ends ends() const;
  const std::map<Offset, Record*>& placed(const Partition& partition) { return placed_[partition]; }
  uint64_t count() const { return records_.size(); }

  // ---- checks. What can never be right is a finding at once. What may still come is a complaint.

  // Returns the record, which must be unchanged and committed. Its offset may be another one than in its
  // topic.
  Record& recognize(std::string_view reader, const Seen& seen);
  void observe(std::string_view reader, const Partition& partition, const Seen& seen);

  // For a reader that got these offsets, in any order.
  Complaint check_skips(std::string_view reader, const Ends& ends,
                        const std::function<bool(Offset, const Record&)>& has) const;
  // For all that a log has from `start` to `end`.
  struct Log {
    std::string_view reader;
    Partition partition;
    std::span<const Seen> records;
    Offset start = 0, end = INT64_MAX;
    std::function<bool(const Record&)> may_lack = nullptr;
    // For what comes from the archive, which retention waits for: from here on, only compaction removes
    // records.
    Offset kept_from = INT64_MAX;
  };
  Complaint check_log(const Log& log);
  // For a topic that has the records for which `is_wanted` is true, at other offsets.
  Complaint check_gathered(std::string_view reader, const std::vector<std::vector<Seen>>& partitions,
                           const Ends& ends, const std::function<bool(const Record&)>& is_wanted);

 private:
  bool may_be_gone(Offset offset, const Record& record) const;
  bool is_replaced(Offset offset, const Record& record) const;
  Complaint check_keys(const Log& log) const;

  std::deque<Topic> topics_;
  std::deque<Session> sessions_;
  std::deque<Transaction> transactions_;
  std::deque<Record> records_;  // by id
  std::map<Partition, std::map<Offset, Record*>> placed_;
  std::map<std::pair<Partition, std::string>, std::vector<const Record*>> by_key_;
  Ends trimmed_;
};

// No machine's clock is further from the operator's.
inline constexpr Nanos kLargestClockShift = 2 * kMinute;
TimestampMs wall_ms();

}  // namespace tributary::sim::daemon

template <>
struct fmt::formatter<tributary::sim::daemon::Record> : formatter<std::string> {
  auto format(const tributary::sim::daemon::Record& record, format_context& context) const {
    return fmt::format_to(context.out(), "record {} of {}-{} (key {}{}{})", record.id, record.partition.first,
                          record.partition.second, record.key, record.value ? "" : ", a tombstone",
                          record.transaction != nullptr ? ", in a transaction" : "");
  }
};
