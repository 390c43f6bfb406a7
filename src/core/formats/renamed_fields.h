// Recognizes the fields of a record that have had other names: by their aliases in Avro, and by their numbers
// in Protobuf.
#pragma once
#include "tributary/formats/column_names.h"

namespace tributary::formats {

struct KnownField {
  std::string field;        // as in ColumnNames::Column
  bool is_renamed = false;  // its column should get its name
};
// Returns an entry for each of `fields`, and notes their identities in the node.
std::vector<KnownField> recognize_fields(ColumnNames& names, uint32_t node,
                                         const std::vector<ValueSchema::Field>& fields);

}  // namespace tributary::formats
