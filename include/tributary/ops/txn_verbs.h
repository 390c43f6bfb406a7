// Declares the verbs of `tributary txn`.
#pragma once
#include <string>
#include <vector>

#include "tributary/ops/session.h"

namespace tributary::ops {

struct TxnListOptions {
  bool all = false;
  std::vector<std::string> topics;
};
Status txn_list(Session& session, const TxnListOptions& options);

struct TxnDescribeOptions {
  std::string id;
};
Status txn_describe(Session& session, const TxnDescribeOptions& options);

struct TxnAbortOptions {
  std::string id;
  bool fence = false;  // also if no transaction is open
  // In place of an id:
  std::string topic;
  int32_t partition = 0;
  int64_t producer_id = -1;  // -1: any
  bool dry_run = false;
};
Status txn_abort(Session& session, const TxnAbortOptions& options);

}  // namespace tributary::ops
