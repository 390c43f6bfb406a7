#include "cluster/cluster_context.h"

#include "cluster/cluster_member.h"
#include "cluster/directory_reports.h"
#include "cluster/isr_proposals.h"
#include "cluster/peer_survey.h"
#include "cluster/remote_controller.h"

namespace tributary::broker {

ClusterContext::ClusterContext(const ContextOptions& options) : ShardContext(options) {}
ClusterContext::~ClusterContext() = default;

}  // namespace tributary::broker
