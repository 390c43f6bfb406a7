#include "partitions/partitions_context.h"

#include "partitions/directory_cordons.h"
#include "partitions/full_disks.h"
#include "partitions/log_cleaner.h"
#include "partitions/log_dir_failures.h"
#include "partitions/log_scrubber.h"
#include "partitions/partition_manager.h"
#include "partitions/replica_moves.h"

namespace tributary::broker {

PartitionsContext::PartitionsContext(const ContextOptions& options) : ControllerContext(options) {}
PartitionsContext::~PartitionsContext() = default;

}  // namespace tributary::broker
