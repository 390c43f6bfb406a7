// Takes rows apart into columns. Levels say where a value belongs, as in Google's Dremel: the repetition
// level, which of the lists around it goes on with it; the definition level, how many of the optional and
// repeated fields on its path are there.
#pragma once
#include <vector>

#include "parquet_column.h"
#include "parquet_schema.h"
#include "tributary/formats/avro_encoding.h"

namespace tributary::formats {

// Appends a row, in Avro's binary encoding, to the columns of `schema`.
void shred_row(ByteView row, const ParquetSchema& schema, std::vector<ParquetColumn>& columns);

}  // namespace tributary::formats
