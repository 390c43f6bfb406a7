// The columns that a topic's files have had so far. The list only grows, so a column keeps its name and its
// type.
//
// A field has a column for each of its types. The first has the field's name, and later ones are called like
// price__double. A field that begins as a union of several types is a group with a column for each.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "tributary/formats/value_schema.h"

namespace tributary::formats {

struct ColumnNames {
  struct Column {
    std::string field;  // its name in the schemas; empty for items and for the members of a group
    std::string label;  // of its type, such as long, array_of_string or record:Refund
    std::string name;
    uint32_t node = 0;
  };
  struct Node {
    ValueSchema::Type type;  // without fields and items
    std::vector<Column> columns = {};
    std::map<std::string, std::string> fields =
        {};  // with renames: Column::field for each identity of a field
  };

  // Fails with kCorruption.
  static Result<ColumnNames> parse(std::string_view json);
  std::string to_json() const;
  size_t count() const;  // of all columns

  std::vector<Node> nodes = {};  // the first is the value itself; records may share one
  // A field that is renamed keeps its column, which gets the new name. This is for readers that know columns
  // by their IDs. It is not stored.
  bool follows_renames = false;
};

}  // namespace tributary::formats
