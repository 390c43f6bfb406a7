// How the blocks of Avro and Parquet files are compressed, in Avro's words. Parquet knows deflate as gzip.
#pragma once
#include <cstdint>

namespace tributary::formats {

enum class AvroCodec : uint8_t { kNull, kDeflate, kSnappy, kZstandard };

}  // namespace tributary::formats
