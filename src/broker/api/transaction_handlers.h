// The handlers of the APIs of transactions. See handler.h for their forms.
#pragma once
#include "shard/request.h"
#include "tributary/wire/messages/add_offsets_to_txn.h"
#include "tributary/wire/messages/add_partitions_to_txn.h"
#include "tributary/wire/messages/describe_transactions.h"
#include "tributary/wire/messages/end_txn.h"
#include "tributary/wire/messages/init_producer_id.h"
#include "tributary/wire/messages/list_transactions.h"
#include "tributary/wire/messages/txn_offset_commit.h"
#include "tributary/wire/messages/write_txn_markers.h"

namespace tributary::broker {

void init_producer_id(RequestPtr request, const wire::InitProducerIdRequest& message);
void init_transactional_id(RequestPtr request, const wire::InitProducerIdRequest& message);
void add_partitions_to_txn(RequestPtr request, const wire::AddPartitionsToTxnRequest& message);
void add_offsets_to_txn(RequestPtr request, const wire::AddOffsetsToTxnRequest& message);
void txn_offset_commit(RequestPtr request, const wire::TxnOffsetCommitRequest& message);
void end_txn(RequestPtr request, const wire::EndTxnRequest& message);
void write_txn_markers(RequestPtr request, const wire::WriteTxnMarkersRequest& message);
void describe_transactions(RequestPtr request, const wire::DescribeTransactionsRequest& message);
void list_transactions(RequestPtr request, const wire::ListTransactionsRequest& message);

}  // namespace tributary::broker
