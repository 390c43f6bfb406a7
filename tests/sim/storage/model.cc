#include "sim/storage/model.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>

namespace tributary::sim {

ModelBatch ModelBatch::of(ByteView stamped) {
  const auto view = wire::BatchView::parse(stamped);
  if (!view) {
    std::fprintf(stderr, "model: not a batch\n");
    std::abort();
  }
  ModelBatch batch;
  batch.take_header(*view);
  batch.epoch = raw(view->leader_epoch());
  batch.max_timestamp = view->max_timestamp();
  if (view->is_control()) {
    wire::RecordIterator records(view->payload(), view->record_count());
    batch.is_abort = load_be<int16_t>(records.next()->key->data() + 2) == 0;
  }
  return batch;
}

Offset LogModel::truncate(Offset offset) {
  if (offset >= end) return end;
  Offset lowest = end;
  for (; !batches.empty() && batches.back().last >= offset; batches.pop_back()) lowest = batches.back().base;
  end = batches.empty() ? 0 : batches.back().last + 1;
  if (lowest >= start) end = std::max(end, start);
  synced = std::min(synced, end);
  start = std::min(start, end);
  return end;
}

std::vector<ModelAborted> LogModel::aborted() const {
  std::map<int64_t, Offset> open;
  std::vector<ModelAborted> all;
  for (const ModelBatch& batch : batches) {
    if (!batch.transactional) continue;
    if (!batch.is_marker) {
      open.try_emplace(batch.producer_id, batch.base);
      continue;
    }
    const auto first = open.find(batch.producer_id);
    if (first == open.end()) continue;
    if (batch.is_abort) all.push_back({batch.producer_id, first->second, batch.base});
    open.erase(first);
  }
  return all;
}

Offset LogModel::first_unstable() const {
  Offset first = INT64_MAX;
  for (const auto& [id, producer] : producers()) {
    if (producer.txn_first_offset >= 0) first = std::min(first, producer.txn_first_offset);
  }
  return first;
}

size_t LogModel::find(Offset offset) const {
  const auto at = std::ranges::lower_bound(batches, offset, {}, &ModelBatch::last);
  return static_cast<size_t>(at - batches.begin());
}

}  // namespace tributary::sim
