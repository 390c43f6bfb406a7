#include "transactions/transaction_service.h"

#include "cluster/remote_controller.h"
#include "transactions/producer_ids.h"
#include "tributary/config/resolve.h"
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

TransactionService::TransactionService(ClusterService& membership, Coordinators& coordinators)
    : cluster(membership), kind(coordinators.add(kTransactions)) {}
TransactionService::~TransactionService() = default;

void TransactionService::open(const Uuid& metadata_directory) {
  producer_ids =
      std::make_unique<ProducerIds>(*cluster.remote_controller, node.cluster_id, metadata_directory);
}

void TransactionService::start() {
  if (!node.is_single_node && config::has_role(*node.values, "broker"))
    net::post(node.control, [this] { producer_ids->stock_up(); });
}

}  // namespace tributary::broker
