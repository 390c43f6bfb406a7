#include "parquet_assembler.h"

#include <map>

#include "byte_buffer.h"

namespace tributary::formats {
namespace {

constexpr size_t kLargestPage = size_t{2} << 30;

class RowAssembly {
  using Kind = ValueSchema::Kind;

 public:
  RowAssembly(const StoredParquet& file, const StoredGroup& group, const ParquetSchema& schema)
      : schema_(schema) {
    for (size_t i = 0; i < group.chunks.size(); ++i) chunks_.emplace(file.column_ids[i], &group.chunks[i]);
    cursors_.reserve(schema.columns.size());
    root_ = plan({schema.rows.root}, {});
  }

  // Returns null after a fault. The row is valid until the next call.
  std::optional<ByteView> next_row() {
    out_.clear();
    return put(root_) ? std::optional(out_.view()) : std::nullopt;
  }

  Status finish() {
    for (ParquetCursor& cursor : cursors_) TRIBUTARY_TRY(cursor.finish());
    return {};
  }

 private:
  struct Part {
    const ValueSchema::Type* type = nullptr;
    bool is_optional = false;
    ParquetLevels levels;       // of an entry in which it is there
    size_t first = 0, end = 0;  // its cursors; none if the file lacks it
    int64_t factor = 1;
    std::vector<Part> parts = {};
  };

  Part plan(ValueSchema::Use use, ParquetLevels levels) {
    return plan(schema_.rows.types[use.type], use.null_at >= 0, levels);
  }

  Part plan(const ValueSchema::Type& type, bool is_optional, ParquetLevels levels) {
    static const ValueSchema::Type kKey{Kind::kString};
    levels.definition += is_optional;
    Part part{&type, is_optional, levels, cursors_.size()};
    if (type.kind == Kind::kRecord || type.kind == Kind::kUnion) {
      for (const ValueSchema::Field& field : type.fields)
        part.parts.push_back(
            plan(type.kind == Kind::kUnion ? ValueSchema::Use{field.use.type, 0} : field.use, levels));
    } else if (type.kind == Kind::kArray || type.kind == Kind::kMap) {
      ++levels.repetition;
      ++levels.definition;
      if (type.kind == Kind::kMap) part.parts.push_back(plan(kKey, false, levels));
      part.parts.push_back(plan(type.items, levels));
    } else {
      const ParquetSchema::Column& column = schema_.columns[next_column_++];
      part.factor = column.factor;
      if (const auto chunk = chunks_.find(column.id); chunk != chunks_.end())
        cursors_.emplace_back(*chunk->second, column, kLargestPage);
    }
    part.end = cursors_.size();
    return part;
  }

  bool reaches(const Part& part, int definition) {
    return part.first < part.end && cursors_[part.first].levels().definition >= definition;
  }

  void skip(const Part& part) {
    for (size_t i = part.first; i < part.end; ++i) cursors_[i].skip_null();
  }

  bool put_zero(const Part& part) {
    skip(part);
    out_.append_long(0);
    return true;
  }

  bool put(const Part& part) {
    if (!part.is_optional) return part.first < part.end && put_present(part);
    if (!reaches(part, part.levels.definition)) return put_zero(part);
    if (part.type->kind != Kind::kUnion) out_.append_long(1);
    return put_present(part);
  }

  bool put_present(const Part& part) {
    if (!cursors_[part.first].has_entry()) return false;
    switch (part.type->kind) {
      case Kind::kRecord:
        return std::ranges::all_of(part.parts, [this](const Part& field) { return put(field); });
      case Kind::kUnion:
        return put_member(part);
      case Kind::kArray:
      case Kind::kMap:
        return put_items(part);
      default:
        return put_value(part, cursors_[part.first]);
    }
  }

  bool put_member(const Part& part) {
    int chosen = 0;
    for (size_t i = 0; i < part.parts.size(); ++i) {
      const Part& member = part.parts[i];
      if (!reaches(member, member.levels.definition)) {
        skip(member);
        continue;
      }
      out_.append_long(static_cast<int64_t>(i) + 1);
      if (++chosen > 1 || !put_present(member)) return false;
    }
    return chosen == 1;
  }

  // Each item is a block of its own, because their number is not known in advance.
  bool put_items(const Part& part) {
    if (!reaches(part, part.levels.definition + 1)) return put_zero(part);
    do {
      out_.append_long(1);
      if (!std::ranges::all_of(part.parts, [this](const Part& item) { return put(item); })) return false;
    } while (cursors_[part.first].levels().repetition == part.levels.repetition + 1);
    out_.append_long(0);
    return true;
  }

  // The shredder trusts a row, so each value must have its whole size.
  bool put_value(const Part& part, ParquetCursor& cursor) {
    const Kind kind = part.type->kind;
    if (kind == Kind::kNull) return cursor.skip_null(), true;
    if (kind == Kind::kInt || kind == Kind::kLong) {
      out_.append_long(cursor.take_number() / part.factor);
      return true;
    }
    const ByteView value = cursor.take();
    const bool has_length = kind == Kind::kBytes || kind == Kind::kString;
    if (has_length) out_.append_long(std::ssize(value));
    out_.append(value);
    return !value.empty() || (has_length && part.type->logical != ValueSchema::Logical::kDecimal);
  }

  const ParquetSchema& schema_;
  std::map<int32_t, const StoredChunk*> chunks_;
  size_t next_column_ = 0;
  std::vector<ParquetCursor> cursors_;
  Part root_;
  ByteBuffer out_;
};

}  // namespace

Status assemble_rows(const StoredParquet& file, const StoredGroup& group, const ParquetSchema& schema,
                     const std::function<Status(ByteView row)>& visit) {
  RowAssembly assembly(file, group, schema);
  for (int64_t left = group.rows; left > 0; --left) {
    const std::optional<ByteView> row = assembly.next_row();
    if (!row) return malformed_part("a row");
    TRIBUTARY_TRY(visit(*row));
  }
  return assembly.finish();
}

}  // namespace tributary::formats
