// Writes an Avro object container file (specification 1.11), which Hadoop, Spark and Hive read and can split:
//
//   "Obj" 1 | map of avro.codec and avro.schema | marker, then blocks of
//   count of rows | size | rows, compressed together | marker
//
// The same rows always give the same bytes.
#pragma once
#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "block_compressor.h"
#include "tributary/formats/avro_container.h"
#include "tributary/formats/row_file.h"

namespace tributary::formats {

// Readers that begin in the middle of a file search for the marker, which should not occur in the data.
using AvroMarker = std::array<uint8_t, 16>;
AvroMarker marker_of(std::string_view name);

class AvroFile final : public RowFile {
 public:
  // The compressor can be that of many files, and must outlive them.
  AvroFile(std::string_view schema, BlockCompressor& compressor, const AvroMarker& marker,
           const AvroHead& more = {});

  void add_row(ByteView row) override;
  size_t size() const override { return content_.size() + rows_.size(); }
  std::vector<uint8_t> finish() && override;

 private:
  void end_block();

  BlockCompressor& compressor_;
  AvroMarker marker_;
  int64_t row_count_ = 0;  // in rows_
  std::vector<uint8_t> rows_;
  std::vector<uint8_t> content_;
};

}  // namespace tributary::formats
