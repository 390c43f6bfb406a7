// Prints the results of `tributary txn` for people.
#pragma once
#include "common/session.h"
#include "tributary/ops/txn_verbs.h"

namespace tributary::cli {

void print_transactions(Output& out, const TransactionList& list, const TimestampMs& now);
void print_transaction(Output& out, const TransactionInfo& info, const TimestampMs& now);
void print_aborted_transactions(Output& out, const TxnAbortResult& result, const TxnAbortOptions& options);

}  // namespace tributary::cli
