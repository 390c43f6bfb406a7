// The columns of topics that have files of earlier versions. Queries depend on them, so the rules must stay.
#include <algorithm>
#include <set>

#include "merged_graph.h"

namespace tributary::formats {
namespace {

bool is_number(ValueSchema::Kind kind) {
  return kind >= ValueSchema::Kind::kInt && kind <= ValueSchema::Kind::kDouble;
}
bool is_text(ValueSchema::Kind kind) {
  return kind == ValueSchema::Kind::kString || kind == ValueSchema::Kind::kBytes;
}

// True if one column is for both. Within a union, named types are told apart by their names.
bool are_akin(const ValueSchema::Type& a, const ValueSchema::Type& b, bool in_union) {
  if (a.kind == b.kind) return a.size == b.size && (!in_union || a.name == b.name);
  const bool are_plain = a.logical == ValueSchema::Logical::kNone && b.logical == ValueSchema::Logical::kNone;
  return !in_union && are_plain &&
         ((is_number(a.kind) && is_number(b.kind)) || (is_text(a.kind) && is_text(b.kind)));
}

// Returns false if they have different meanings.
bool widen(ValueSchema::Type& column, const ValueSchema::Type& type) {
  if (column.kind != type.kind) {
    const bool is_whole = std::max(column.kind, type.kind) == ValueSchema::Kind::kLong;
    column.kind = is_text(type.kind) ? ValueSchema::Kind::kBytes
                                     : (is_whole ? ValueSchema::Kind::kLong : ValueSchema::Kind::kDouble);
  }
  if (type.logical == ValueSchema::Logical::kNone) column.logical = ValueSchema::Logical::kNone;
  column.precision = std::max(column.precision, type.precision);
  return column.logical == ValueSchema::Logical::kNone ||
         (column.logical == type.logical && column.scale == type.scale);
}

class ColumnMerge {
 public:
  ColumnMerge(MergedGraph& graph, const ValueSchema& source) : graph_(graph), source_(source) {}

  Result<std::vector<MergedGraph::Move>> run() && {
    const bool is_first = graph_.columns.empty();
    TRIBUTARY_TRY(merge(source_.root, is_first ? copy_of(source_.root) : 0));
    return std::move(moves_);
  }

 private:
  // Returns the column that was made for a type of this source. merge() fills it.
  size_t copy_of(uint32_t index) {
    const auto [copy, is_new] = copies_.emplace(index, graph_.columns.size());
    if (is_new) {
      ValueSchema::Type& type = graph_.columns.emplace_back(MergedGraph::Column{source_.types[index]}).type;
      type.fields.clear();
      type.symbols.clear();
    }
    return copy->second;
  }

  // Returns the place of the move.
  Result<size_t> merge(uint32_t index, size_t column) {
    const auto [known, is_new] = pairs_.emplace(std::pair(index, column), moves_.size());
    if (!is_new) return known->second;
    const ValueSchema::Type& type = source_.types[index];
    parts_ += 1 + graph_.columns[column].slots.size();
    for (const ValueSchema::Field& field : type.fields) parts_ += 1 + field.name.size() / kBytesOfPart;
    for (const std::string& symbol : type.symbols) parts_ += 1 + symbol.size() / kBytesOfPart;
    if (std::max(parts_, graph_.slots.size()) > kMostMergedParts || depth_ == kDeepestMerge)
      return fail(Errc::kUnsupported, "the schemas have too many types");
    if (!widen(graph_.columns[column].type, type)) return fail(Errc::kUnsupported, "a type has two meanings");
    moves_.emplace_back();
    MergedGraph::Move move{&type, column};
    ++depth_;
    if (type.kind == ValueSchema::Kind::kRecord) TRIBUTARY_TRY(merge_fields(index, move));
    if (type.kind == ValueSchema::Kind::kArray || type.kind == ValueSchema::Kind::kMap) {
      TRIBUTARY_ASSIGN(move.routes.emplace_back(), route(type.items, slot_of(column, "", false), 0));
    }
    --depth_;
    for (const std::string& symbol : type.symbols) {
      if (symbol != cleaned_name(symbol))
        return fail(Errc::kUnsupported, "an enum symbol is not a valid name");
      MergedGraph::Column& merged = graph_.columns[column];
      const auto [place, is_added] = merged.places.emplace(symbol, merged.places.size());
      if (is_added) merged.type.symbols.push_back(symbol);
      move.places.push_back(place->second);
    }
    moves_[known->second] = std::move(move);
    return known->second;
  }

  size_t slot_of(size_t column, const std::string& name, bool is_nullable_if_new) {
    MergedGraph::Column& merged = graph_.columns[column];
    const auto [place, is_new] = merged.places.emplace(name, merged.slots.size());
    if (is_new) {
      merged.slots.push_back(graph_.slots.size());
      graph_.slots.push_back({name, {}, is_nullable_if_new});
    }
    return merged.slots[place->second];
  }

  Status merge_fields(uint32_t index, MergedGraph::Move& move) {
    const bool is_copy = copies_.contains(index) && copies_[index] == move.column;
    for (const ValueSchema::Field& field : move.from->fields) {
      const size_t slot = slot_of(move.column, field.name, !is_copy);
      move.places.push_back(graph_.columns[move.column].places[field.name]);
      TRIBUTARY_ASSIGN(move.routes.emplace_back(), route(field.use, slot, move.places.back()));
    }
    move.is_in_order = std::ranges::is_sorted(move.places);
    const std::set<size_t> filled(move.places.begin(), move.places.end());
    const std::vector<size_t>& slots = graph_.columns[move.column].slots;
    for (size_t place = 0; place < slots.size(); ++place)
      if (!filled.contains(place)) graph_.slots[slots[place]].is_nullable = true;
    return {};
  }

  Result<MergedGraph::Route> route(ValueSchema::Use use, size_t slot, size_t place) {
    const bool has_many = source_.types[use.type].kind == ValueSchema::Kind::kUnion;
    MergedGraph::Route found{has_many || use.null_at >= 0};
    for (const std::optional<uint32_t> index : source_.branches_of(use)) {
      MergedGraph::Route::Way& way = found.ways.emplace_back();
      way.place = place;
      if (!index) {
        graph_.slots[slot].is_nullable = true;
        continue;
      }
      std::vector<size_t>& columns = graph_.slots[slot].columns;
      parts_ += columns.size();
      const auto akin = std::ranges::find_if(columns, [&](size_t column) {
        return are_akin(graph_.columns[column].type, source_.types[*index], has_many || columns.size() > 1);
      });
      way.branch = static_cast<size_t>(akin - columns.begin());
      if (akin == columns.end()) columns.push_back(copy_of(*index));
      TRIBUTARY_ASSIGN(way.move, merge(*index, columns[*way.branch]));
    }
    return found;
  }

  MergedGraph& graph_;
  const ValueSchema& source_;
  std::vector<MergedGraph::Move> moves_;
  std::map<uint32_t, size_t> copies_;
  std::map<std::pair<uint32_t, size_t>, size_t> pairs_;  // the moves of types into columns
  size_t parts_ = 0, depth_ = 0;
};

}  // namespace

Status merge_by_position(MergedGraph& graph, std::shared_ptr<const ValueSchema> source) {
  TRIBUTARY_ASSIGN(std::vector<MergedGraph::Move> moves, ColumnMerge(graph, *source).run());
  graph.sources.push_back(
      std::make_shared<MergedGraph::Source>(MergedGraph::Source{std::move(source), std::move(moves)}));
  return {};
}

}  // namespace tributary::formats
