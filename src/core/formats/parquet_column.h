// One column of a row group while it is written. Pages are compressed as soon as they are full. Values go
// into a dictionary as long as that pays.
#pragma once
#include <cstdint>
#include <vector>

#include "block_compressor.h"
#include "byte_buffer.h"
#include "parquet_dictionary.h"
#include "parquet_metadata.h"
#include "parquet_runs.h"

namespace tributary::formats {

struct ParquetLevels {
  uint16_t repetition = 0;
  uint16_t definition = 0;
};

class ParquetColumn {
 public:
  ParquetColumn(const ParquetSchema::Column& column, BlockCompressor& compressor);

  void put_null(ParquetLevels levels);
  void put_boolean(ParquetLevels levels, bool value);
  void put_number(ParquetLevels levels, int64_t value);
  void put_plain(ParquetLevels levels, ByteView value);  // a float, a double, or bytes of a fixed size
  void put_bytes(ParquetLevels levels, ByteView value);
  // `number` is as Avro has it, and has no more digits than the column.
  void put_decimal(ParquetLevels levels, ByteView number);
  // To be called between rows, because pages begin with rows. Returns the memory that the column takes.
  size_t end_rows();
  // Appends the column to the file.
  ParquetChunk finish(std::vector<uint8_t>& file) &&;

 private:
  void begin_value(ParquetLevels levels);
  template <typename Number>
  void put_fixed(Number value);
  // Returns false if the value belongs into `plain_` instead.
  bool put_in_dictionary(ByteView content);
  bool has_lengths() const { return column_.type == ParquetSchema::Type::kByteArray; }
  void leave_dictionary();
  void end_page();
  std::vector<uint8_t> compress(ParquetPage page, ByteView content);

  const ParquetSchema::Column& column_;
  BlockCompressor& compressor_;
  ParquetChunk chunk_;
  std::vector<std::vector<uint8_t>> pages_;
  size_t pages_size_ = 0;
  ParquetDictionary dictionary_;
  bool is_in_dictionary_ = true;  // whether new values go there
  bool has_dictionary_pages_ = false;

  // The page that is not full yet.
  ParquetRuns repetitions_, definitions_;
  int32_t levels_ = 0;             // how many
  int32_t values_ = 0;             // without nulls
  size_t plain_size_ = 0;          // of the values, also if they are in the dictionary
  ByteBuffer plain_;               // values that are not in the dictionary
  std::vector<uint16_t> numbers_;  // of those that are
  uint8_t booleans_ = 0;           // the last ones, one a bit, until they make a byte
};

}  // namespace tributary::formats
