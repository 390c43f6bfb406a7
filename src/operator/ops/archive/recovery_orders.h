// Clients may write to a cluster that waits for its restore. So its topics are restored by orders, with which
// the brokers also keep those records (link/recovery_order.h). Each function can be interrupted and repeated.
#pragma once
#include <set>
#include <span>

#include "archive/restores.h"

namespace tributary::ops {

// Returns those of these topics that a recovery has closed.
Result<std::set<std::string>> find_closed(Session& session, const std::vector<std::string>& topics);

// Returns the ids of the archived topics that the brokers are restoring by orders, by the names here.
Result<std::map<std::string, std::string>> find_ordered(Session& session);

// `record` is that of the restore.
Result<bool> store_order(Session& session, const RestoreOrder& order, const std::string& record);
// Returns when no topic can get further without an operator, and reports those that need one. The result has
// the topics whose records are not all restored.
Result<std::set<std::string>> await_orders(Session& session, std::span<const RestoreOrder> orders);

// Deals with the records that have stayed aside. Those of links are deleted if `links_have_all`.
Status settle_kept_records(Session& session, bool links_have_all);

}  // namespace tributary::ops
