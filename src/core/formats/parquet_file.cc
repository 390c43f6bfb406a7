#include "parquet_file.h"

#include "parquet_shredder.h"

namespace tributary::formats {
namespace {

constexpr size_t kGroupBytes = size_t{64} << 20;  // of rows; readers take a whole row group or skip it
constexpr size_t kCheckBytes = size_t{4} << 10;   // of rows, before the sizes of all columns are looked at
constexpr std::string_view kMagic = "PAR1";

// One allocation for much that comes in small parts, and few for many such.
void reserve_more(std::vector<uint8_t>& out, size_t size) {
  if (out.capacity() - out.size() < size) out.reserve(std::max(out.size() + size, out.capacity() * 2));
}

void copy_entry(ParquetCursor& from, const ParquetSchema::Column& column, ParquetColumn* to) {
  using enum ParquetSchema::Type;
  const ParquetLevels levels = from.levels();
  if (levels.definition < column.definition) {
    from.skip_null();
    if (to != nullptr) to->put_null(levels);
  } else if (to == nullptr) {
    from.take();
  } else if (column.type == kInt32 || column.type == kInt64) {
    to->put_number(levels, from.take_number());
  } else if (const ByteView value = from.take(); column.type == kBoolean) {
    to->put_boolean(levels, !value.empty() && value[0] != 0);
  } else {
    column.type == kByteArray ? to->put_bytes(levels, value) : to->put_plain(levels, value);
  }
}

}  // namespace

ParquetFile::ParquetFile(const ParquetSchema& schema, BlockCompressor& compressor)
    : schema_(schema), compressor_(compressor), content_(kMagic.begin(), kMagic.end()) {}

void ParquetFile::add_row(ByteView row) {
  if (columns_.empty()) begin_group();
  shred_row(row, schema_, columns_);
  ++rows_;
  row_bytes_ += row.size();
  new_bytes_ += row.size();
  if (new_bytes_ >= kCheckBytes) end_rows();
  if (row_bytes_ >= kGroupBytes) end_group();
}

void ParquetFile::begin_group() {
  columns_.reserve(schema_.columns.size());
  for (const ParquetSchema::Column& column : schema_.columns) columns_.emplace_back(column, compressor_);
  end_rows();
}

void ParquetFile::end_rows() {
  group_size_ = 0;
  for (ParquetColumn& column : columns_) group_size_ += column.end_rows();
  new_bytes_ = 0;
}

void ParquetFile::end_group() {
  reserve_more(content_, group_size_);
  std::vector<ParquetChunk> chunks;
  for (ParquetColumn& column : columns_) {
    ParquetColumn last = std::move(column);  // so its memory is free before the next one is written
    chunks.push_back(std::move(last).finish(content_));
  }
  describe_group(chunks, rows_);
  columns_.clear();
  rows_ = 0;
  row_bytes_ = new_bytes_ = group_size_ = 0;
}

void ParquetFile::copy_group(const StoredGroup& group) {
  if (rows_ > 0) end_group();
  std::vector<ParquetChunk> chunks;
  for (const StoredChunk& stored : group.chunks) {
    chunks.emplace_back(stored.chunk).offset = content_.size();
    content_.insert(content_.end(), stored.pages.begin(), stored.pages.end());
  }
  describe_group(chunks, group.rows);
}

Status ParquetFile::add_group(const StoredGroup& group, const std::vector<bool>& erased, size_t page_limit) {
  if (rows_ > 0) end_group();
  const int64_t rows = std::ranges::count(erased, false);
  if (rows == 0) return {};
  std::vector<ParquetChunk> chunks;
  for (const ParquetSchema::Column& column : schema_.columns) {
    ParquetCursor from(group.chunks[chunks.size()], column, page_limit);
    ParquetColumn to(column, compressor_);
    for (const bool is_erased : erased) {
      do copy_entry(from, column, is_erased ? nullptr : &to);
      while (from.levels().repetition > 0);
      to.end_rows();
    }
    TRIBUTARY_TRY(from.finish());
    chunks.push_back(std::move(to).finish(content_));
  }
  describe_group(chunks, rows);
  return {};
}

void ParquetFile::describe_group(const std::vector<ParquetChunk>& chunks, int64_t rows) {
  put_row_group(schema_, compressor_.codec(), chunks, rows, groups_.metadata);
  ++groups_.count;
  groups_.rows += rows;
}

std::vector<uint8_t> ParquetFile::finish() && {
  if (rows_ > 0) end_group();
  const size_t end = content_.size();
  put_file_metadata(schema_, groups_, content_);
  const auto size = static_cast<uint32_t>(content_.size() - end);
  for (int shift = 0; shift < 32; shift += 8) content_.push_back(static_cast<uint8_t>(size >> shift));
  content_.insert(content_.end(), kMagic.begin(), kMagic.end());
  return std::move(content_);
}

}  // namespace tributary::formats
