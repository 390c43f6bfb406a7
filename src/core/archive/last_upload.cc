#include "tributary/archive/last_upload.h"

#include <algorithm>

#include "tributary/storage/last_reads.h"

namespace tributary::archive {
namespace {

void continue_last_upload(UploadTask& task, Offset from) {
  task.offsets.from = from;
  if (from >= task.offsets.until) task.first_read.reset();
  if (task.first_read)
    task.first_read = storage::plan_next_read(*task.first_read,
                                              {from, task.most_bytes, storage::Isolation::kCommitted, true});
}

// A log that cannot be read ends the uploads. The marks are stored in any case.
Result<std::optional<SegmentObject>> upload_next(ObjectStore& store, const PartitionAddress& address,
                                                 UploadTask& task, uint64_t unique, TimestampMs now) {
  const auto plan_more = [&task](const storage::ReadRequest& request) {
    return std::optional(storage::plan_next_read(*task.first_read, request));
  };
  auto records = read_records(task, plan_more);
  if (!records) {
    task.first_read.reset();
    records = read_records(task, plan_more);
  }
  TRIBUTARY_ASSIGN(auto object, upload(store, address, task, records.value(), unique, now));
  task.marks.reset();
  task.absent.clear();
  continue_last_upload(task, records->next);
  return object;
}

}  // namespace

Result<std::vector<OffsetRange>> finish_partition(
    ObjectStore& store, const PartitionAddress& address, LastTask& task, Random& random, TimestampMs now,
    const std::function<void(const SegmentObject&)>& on_stored) {
  const OffsetRange& waiting = task.upload.offsets;
  if (task.take_over) {
    const auto stored = take_over(store, address, *task.take_over);
    // The archive has another log of this partition, which must stay as it is.
    if (!stored && stored.error().code == Errc::kCorruption)
      return std::vector<OffsetRange>{{task.archived, waiting.until}};
    if (!stored) return tl::unexpected<Error>(stored.error());
    task.archived = std::max(task.archived, end_of(*stored, *task.take_over).offset);
    task.take_over.reset();
    continue_last_upload(task.upload, std::max(task.archived, waiting.from));
  }
  std::vector<OffsetRange> lost;
  if (task.archived < waiting.from) lost.push_back({task.archived, waiting.from});
  for (const OffsetRange& gap : lost) TRIBUTARY_TRY(accept_gap(store, address, gap));
  do {
    TRIBUTARY_ASSIGN(const auto object, upload_next(store, address, task.upload, random.next(), now));
    task.archived = waiting.from;
    if (object) on_stored(*object);
  } while (task.upload.first_read);
  if (waiting.from < waiting.until) {
    TRIBUTARY_TRY(accept_gap(store, address, waiting));
    lost.push_back(waiting);
  }
  TRIBUTARY_TRY(mark_end(store, address, {waiting.until, task.upload.leader_epoch}));
  return lost;
}

}  // namespace tributary::archive
