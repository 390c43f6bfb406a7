// What the readers of both formats share. They take nothing in a file for granted.
#pragma once
#include "checked_input.h"
#include "tributary/formats/row_places.h"

namespace tributary::formats {

inline tl::unexpected<Error> malformed_part(std::string_view part) {
  return fail(Errc::kCorruption, std::string(part) + " is malformed");
}

Status read_parquet_places(ByteView file, size_t memory_limit, const VisitRow& visit);

}  // namespace tributary::formats
