// Writes the metadata of a Parquet file, as parquet.thrift defines it.
#pragma once
#include <cstdint>
#include <vector>

#include "parquet_schema.h"
#include "parquet_thrift.h"
#include "tributary/formats/avro_codec.h"

namespace tributary::formats {

enum class ParquetEncoding : int32_t { kPlain = 0, kRle = 3, kRleDictionary = 8 };

struct ParquetPage {
  bool is_dictionary = false;
  ParquetEncoding encoding = ParquetEncoding::kPlain;
  int32_t values = 0;     // nulls count too
  size_t plain_size = 0;  // before compression
  size_t size = 0;
};

// The part of a column that is in one row group.
struct ParquetChunk {
  int64_t values = 0;  // nulls count too
  int64_t nulls = 0;
  size_t offset = 0;           // in the file
  size_t dictionary_size = 0;  // of the first page, if it is one
  size_t plain_size = 0;       // before compression
  size_t size = 0;
  int64_t min = INT64_MAX;  // of numbers
  int64_t max = INT64_MIN;
};

int32_t parquet_codec_of(AvroCodec codec);
void put_page_header(const ParquetPage& page, std::vector<uint8_t>& out);
void put_row_group(const ParquetSchema& schema, AvroCodec codec, const std::vector<ParquetChunk>& chunks,
                   int64_t rows, std::vector<uint8_t>& out);

struct ParquetGroups {
  std::vector<uint8_t> metadata;  // of one after the other
  size_t count = 0;
  int64_t rows = 0;
};
void put_file_metadata(const ParquetSchema& schema, const ParquetGroups& groups, std::vector<uint8_t>& out);

}  // namespace tributary::formats
