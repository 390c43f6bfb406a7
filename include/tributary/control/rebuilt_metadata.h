// The metadata that a rebuilt quorum begins with (quorum/rebuild.h). The survivor's log may lack the last
// changes of the old quorum, and the brokers' disks may have seen them. So nothing in it that they could have
// overtaken is trusted.
#pragma once
#include "tributary/control/image.h"
#include "tributary/quorum/quorum.h"

namespace tributary::control {

// No partition has a leader. One with several replicas needs an unclean election, which compares their logs.
// All brokers are fenced. Leader epochs and producer ids jump past any that the old quorum can have given
// out.
Result<ImagePtr> rebuilt_metadata(const Image& survivor);

// The records of a snapshot of `image`, which must outlive the result.
quorum::SnapshotSource snapshot_source(const Image& image);

}  // namespace tributary::control
