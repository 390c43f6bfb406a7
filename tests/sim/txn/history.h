// What producers did and were told, what readers saw, and whether these fit together.
//
// Before transaction.version 2, a producer's transactions share an epoch, and no broker can tell their
// messages apart. The callers of expose() name each event that the protocol cannot guard against;
// docs/internals/reliability.md lists them. All other transactions must be whole.
#pragma once
#include <deque>

#include "world.h"

namespace tributary::sim {

inline constexpr size_t kIds = 4, kTopics = 3;
inline constexpr size_t kOffsets = kTopics;  // the place of __consumer_offsets among the partitions

std::string id_name(size_t id);
txn::TopicPartition partition_name(size_t place);

struct Transaction {
  enum class Due { kAbort, kEither, kCommit };
  using Counts = std::array<int32_t, kTopics + 1>;  // records in each partition

  int32_t number = 0;
  size_t id = 0;
  txn::Producer producer;
  int16_t version = 0;
  int64_t began = 0;
  Counts written = {}, read = {};
  Due due = Due::kAbort;
  int64_t ending = INT64_MAX;    // when its EndTxn was first sent
  bool epoch_is_reused = false;  // by a later transaction

  bool is_old() const { return version < txn::kEpochBumpVersion; }
};

class History {
 public:
  struct Id {                   // times are ticks
    int64_t fenced_before = 0;  // a producer that had the id by then has a successor
    int64_t expired = 0;
    int64_t last_init = 0;
    int32_t position = -1;  // the last transaction with offsets whose commit was acknowledged
  };

  explicit History(TxnWorld& world) : world_(world) {}

  Transaction& begin(size_t id, txn::Producer producer, int16_t version);
  void acknowledge_commit(Transaction& transaction);
  // Also covers the later transactions with its epoch.
  void expose(const Transaction& transaction, std::string_view why);
  bool is_exposed(const Transaction& transaction) const;
  void delete_topic(size_t place);
  bool is_deleted_since(size_t place, int64_t tick) const { return deleted_[place] > tick; }

  // What a read_committed consumer gets.
  void read(size_t place, int32_t number, int32_t index);
  // A stable offset. `least` was the id's position when it was asked for.
  void read_position(int32_t number, int32_t least);
  // When all transactions have ended, and everything has been read.
  void judge();

  std::array<Id, kIds> ids;
  std::deque<Transaction> transactions;

 private:
  Transaction& at(int32_t number) { return transactions.at(static_cast<size_t>(number)); }
  void blame(const Transaction& transaction, std::string_view what);
  std::string_view fault_of(const Transaction& transaction) const;

  TxnWorld& world_;
  std::map<std::pair<ProducerId, int16_t>, int32_t> first_exposed_;
  std::array<int64_t, kTopics + 1> deleted_ = {};
  std::array<std::map<size_t, std::pair<int32_t, int32_t>>, kTopics + 1> last_read_;  // of each id
  std::set<int32_t> positions_read_;
};

}  // namespace tributary::sim
