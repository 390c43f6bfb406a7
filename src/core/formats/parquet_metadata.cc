#include "parquet_metadata.h"

namespace tributary::formats {
namespace {

using ThriftType = ThriftStruct::Type;

void put_statistics(ThriftStruct& column, ParquetSchema::Type type, const ParquetChunk& chunk) {
  static_assert(std::endian::native == std::endian::little, "Parquet has numbers in little-endian order");
  const size_t width = type == ParquetSchema::Type::kInt32 ? sizeof(int32_t) : sizeof(int64_t);
  const ByteView min(reinterpret_cast<const uint8_t*>(&chunk.min), width);
  const ByteView max(reinterpret_cast<const uint8_t*>(&chunk.max), width);
  const bool has_range = chunk.min <= chunk.max;
  ThriftStruct statistics = column.put_struct(12);
  if (has_range) {  // for readers from before 2018
    statistics.put_binary(1, max);
    statistics.put_binary(2, min);
  }
  statistics.put_int64(3, chunk.nulls);
  if (has_range) {
    statistics.put_binary(5, max);
    statistics.put_binary(6, min);
  }
}

void put_encodings(ThriftStruct& column, bool has_dictionary) {
  column.begin_list(2, ThriftType::kInt32, has_dictionary ? 3 : 2);
  column.put_item(static_cast<int32_t>(ParquetEncoding::kPlain));
  column.put_item(static_cast<int32_t>(ParquetEncoding::kRle));
  if (has_dictionary) column.put_item(static_cast<int32_t>(ParquetEncoding::kRleDictionary));
}

void put_chunk(const ParquetSchema::Column& column, AvroCodec codec, const ParquetChunk& chunk,
               std::vector<uint8_t>& out) {
  ThriftStruct place(out);
  place.put_int64(2, static_cast<int64_t>(chunk.offset));
  ThriftStruct metadata = place.put_struct(3);
  metadata.put_int32(1, static_cast<int32_t>(column.type));
  put_encodings(metadata, chunk.dictionary_size > 0);
  metadata.begin_list(3, ThriftType::kBinary, column.path.size());
  for (const std::string& name : column.path) metadata.put_item(as_bytes(name));
  metadata.put_int32(4, parquet_codec_of(codec));
  metadata.put_int64(5, chunk.values);
  metadata.put_int64(6, static_cast<int64_t>(chunk.plain_size));
  metadata.put_int64(7, static_cast<int64_t>(chunk.size));
  metadata.put_int64(9, static_cast<int64_t>(chunk.offset + chunk.dictionary_size));
  if (chunk.dictionary_size > 0) metadata.put_int64(11, static_cast<int64_t>(chunk.offset));
  put_statistics(metadata, column.type, chunk);
}

}  // namespace

int32_t parquet_codec_of(AvroCodec codec) {
  switch (codec) {
    case AvroCodec::kNull:
      return 0;
    case AvroCodec::kSnappy:
      return 1;
    case AvroCodec::kDeflate:
      return 2;
    case AvroCodec::kZstandard:
      return 6;
  }
  return 0;
}

void put_page_header(const ParquetPage& page, std::vector<uint8_t>& out) {
  ThriftStruct header(out);
  header.put_int32(1, page.is_dictionary ? 2 : 0);
  header.put_int32(2, static_cast<int32_t>(page.plain_size));
  header.put_int32(3, static_cast<int32_t>(page.size));
  ThriftStruct details = header.put_struct(page.is_dictionary ? 7 : 5);
  details.put_int32(1, page.values);
  details.put_int32(2, static_cast<int32_t>(page.encoding));
  if (page.is_dictionary) return;
  details.put_int32(3, static_cast<int32_t>(ParquetEncoding::kRle));  // of both kinds of levels
  details.put_int32(4, static_cast<int32_t>(ParquetEncoding::kRle));
}

void put_row_group(const ParquetSchema& schema, AvroCodec codec, const std::vector<ParquetChunk>& chunks,
                   int64_t rows, std::vector<uint8_t>& out) {
  ThriftStruct group(out);
  group.begin_list(1, ThriftType::kStruct, chunks.size());
  size_t plain_size = 0;
  for (size_t i = 0; i < chunks.size(); ++i) {
    put_chunk(schema.columns[i], codec, chunks[i], out);
    plain_size += chunks[i].plain_size;
  }
  group.put_int64(2, static_cast<int64_t>(plain_size));
  group.put_int64(3, rows);
}

void put_file_metadata(const ParquetSchema& schema, const ParquetGroups& groups, std::vector<uint8_t>& out) {
  ThriftStruct file(out);
  file.put_int32(1, 1);  // the format's version
  file.begin_list(2, ThriftType::kStruct, schema.element_count);
  out.insert(out.end(), schema.elements.begin(), schema.elements.end());
  file.put_int64(3, groups.rows);
  file.begin_list(4, ThriftType::kStruct, groups.count);
  out.insert(out.end(), groups.metadata.begin(), groups.metadata.end());
  file.put_binary(6, as_bytes("tributary version 1"));
  file.begin_list(7, ThriftType::kStruct, schema.columns.size());
  for (size_t i = 0; i < schema.columns.size(); ++i) {  // all have the order of their type
    ThriftStruct order(out);
    order.put_struct(1);
  }
}

}  // namespace tributary::formats
