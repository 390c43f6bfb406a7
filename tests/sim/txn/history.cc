#include "history.h"

namespace tributary::sim {

std::string id_name(size_t id) { return std::to_string(id); }

txn::TopicPartition partition_name(size_t place) {
  return {place == kOffsets ? "offsets" : fmt::format("topic{}", place), static_cast<int32_t>(place)};
}

Transaction& History::begin(size_t id, txn::Producer producer, int16_t version) {
  const auto number = static_cast<int32_t>(transactions.size());
  world_.note("id {} begins {} as {}/{}, version {}", id, number, raw(producer.id), producer.epoch, version);
  return transactions.emplace_back(Transaction{number, id, producer, version, world_.tick()});
}

void History::acknowledge_commit(Transaction& transaction) {
  if (transaction.due == Transaction::Due::kAbort) blame(transaction, "was committed by a zombie");
  transaction.due = Transaction::Due::kCommit;
  int32_t& position = ids[transaction.id].position;
  if (transaction.written[kOffsets] > 0) position = std::max(position, transaction.number);
}

void History::expose(const Transaction& transaction, std::string_view why) {
  world_.note("{} is exposed: {}", transaction.number, why);
  const auto [id, epoch] = transaction.producer;
  int32_t& first = first_exposed_.try_emplace({id, epoch}, INT32_MAX).first->second;
  first = std::min(first, transaction.number);
}

bool History::is_exposed(const Transaction& transaction) const {
  const auto found = first_exposed_.find({transaction.producer.id, transaction.producer.epoch});
  return found != first_exposed_.end() && found->second <= transaction.number;
}

void History::blame(const Transaction& transaction, std::string_view what) {
  if (is_exposed(transaction)) return;
  world_.fail(fmt::format("transaction {} of id {} (version {}) {}", transaction.number, transaction.id,
                          transaction.version, what));
}

void History::delete_topic(size_t place) {
  deleted_[place] = world_.tick();
  last_read_[place].clear();
}

void History::read(size_t place, int32_t number, int32_t index) {
  Transaction& transaction = at(number);
  ++transaction.read[place];
  if (transaction.due == Transaction::Due::kAbort) blame(transaction, "is read, but is open or aborted");
  if (is_exposed(transaction)) return;
  auto& last = last_read_[place].try_emplace(transaction.id, -1, 0).first->second;
  const std::pair record(number, index);
  if (record <= last) blame(transaction, record == last ? "has a record twice" : "is out of order");
  last = record;
}

void History::read_position(int32_t number, int32_t least) {
  if (number >= 0 && is_exposed(at(number))) return;
  if (number < least) blame(at(least), "is committed, but the group has an older offset");
  if (number < 0) return;
  if (at(number).due == Transaction::Due::kAbort) blame(at(number), "shows its offset without a commit");
  positions_read_.insert(number);
}

std::string_view History::fault_of(const Transaction& transaction) const {
  if (transaction.read == Transaction::Counts{} && !positions_read_.contains(transaction.number) &&
      transaction.due != Transaction::Due::kCommit)
    return {};
  if (transaction.due == Transaction::Due::kAbort) return "is read, but its commit was refused";
  for (size_t place = 0; place <= kOffsets; ++place) {
    if (transaction.read[place] != transaction.written[place] && !is_deleted_since(place, transaction.began))
      return transaction.read == Transaction::Counts{} ? "is lost" : "is torn";
  }
  return {};
}

void History::judge() {
  for (const Transaction& one : transactions) {
    const std::string_view fault = fault_of(one);
    if (!fault.empty()) blame(one, fault);
    if (is_exposed(one)) {
      world_.counts.hit(TxnSeen::kExposed);
      world_.counts.hit(TxnSeen::kExposedAndTorn, !fault.empty());
    } else if (one.read == Transaction::Counts{}) {
      world_.counts.hit(TxnSeen::kAborted);
    } else {
      world_.counts.hit(static_cast<TxnSeen>(one.version));
      world_.counts.hit(TxnSeen::kCommittedUnanswered, one.due == Transaction::Due::kEither);
    }
  }
}

}  // namespace tributary::sim
