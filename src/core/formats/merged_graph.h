// The inside of MergedColumns. A merge only appends and widens, so the moves of earlier sources stay valid.
#pragma once
#include <map>

#include "tributary/formats/merged_columns.h"

namespace tributary::formats {

inline constexpr size_t kMostMergedParts = 100'000;  // fields, items and branches
inline constexpr size_t kBytesOfPart = 64;           // a long name counts as several
inline constexpr size_t kDeepestMerge = 200;

struct MergedGraph {
  // The place of a value: a field, or the items of an array or a map.
  struct Slot {
    std::string name;               // of a field
    std::vector<size_t> columns{};  // the branches of its union, without null, which is the first
    bool is_nullable = false;
    size_t width = 0;  // about so many of Parquet's columns get an entry for each value here, also for null
    std::vector<std::string> members{};  // the names of `columns`, if they form a group of stable columns

    bool is_union() const { return columns.size() + (is_nullable ? 1 : 0) > 1; }
  };
  struct Column {
    ValueSchema::Type type;                  // without fields and items
    std::vector<size_t> slots{};             // these stand for them
    std::map<std::string, size_t> places{};  // of the fields or symbols
  };

  // How a source's value gets into a slot. It has a way for each branch of the source's union.
  struct Route {
    struct Way {
      std::optional<size_t> branch;  // among the slot's columns; null for null
      size_t move = 0;
      size_t place = 0;  // of the slot in its column; it does not count for null
    };
    bool is_union = false;
    std::vector<Way> ways{};
  };
  // How a source's type becomes a column.
  struct Move {
    const ValueSchema::Type* from = nullptr;
    size_t column = 0;
    std::vector<size_t> places{};  // of its symbols in the column, or of its fields if they are in order
    std::vector<Route> routes{};   // of its fields or items
    bool is_in_order = true;       // each field has one place, and the places grow
  };
  struct Source {
    std::shared_ptr<const ValueSchema> schema;
    std::vector<Move> moves;  // the first is that of the root
  };

  std::vector<Slot> slots;
  std::vector<Column> columns;  // the first is the root
  std::vector<std::shared_ptr<const Source>> sources;
  std::map<uint32_t, size_t> of_nodes;  // the column for each of ColumnNames::nodes that is in use
};

// These add a source.
Status merge_by_position(MergedGraph& graph, std::shared_ptr<const ValueSchema> source);
Status merge_by_names(MergedGraph& graph, std::shared_ptr<const ValueSchema> source, ColumnNames& names);
MergedGraph graph_of(const ColumnNames& names);

Result<ValueSchema> schema_of(const MergedGraph& graph);

// Makes an Avro name of UTF-8.
std::string cleaned_name(std::string_view name);

}  // namespace tributary::formats
