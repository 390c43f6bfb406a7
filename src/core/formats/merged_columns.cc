#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <set>

#include "logical_types.h"
#include "merged_graph.h"
#include "tributary/formats/row_writer.h"

namespace tributary::formats {
namespace {

constexpr size_t kMostMergedParts = 100'000;  // fields, items and branches
constexpr size_t kBytesOfPart = 64;           // a long name counts as several
constexpr size_t kDeepestMerge = 200;
constexpr size_t kWidestSlot = 10'000;
constexpr size_t kLongestMergedSchema = 4 << 20;  // it is in each file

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
      TRIBUTARY_ASSIGN(move.routes.emplace_back(), route(type.items, slot_of(column, "", false)));
    }
    --depth_;
    for (const std::string& symbol : type.symbols) {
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
      TRIBUTARY_ASSIGN(move.routes.emplace_back(), route(field.use, slot));
    }
    move.is_in_order = std::ranges::is_sorted(move.places);
    const std::set<size_t> filled(move.places.begin(), move.places.end());
    const std::vector<size_t>& slots = graph_.columns[move.column].slots;
    for (size_t place = 0; place < slots.size(); ++place)
      if (!filled.contains(place)) graph_.slots[slots[place]].is_nullable = true;
    return {};
  }

  // Null stands for null.
  std::vector<std::optional<uint32_t>> branches_of(ValueSchema::Use use) const {
    std::vector<std::optional<uint32_t>> branches;
    const auto add = [&](uint32_t type) {
      branches.push_back(source_.types[type].kind == ValueSchema::Kind::kNull ? std::nullopt
                                                                              : std::optional(type));
    };
    if (source_.types[use.type].kind == ValueSchema::Kind::kUnion) {
      for (const ValueSchema::Field& branch : source_.types[use.type].fields) add(branch.use.type);
    } else {
      add(use.type);
      if (use.null_at >= 0) branches.insert(branches.begin() + use.null_at, std::nullopt);
    }
    return branches;
  }

  Result<MergedGraph::Route> route(ValueSchema::Use use, size_t slot) {
    const bool has_many = source_.types[use.type].kind == ValueSchema::Kind::kUnion;
    MergedGraph::Route found{slot, has_many || use.null_at >= 0};
    for (const std::optional<uint32_t> index : branches_of(use)) {
      MergedGraph::Route::Way& way = found.ways.emplace_back();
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

// A slot that contains itself counts as one column there.
size_t measure_slot(MergedGraph& graph, size_t index, size_t depth) {
  MergedGraph::Slot& slot = graph.slots[index];
  if (slot.width > 0 || depth > kDeepestMerge) return std::max<size_t>(slot.width, 1);
  size_t width = slot.width = 1;
  for (const size_t column : slot.columns) {
    ++width;
    for (const size_t part : graph.columns[column].slots) width += measure_slot(graph, part, depth + 1);
  }
  return slot.width = std::min(width, kWidestSlot);
}

// Makes an Avro name of UTF-8. Characters beyond ASCII keep their numbers, or most words of other scripts
// would get the same name.
std::string cleaned_name(std::string_view name) {
  std::string clean = name.empty() || (name[0] >= '0' && name[0] <= '9') ? "_" : "";
  for (size_t i = 0; i < name.size();) {
    const char c = name[i++];
    const int size = std::countl_one(static_cast<uint8_t>(c));
    if (size == 0) {
      const bool is_kept = (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z');
      clean += is_kept ? c : '_';
      continue;
    }
    uint32_t code = static_cast<uint8_t>(c) & (0x7fU >> size);
    for (int taken = 1; taken < size && i < name.size(); ++taken)
      code = code << 6 | (static_cast<uint8_t>(name[i++]) & 0x3fU);
    clean += fmt::format("_u{:04x}", code);
  }
  return clean;
}

// Writes the Avro schema. Its names are without namespaces, and have a number if they would repeat.
class ColumnPrinter {
 public:
  explicit ColumnPrinter(const MergedGraph& graph)
      : graph_(graph), names_(graph.columns.size()), taken_(std::begin(kRowTypes), std::end(kRowTypes)) {}

  Result<std::string> run() && {
    std::string text = print(0, 0);
    if (!is_too_large_ && text.size() <= kLongestMergedSchema) return text;
    return fail(Errc::kUnsupported,
                fmt::format("the schema of the columns has more than {} levels or {} bytes", kDeepestMerge,
                            kLongestMergedSchema));
  }

 private:
  // An array or a map is written wherever it is used, so the text can be far larger than the graph.
  std::string print(size_t index, size_t depth) {
    size_ += std::max(names_[index].size(), name_of(graph_.columns[index].type.kind).size());
    is_too_large_ |= depth > kDeepestMerge || size_ > kLongestMergedSchema;
    if (is_too_large_) return {};
    if (!names_[index].empty()) return fmt::format(R"("{}")", names_[index]);
    const MergedGraph::Column& column = graph_.columns[index];
    const ValueSchema::Type& type = column.type;
    std::string text = fmt::format(R"({{"type":"{}")", name_of(type.kind));
    if (!type.name.empty()) {
      names_[index] = free_name(type.name.substr(type.name.rfind('.') + 1));
      text += fmt::format(R"(,"name":"{}")", names_[index]);
    }
    if (type.kind == ValueSchema::Kind::kRecord) {
      text += R"(,"fields":[)" + print_fields(column, depth + 1) + ']';
    } else if (!column.slots.empty()) {
      text += type.kind == ValueSchema::Kind::kMap ? R"(,"values":)" : R"(,"items":)";
      text += print(graph_.slots[column.slots[0]], depth + 1);
    }
    if (type.kind == ValueSchema::Kind::kEnum)
      text += fmt::format(R"(,"symbols":["{}"])", fmt::join(type.symbols, R"(",")"));
    if (type.kind == ValueSchema::Kind::kFixed) text += fmt::format(R"(,"size":{})", type.size);
    if (type.logical != ValueSchema::Logical::kNone) text += logical_attributes(type);
    return text + '}';
  }

  std::string free_name(const std::string& wanted) {
    std::string name = wanted;
    while (!taken_.insert(name).second) name = fmt::format("{}_{}", wanted, ++repeats_);
    return name;
  }

  std::string print_fields(const MergedGraph::Column& record, size_t depth) {
    std::string text;
    std::set<std::string> given;
    int repeats = 1;
    for (const size_t index : record.slots) {
      const MergedGraph::Slot& slot = graph_.slots[index];
      // A field whose name needs no cleaning keeps it.
      const std::string clean = cleaned_name(slot.name);
      std::string name = clean;
      while (name != slot.name && (record.places.contains(name) || !given.insert(name).second))
        name = fmt::format("{}_{}", clean, ++repeats);
      text += fmt::format(R"({}{{"name":"{}","type":{}{}}})", text.empty() ? "" : ",", name,
                          print(slot, depth), slot.is_nullable ? R"(,"default":null)" : "");
    }
    return text;
  }

  std::string print(const MergedGraph::Slot& slot, size_t depth) {
    std::vector<std::string> branches(slot.is_nullable ? 1 : 0, R"("null")");
    for (const size_t column : slot.columns) branches.push_back(print(column, depth));
    return slot.is_union() ? fmt::format("[{}]", fmt::join(branches, ",")) : branches[0];
  }

  const MergedGraph& graph_;
  std::vector<std::string> names_;  // of the named columns that were printed
  std::set<std::string> taken_;
  int repeats_ = 1;
  size_t size_ = 0;  // of the names of types so far
  bool is_too_large_ = false;
};

}  // namespace

MergedColumns::MergedColumns() : graph_(std::make_unique<MergedGraph>()) {}
MergedColumns::MergedColumns(MergedColumns&&) noexcept = default;
MergedColumns& MergedColumns::operator=(MergedColumns&&) noexcept = default;
MergedColumns::~MergedColumns() = default;

Result<MergedColumns> MergedColumns::with(std::shared_ptr<const ValueSchema> source) const {
  MergedColumns wider;
  *wider.graph_ = *graph_;
  TRIBUTARY_ASSIGN(std::vector<MergedGraph::Move> moves, ColumnMerge(*wider.graph_, *source).run());
  for (MergedGraph::Slot& slot : wider.graph_->slots) slot.width = 0;
  for (size_t slot = 0; slot < wider.graph_->slots.size(); ++slot) measure_slot(*wider.graph_, slot, 0);
  wider.graph_->sources.push_back(
      std::make_shared<MergedGraph::Source>(MergedGraph::Source{std::move(source), std::move(moves)}));
  return wider;
}

size_t MergedColumns::sources() const { return graph_->sources.size(); }

Result<ValueSchema> MergedColumns::schema() const {
  if (graph_->columns.empty()) return fail(Errc::kInvalidArgument, "there are no columns");
  return ColumnPrinter(*graph_).run().and_then(ValueSchema::read);
}

}  // namespace tributary::formats
