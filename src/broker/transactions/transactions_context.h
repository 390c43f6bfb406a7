// The part of the shared context that this folder adds: producer ids, and the topic and the view of
// transactional ids.
#pragma once
#include "groups/groups_context.h"

namespace tributary::broker {

class ProducerIds;

struct TransactionsContext : GroupsContext {
  Coordinators::Kind& transactions;
  std::unique_ptr<ProducerIds> producer_ids;  // control thread

  explicit TransactionsContext(const ContextOptions& options);
  ~TransactionsContext();
};

}  // namespace tributary::broker
