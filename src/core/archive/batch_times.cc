#include "tributary/archive/batch_times.h"

#include <algorithm>

#include "tributary/storage/log_config.h"
#include "tributary/wire/inflated.h"

namespace tributary::archive {

TimestampMs min_timestamp(const wire::BatchView& batch) {
  TimestampMs least = batch.max_timestamp();
  if (batch.record_count() <= 1 || batch.timestamp_type() == wire::TimestampType::kLogAppendTime)
    return least;
  const auto plain = wire::Inflated::of(batch, {storage::LogConfig{}.inflated_limit});
  wire::RecordIterator records(plain ? plain->bytes() : ByteView{}, batch.record_count());
  while (const auto record = records.next()) least = std::min(least, wire::timestamp_of(batch, *record));
  return records.ok() ? least : std::min(least, batch.base_timestamp());
}

}  // namespace tributary::archive
