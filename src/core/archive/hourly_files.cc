#include "tributary/archive/hourly_files.h"

#include <fmt/format.h>

#include <map>
#include <set>

#include "tributary/archive/aborted_transactions.h"
#include "tributary/archive/hourly_columns.h"
#include "tributary/base/large_buffer.h"
#include "tributary/formats/row_format.h"
#include "tributary/formats/row_writer.h"
#include "tributary/wire/inflated.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

using formats::RowFile;
using formats::RowFormat;

constexpr size_t kCopiesOfValue = 4;  // in the record, the row, the page or block, and room to compress that

// All files of a piece while they are written.
class HourlySplit {
 public:
  HourlySplit(const LogPiece& piece, const HourlyOptions& options, RowFormat& format, formats::RowWriter rows)
      : piece_(piece),
        options_(options),
        format_(format),
        aborted_(piece.aborted),
        rows_(std::move(rows)),
        next_(piece.first) {}

  bool is_full() const { return size_ >= options_.memory_limit; }
  Offset next() const { return next_; }

  // Adds the records of a batch until the files are full.
  Status add(const wire::BatchView& batch) {
    if (!batch.crc_matches()) return fail(Errc::kCorruption, "its checksum is wrong");
    const bool is_aborted = aborted_.contain(batch);
    if (!is_aborted && !batch.is_control()) {
      TRIBUTARY_TRY(add_records(batch));
      if (is_full()) return {};
    }
    next_ = std::max(next_, batch.next_offset());
    return {};
  }

  HourlyFiles finish() && {
    if (!is_full()) next_ = std::max(next_, piece_.until);
    HourlyFiles result{{}, next_, rows_.unparsed()};
    while (!files_.empty()) {
      const auto file = files_.extract(files_.begin());  // so its memory is free before the next one ends
      result.files.push_back({fmt::format("{}.{}.{}.{}", name_of(file.key()), next_ - 1,
                                          file_tag(piece_.topic_id, piece_.repeated), format_.extension()),
                              std::move(*file.mapped()).finish(), file.key()});
    }
    return result;
  }

 private:
  Status add_records(const wire::BatchView& batch) {
    TRIBUTARY_ASSIGN(const auto plain,
                     wire::Inflated::of(batch, {.limit = options_.batch_limit, .copies = kCopiesOfValue}));
    wire::RecordIterator records(plain.bytes(), batch.record_count());
    while (const auto record = records.next()) {
      const Offset offset = batch.base_offset() + record->offset_delta;
      if (offset < piece_.first) continue;
      row_.clear();
      rows_.write(batch, *record, row_);
      RowFile& file = file_of(wire::timestamp_of(batch, *record));
      const size_t before = file.size();
      file.add_row(row_);
      free_if_large(row_);
      size_ += file.size() - before;
      next_ = offset + 1;
      if (is_full()) return {};
    }
    return records.at_end() ? Status{} : fail(Errc::kCorruption, "a record is malformed");
  }

  RowFile& file_of(TimestampMs timestamp) {
    const bool is_same_second = std::exchange(last_second_, timestamp / 1000) == timestamp / 1000;
    if (is_same_second && last_ != files_.end()) return *last_->second;
    const Hour hour = hour_of(timestamp, options_.zone);
    last_ = files_.find(hour);
    if (last_ == files_.end()) {
      last_ = files_.emplace(hour, format_.open(name_of(hour))).first;
      size_ += last_->second->size();
    }
    return *last_->second;
  }

  // Without the last offset, which is known only at the end.
  std::string name_of(Hour hour) const {
    return fmt::format("{}/{}.{}.{}", hour_folder(piece_.topic, hour, options_.layout), piece_.topic,
                       piece_.partition, piece_.first);
  }

  const LogPiece& piece_;
  const HourlyOptions& options_;
  RowFormat& format_;
  AbortedBatches aborted_;
  formats::RowWriter rows_;
  std::vector<uint8_t> row_;
  std::map<Hour, std::unique_ptr<RowFile>> files_;
  decltype(files_)::iterator last_ = files_.end();  // the file of the record before
  int64_t last_second_ = 0;                         // its timestamp in seconds
  size_t size_ = 0;                                 // of all files
  Offset next_;
};

const formats::ValueSchema* values_of(const HourlyOptions& options) {
  return options.values ? &*options.values : nullptr;
}

}  // namespace

Result<HourlyFiles> make_hourly_files(const LogPiece& piece, const HourlyOptions& options,
                                      RegisteredColumns* registered) {
  const formats::ValueSchema* values = values_of(options);
  formats::RowWriter::Encode encode;
  formats::RowWriter::KeyJson key_json;
  if (registered != nullptr && values == nullptr) {
    values = registered->schema();
    encode = std::bind_front(&RegisteredColumns::encode, registered);
  }
  if (registered != nullptr && registered->keys().has_any())
    key_json = std::bind_front(&RegisteredKeys::json_of, &registered->keys());
  TRIBUTARY_ASSIGN(const std::unique_ptr<RowFormat> format,
                   RowFormat::make(options.format, options.codec, values, key_json != nullptr));
  HourlySplit split(piece, options, *format,
                    {piece.topic, piece.partition, values, std::move(encode), std::move(key_json)});
  for (ByteView rest = piece.batches; !rest.empty() && !split.is_full();) {
    const auto batch = wire::BatchView::parse(rest);
    const Status added = batch ? split.add(*batch) : tl::unexpected<Error>(batch.error());
    if (!added)
      return fail(added.error().code,
                  fmt::format("the batch at offset {} of {}-{} cannot be read: {}", split.next(), piece.topic,
                              piece.partition, added.error().message));
    rest = rest.subspan(batch->size());
  }
  return std::move(split).finish();
}

Status check_schema(const HourlyOptions& options) {
  TRIBUTARY_TRY(RowFormat::make(options.format, options.codec, values_of(options)));
  return {};
}

std::string file_tag(const Uuid& topic_id, Offset repeated) {
  return fmt::format("{:08x}", load_be<uint32_t>(topic_id.bytes.data()) + static_cast<uint32_t>(repeated));
}

Result<std::set<Hour>> hours_in(ByteView batches, const HourlyOptions& options) {
  std::set<Hour> hours;
  while (!batches.empty()) {
    TRIBUTARY_ASSIGN(const wire::BatchView batch, wire::BatchView::parse(batches));
    batches = batches.subspan(batch.size());
    if (batch.is_control()) continue;
    TRIBUTARY_ASSIGN(const auto plain, wire::Inflated::of(batch, {options.batch_limit}));
    wire::RecordIterator records(plain.bytes(), batch.record_count());
    while (const auto record = records.next())
      hours.insert(hour_of(wire::timestamp_of(batch, *record), options.zone));
  }
  return hours;
}

}  // namespace tributary::archive
