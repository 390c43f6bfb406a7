#include "tributary/link/aborted_records.h"

#include <algorithm>

namespace tributary::link {

using Transaction = wire::FetchResponse::AbortedTransaction;

AbortedRecords::AbortedRecords(const wire::FetchResponse::PartitionData& answer) {
  if (answer.aborted_transactions)
    to_come_.assign(answer.aborted_transactions->begin(), answer.aborted_transactions->end());
  std::ranges::sort(to_come_, {}, &Transaction::first_offset);
}

bool AbortedRecords::drop(const wire::BatchView& batch) {
  for (; !to_come_.empty() && to_come_.front().first_offset <= batch.last_offset(); to_come_.pop_front())
    open_.insert(to_come_.front().producer_id);
  // The marker ends the transaction. The producer's next transaction may have been committed.
  if (batch.is_control()) return open_.erase(raw(batch.producer_id())), false;
  return batch.is_transactional() && open_.contains(raw(batch.producer_id()));
}

}  // namespace tributary::link
