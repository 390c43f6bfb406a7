// Finishes the archive of a partition whose topic was deleted: uploads the rest of its log, also what is
// behind open transactions, and marks where the log ended. Blocks.
#pragma once
#include "tributary/archive/upload.h"
#include "tributary/base/random.h"

namespace tributary::archive {

struct LastTask {
  Offset archived = 0;                    // the archive has the log up to here
  std::optional<TakeOverTask> take_over;  // the store has not told yet whether it has more
  UploadTask upload;                      // its read keeps the files of the log open (storage/last_reads.h)

  // The records are not uploaded, and their files are closed.
  void give_up_records() { upload.first_read.reset(); }
};

// Returns the offsets that are lost. They become accepted gaps. After a failure, the next call goes on with
// what is left of the task.
Result<std::vector<OffsetRange>> finish_partition(ObjectStore& store, const PartitionAddress& address,
                                                  LastTask& task, Random& random, TimestampMs now,
                                                  const std::function<void(const SegmentObject&)>& on_stored);

}  // namespace tributary::archive
