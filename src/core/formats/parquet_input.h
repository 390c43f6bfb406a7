// Reads Parquet files as ParquetFile writes them. Nothing in a file is taken for granted.
#pragma once
#include "parquet_column.h"
#include "tributary/formats/checked_input.h"

namespace tributary::formats {

struct StoredChunk {
  std::string path;  // such as /value/price
  uint64_t type = 0, codec = 0;
  ParquetChunk chunk = {};
  ByteView pages = {};
};

struct StoredGroup {
  int64_t rows = 0;
  std::vector<StoredChunk> chunks;
};

struct StoredParquet {
  ByteView elements;                // as in ParquetSchema
  std::vector<int32_t> column_ids;  // 0 for a column without a field ID
  std::vector<StoredGroup> groups;
};
// The result refers to `file`. Fails with kUnsupported for the files of other programs.
Result<StoredParquet> read_parquet_footer(ByteView file);
// Returns enough of its schema to copy its columns, but not to put rows together.
Result<ParquetSchema> columns_of(const StoredParquet& file);

// The opposite of ParquetRuns. Without bytes, it returns zeros for ever.
class ParquetRunInput {
 public:
  ParquetRunInput() = default;
  ParquetRunInput(ByteView in, unsigned width) : in_(in), width_(width), left_(0) {}

  bool ok() const { return in_.ok(); }
  uint16_t take() {
    if (left_ == 0) begin_run();
    --left_;
    if (!is_packed_) return static_cast<uint16_t>(bits_);
    for (; known_ < width_; known_ += 8) bits_ |= in_.take_little_endian(1) << known_;
    known_ -= width_;
    return static_cast<uint16_t>(std::exchange(bits_, bits_ >> width_) & ((1U << width_) - 1));
  }

 private:
  void begin_run();

  CheckedInput in_{ByteView()};
  unsigned width_ = 0, known_ = 0;
  uint64_t left_ = UINT64_MAX, bits_ = 0;
  bool is_packed_ = false;
};

// Reads the entries of one column in one row group, with one page in memory. After a fault it is at its end.
class ParquetCursor {
 public:
  // Both must outlive the cursor. `limit` is that of a decompressed page.
  ParquetCursor(const StoredChunk& stored, const ParquetSchema::Column& column, size_t limit);

  // Makes the next entry the current one. Returns false at the end.
  bool has_entry() { return is_current_ || advance(); }
  ParquetLevels levels() { return has_entry() ? levels_ : ParquetLevels{}; }
  // These consume the current entry. The bytes are valid until the next call.
  ByteView take();
  int64_t take_number();
  void skip_null();

  // Fails if the column is malformed, or has entries left.
  Status finish();

 private:
  bool advance();
  Status read_page();
  Status read_dictionary(ByteView page, uint64_t count);
  ByteView take_plain(CheckedInput& in) const;
  void refuse();

  const StoredChunk& stored_;
  const ParquetSchema::Column& column_;
  const size_t limit_;
  ByteView pages_;
  int64_t left_in_column_, left_in_page_ = 0;
  std::vector<uint8_t> page_, dictionary_page_;
  std::vector<ByteView> dictionary_;
  ParquetRunInput repetitions_, definitions_, numbers_;
  CheckedInput plain_{ByteView()};
  uint64_t booleans_ = 1;  // the rest of the current byte, below a set bit
  bool has_numbers_ = false, is_current_ = false;
  ParquetLevels levels_;
  Status status_;
};

}  // namespace tributary::formats
