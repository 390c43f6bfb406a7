#include "tributary/formats/table_format.h"

#include <fmt/format.h>

#include "parquet_assembler.h"
#include "parquet_file.h"

namespace tributary::formats {
namespace {

constexpr int kTableZstdLevel = 1;
// Such a row group gains little from a larger one, and a copy costs almost nothing.
constexpr size_t kBytesWorthAGroup = 1 << 20;
constexpr int64_t kRowsWorthAGroup = 50'000;

// Types that Spark cannot read appear as their underlying types, as in the Parquet schema.
std::string iceberg_type_of(const ValueSchema::Type& type) {
  using Kind = ValueSchema::Kind;
  using Logical = ValueSchema::Logical;
  if (type.logical == Logical::kDate) return "date";
  if (type.logical == Logical::kTimestamp && type.scale <= 6) return "timestamptz";
  if (type.logical == Logical::kLocalTimestamp && type.scale <= 6) return "timestamp";
  if (type.logical == Logical::kDecimal && type.precision <= ParquetSchema::kMostPrecision)
    return fmt::format("decimal({}, {})", type.precision, type.scale);
  switch (type.kind) {
    case Kind::kNull:
      return "int";
    case Kind::kBytes:
      return "binary";
    case Kind::kArray:
      return "list";
    case Kind::kRecord:
    case Kind::kUnion:
      return "struct";
    default:
      return std::string(name_of(type.kind));
  }
}

// ParquetSchema has checked the depth and the number of the fields.
std::vector<TableField> table_fields_of(const ValueSchema& rows, const ValueSchema::Type& type) {
  using Kind = ValueSchema::Kind;
  std::vector<TableField> fields;
  const auto add = [&](const std::string& name, ValueSchema::Use use) {
    const ValueSchema::Type& inner = rows.types[use.type];
    const bool is_required = use.null_at < 0 && inner.kind != Kind::kNull && type.kind != Kind::kUnion;
    fields.push_back({0, name, iceberg_type_of(inner), is_required, table_fields_of(rows, inner)});
  };
  for (const ValueSchema::Field& field : type.fields) add(field.name, field.use);
  if (type.kind == Kind::kMap) fields.push_back({0, "key", "string", true});
  if (type.kind == Kind::kMap || type.kind == Kind::kArray)
    add(type.kind == Kind::kMap ? "value" : "element", type.items);
  return fields;
}

void give_ids(std::span<TableField> fields, std::span<const TableField> before, int32_t& last,
              std::vector<int32_t>& in_order) {
  for (size_t i = 0; i < fields.size(); ++i) {
    const bool is_known = i < before.size();
    in_order.push_back(fields[i].id = is_known ? before[i].id : ++last);
    give_ids(fields[i].fields, is_known ? before[i].fields : std::span<const TableField>(), last, in_order);
  }
}

class TableParquet final : public TableFile {
 public:
  TableParquet(const ParquetSchema& schema, BlockCompressor& compressor)
      : schema_(schema), file_(schema, compressor) {}

  void add_row(ByteView row) override { file_.add_row(row); }
  size_t size() const override { return file_.size(); }
  std::vector<uint8_t> finish() && override { return std::move(file_).finish(); }

  Result<int64_t> add_file(ByteView file) override {
    TRIBUTARY_ASSIGN(const StoredParquet stored, read_parquet_footer(file));
    const bool has_same_columns = std::ranges::equal(stored.elements, schema_.elements);
    int64_t rows = 0;
    for (const StoredGroup& group : stored.groups) {
      if (has_same_columns && is_worth_keeping(group)) {
        file_.copy_group(group);
      } else {
        TRIBUTARY_TRY(assemble_rows(stored, group, schema_, [this](ByteView row) {
          file_.add_row(row);
          return Status{};
        }));
      }
      rows += group.rows;
    }
    return rows;
  }

 private:
  static bool is_worth_keeping(const StoredGroup& group) {
    size_t bytes = 0;
    for (const StoredChunk& chunk : group.chunks) {
      if (std::cmp_not_equal(chunk.codec, parquet_codec_of(AvroCodec::kZstandard))) return false;
      bytes += chunk.pages.size();
    }
    return bytes >= kBytesWorthAGroup || group.rows >= kRowsWorthAGroup;
  }

  const ParquetSchema& schema_;
  ParquetFile file_;
};

}  // namespace

int32_t highest_field_id(std::span<const TableField> fields) {
  int32_t highest = 0;
  for (const TableField& field : fields)
    highest = std::max({highest, field.id, highest_field_id(field.fields)});
  return highest;
}

struct TableFormat::Parts {
  ParquetSchema schema;
  std::vector<TableField> fields;
  BlockCompressor compressor{AvroCodec::kZstandard, DeflateForm::kGzip, kTableZstdLevel};
};

TableFormat::TableFormat(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}
TableFormat::TableFormat(TableFormat&&) noexcept = default;
TableFormat& TableFormat::operator=(TableFormat&&) noexcept = default;
TableFormat::~TableFormat() = default;

Result<TableFormat> TableFormat::make(ValueSchema rows, std::span<const TableField> before) {
  TRIBUTARY_TRY(ParquetSchema::make(rows));
  auto parts = std::make_unique<Parts>();
  parts->fields = table_fields_of(rows, rows.types[rows.root]);
  int32_t last = highest_field_id(before);
  std::vector<int32_t> ids;
  give_ids(parts->fields, before, last, ids);
  TRIBUTARY_ASSIGN(parts->schema, ParquetSchema::make(std::move(rows), ids));
  return TableFormat(std::move(parts));
}

const std::vector<TableField>& TableFormat::fields() const { return parts_->fields; }

std::unique_ptr<TableFile> TableFormat::open() {
  return std::make_unique<TableParquet>(parts_->schema, parts_->compressor);
}

Status TableFormat::read(ByteView file, const std::function<Status(ByteView row)>& visit) const {
  TRIBUTARY_ASSIGN(const StoredParquet stored, read_parquet_footer(file));
  for (const StoredGroup& group : stored.groups)
    TRIBUTARY_TRY(assemble_rows(stored, group, parts_->schema, visit));
  return {};
}

}  // namespace tributary::formats
