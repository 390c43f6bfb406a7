// Writes a Parquet file, which Hadoop, Spark, Hive, DuckDB and others read:
//
//   "PAR1" | row groups, each with the pages of one column after the other | metadata | its size | "PAR1"
//
// The same rows always give the same bytes.
#pragma once
#include <vector>

#include "parquet_input.h"
#include "tributary/formats/row_file.h"

namespace tributary::formats {

class ParquetFile final : public RowFile {
 public:
  // Both can be those of many files, and must outlive them.
  ParquetFile(const ParquetSchema& schema, BlockCompressor& compressor);

  void add_row(ByteView row) override;
  // Appends a row group of a file with the same schema and codec, without decoding it.
  void copy_group(const StoredGroup& group);
  // Appends a row group of a file with the same schema, without the rows that are `erased`.
  Status add_group(const StoredGroup& group, const std::vector<bool>& erased, size_t page_limit);
  size_t size() const override {
    return content_.size() + groups_.metadata.size() + schema_.elements.size() + group_size_ + new_bytes_;
  }
  std::vector<uint8_t> finish() && override;

 private:
  void begin_group();
  void end_rows();
  void end_group();
  void describe_group(const std::vector<ParquetChunk>& chunks, int64_t rows);

  const ParquetSchema& schema_;
  BlockCompressor& compressor_;
  std::vector<uint8_t> content_;
  ParquetGroups groups_;  // that are in `content_`

  // The row group that is not complete yet.
  std::vector<ParquetColumn> columns_;
  int64_t rows_ = 0;
  size_t row_bytes_ = 0;
  size_t new_bytes_ = 0;   // of rows since group_size_ was found
  size_t group_size_ = 0;  // the memory that the row group takes
};

}  // namespace tributary::formats
