#include "transactions/transactions_context.h"

#include "transactions/producer_ids.h"
#include "tributary/txn/view.h"

namespace tributary::broker {

constexpr CoordinatorKind kTransactions{
    .topic = control::kTransactionStateTopic,
    .name = "transaction",
    .subject = "transaction",
    .topic_settings = "transaction.state.log",
    .min_isr_setting = "transaction.state.log.min.isr",
    .load_buffer_setting = "transaction.state.log.load.buffer.size",
    .open_view = [](const auto& directory, const auto& options) -> Result<ViewPtr> {
      return txn::View::open(directory, options);
    }};

TransactionsContext::TransactionsContext(const ContextOptions& options)
    : GroupsContext(options), transactions(coordinators.add(kTransactions)) {}
TransactionsContext::~TransactionsContext() = default;

}  // namespace tributary::broker
