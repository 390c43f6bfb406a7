#include "tributary/table/manifests.h"

#include <fmt/format.h>

#include "rows.h"
#include "tributary/formats/avro_container.h"
#include "tributary/formats/avro_encoding.h"
#include "tributary/formats/checked_input.h"

namespace tributary::table {
namespace {

using formats::CheckedInput;
using formats::put_bytes;
using formats::put_long;
using Row = std::vector<uint8_t>;

constexpr size_t kLargestManifestBlock = 256 << 20;
constexpr int64_t kMicrosPerMs = 1000;
enum EntryStatus : uint8_t { kExistingFile, kAddedFile, kDeletedFile };

// ---- schemas, with the field IDs of Iceberg's specification

std::string avro_field(int id, std::string_view name, std::string_view type) {
  return fmt::format(R"({{"name":"{}","type":{},"field-id":{}}})", name, type, id);
}

std::string optional_field(int id, std::string_view name, std::string_view type) {
  return fmt::format(R"({{"name":"{}","type":["null",{}],"default":null,"field-id":{}}})", name, type, id);
}

std::string avro_record(std::string_view name, std::initializer_list<std::string> fields) {
  return fmt::format(R"({{"type":"record","name":"{}","fields":[{}]}})", name, fmt::join(fields, ","));
}

constexpr std::string_view kAvroInt = R"("int")", kAvroLong = R"("long")", kAvroString = R"("string")",
                           kAvroBytes = R"("bytes")", kAvroBoolean = R"("boolean")";

std::string bounds_field(int id, std::string_view name, int key_id) {
  const std::string entry =
      avro_record(fmt::format("k{}_v{}", key_id, key_id + 1),
                  {avro_field(key_id, "key", kAvroInt), avro_field(key_id + 1, "value", kAvroBytes)});
  return optional_field(id, name, fmt::format(R"({{"type":"array","logicalType":"map","items":{}}})", entry));
}

std::string entry_schema(Kind kind) {
  const std::string part =
      optional_field(kPartitionFieldId, partition_field_name(kind),
                     kind == Kind::kRecords ? R"({"type":"int","logicalType":"date"})" : kAvroInt);
  const std::string file = avro_record(
      "r2",
      {avro_field(134, "content", kAvroInt), avro_field(100, "file_path", kAvroString),
       avro_field(101, "file_format", kAvroString), avro_field(102, "partition", avro_record("r102", {part})),
       avro_field(103, "record_count", kAvroLong), avro_field(104, "file_size_in_bytes", kAvroLong),
       bounds_field(125, "lower_bounds", 126), bounds_field(128, "upper_bounds", 129)});
  return avro_record(
      "manifest_entry",
      {avro_field(0, "status", kAvroInt), optional_field(1, "snapshot_id", kAvroLong),
       optional_field(3, "sequence_number", kAvroLong), optional_field(4, "file_sequence_number", kAvroLong),
       avro_field(2, "data_file", file)});
}

std::string list_schema() {
  const std::string summary = avro_record(
      "r508",
      {avro_field(509, "contains_null", kAvroBoolean), optional_field(518, "contains_nan", kAvroBoolean),
       optional_field(510, "lower_bound", kAvroBytes), optional_field(511, "upper_bound", kAvroBytes)});
  return avro_record(
      "manifest_file",
      {avro_field(500, "manifest_path", kAvroString), avro_field(501, "manifest_length", kAvroLong),
       avro_field(502, "partition_spec_id", kAvroInt), avro_field(517, "content", kAvroInt),
       avro_field(515, "sequence_number", kAvroLong), avro_field(516, "min_sequence_number", kAvroLong),
       avro_field(503, "added_snapshot_id", kAvroLong), avro_field(504, "added_files_count", kAvroInt),
       avro_field(505, "existing_files_count", kAvroInt), avro_field(506, "deleted_files_count", kAvroInt),
       avro_field(512, "added_rows_count", kAvroLong), avro_field(513, "existing_rows_count", kAvroLong),
       avro_field(514, "deleted_rows_count", kAvroLong),
       optional_field(507, "partitions",
                      fmt::format(R"({{"type":"array","element-id":508,"items":{}}})", summary))});
}

// ---- writing

void put_numbers(Row& row, std::initializer_list<int64_t> numbers) {
  for (const int64_t number : numbers) put_long(row, number);
}

// Bounds are little-endian.
template <typename Number>
void put_bound(Row& row, int64_t value) {
  put_long(row, sizeof(Number));
  formats::put_real(row, static_cast<Number>(value));
}

void put_bounds(Row& row, const DataFile& file, int64_t Bounds::* end, const std::string* key) {
  put_numbers(row, {1, key != nullptr ? 4 : 3, kPartitionId});
  put_bound<int32_t>(row, file.partitions.*end);
  put_long(row, kOffsetId);
  put_bound<int64_t>(row, file.offsets.*end);
  put_long(row, kTimestampId);
  put_bound<int64_t>(row, file.times.*end * kMicrosPerMs);
  if (key != nullptr) {
    put_long(row, kKeyBytesId);
    put_bytes(row, as_bytes(*key));
  }
  put_long(row, 0);
}

// The bounds of a deleted file would keep its keys.
Row entry_of(const Metadata& table, const DataFile& file, EntryStatus status) {
  Row row;
  const int64_t snapshot = status == kDeletedFile ? table.current().id : file.snapshot;
  put_numbers(row, {status, 1, snapshot, 1, file.version, 1, file.version, 0});
  put_bytes(row, as_bytes(table.location + '/' + file.name));
  put_bytes(row, as_bytes("PARQUET"));
  put_numbers(row, {1, file.part, file.rows, file.bytes});
  if (status == kDeletedFile) {
    put_numbers(row, {0, 0});
  } else {
    const bool has_keys = table.kind == Kind::kLatest;
    put_bounds(row, file, &Bounds::lower, has_keys ? &file.first_key : nullptr);
    put_bounds(row, file, &Bounds::upper, has_keys ? &file.last_key : nullptr);
  }
  return row;
}

// ---- reading

void expect_numbers(CheckedInput& in, std::initializer_list<int64_t> numbers) {
  for (const int64_t number : numbers)
    if (in.take_long() != number) in.refuse();
}

int64_t take_present(CheckedInput& in) {
  expect_numbers(in, {1});
  return in.take_long();
}

int64_t take_count(CheckedInput& in) {
  constexpr int64_t kMostCount = int64_t{1} << 40;  // so no sum overflows
  const int64_t count = in.take_long();
  return count >= 0 && count < kMostCount ? count : (in.refuse(), 0);
}

template <typename Number>
int64_t take_bound(CheckedInput& in) {
  expect_numbers(in, {sizeof(Number)});
  return static_cast<Number>(in.take_little_endian(sizeof(Number)));
}

void take_bounds(CheckedInput& in, DataFile& file, int64_t Bounds::* end, std::string& key) {
  if (in.take_long() == 0) return;
  const bool has_key = in.take_long() == 4;
  expect_numbers(in, {kPartitionId});
  file.partitions.*end = take_bound<int32_t>(in);
  expect_numbers(in, {kOffsetId});
  file.offsets.*end = take_bound<int64_t>(in);
  expect_numbers(in, {kTimestampId});
  file.times.*end = take_bound<int64_t>(in) / kMicrosPerMs;
  if (has_key) {
    expect_numbers(in, {kKeyBytesId});
    key = as_text(in.take_bytes());
  }
  expect_numbers(in, {0});
}

void take_entry(CheckedInput& in, std::vector<DataFile>& files) {
  DataFile file;
  const int64_t status = in.take_long();
  file.snapshot = take_present(in);
  file.version = take_present(in);
  expect_numbers(in, {1, file.version, 0});
  file.name = relative_name(as_text(in.take_bytes()));
  in.take_bytes();
  file.part = static_cast<int32_t>(take_present(in));
  file.rows = take_count(in);
  file.bytes = take_count(in);
  take_bounds(in, file, &Bounds::lower, file.first_key);
  take_bounds(in, file, &Bounds::upper, file.last_key);
  if (status != kDeletedFile) files.push_back(std::move(file));
}

void take_manifest(CheckedInput& in, std::vector<Manifest>& manifests) {
  Manifest& one = manifests.emplace_back(relative_name(as_text(in.take_bytes())));
  one.bytes = take_count(in);
  expect_numbers(in, {0, 0});
  for (int64_t* number : {&one.version, &one.oldest_version, &one.snapshot}) *number = in.take_long();
  for (const auto member : {&Amount::files, &Amount::rows})
    for (Amount* amount : {&one.added, &one.existing, &one.deleted}) amount->*member = take_count(in);
  expect_numbers(in, {1, 1, 0, 1, 0, 1});
  one.parts.lower = take_bound<int32_t>(in);
  expect_numbers(in, {1});
  one.parts.upper = take_bound<int32_t>(in);
  expect_numbers(in, {0});
}

template <typename Item>
Result<std::vector<Item>> read_items(ByteView content, void (*take)(CheckedInput&, std::vector<Item>&)) {
  std::vector<Item> items;
  const auto take_block = [&](ByteView rows, int64_t count) -> Status {
    CheckedInput in(rows);
    for (; count > 0 && in.ok(); --count) take(in, items);
    return in.ok() && in.empty() ? Status{} : formats::malformed_part("an entry");
  };
  const auto any_head = [](formats::AvroHead&) { return Status{}; };
  TRIBUTARY_TRY(formats::read_avro_file(content, kLargestManifestBlock, any_head, take_block));
  return items;
}

}  // namespace

std::vector<uint8_t> write_manifest(const Metadata& table, std::span<const DataFile> live,
                                    std::span<const DataFile> deleted, Manifest& manifest) {
  const Snapshot& snapshot = table.current();
  manifest = {manifest.name, 0, snapshot.id, snapshot.version, snapshot.version};
  std::vector<Row> rows;
  const auto add = [&](const DataFile& file, EntryStatus status, Amount& amount) {
    rows.push_back(entry_of(table, file, status));
    ++amount.files;
    amount.rows += file.rows;
    manifest.parts.add(file.part);
  };
  for (const DataFile& file : live) {
    file.snapshot == snapshot.id ? add(file, kAddedFile, manifest.added)
                                 : add(file, kExistingFile, manifest.existing);
    manifest.oldest_version = std::min(manifest.oldest_version, file.version);
  }
  for (const DataFile& file : deleted) add(file, kDeletedFile, manifest.deleted);
  const std::string schema = schema_json(snapshot.schema_id, table.fields()),
                    schema_id = std::to_string(snapshot.schema_id), spec = partition_fields_json(table.kind);
  const formats::AvroHead head{{"schema", schema},         {"schema-id", schema_id}, {"partition-spec", spec},
                               {"partition-spec-id", "0"}, {"format-version", "2"},  {"content", "data"}};
  Row content = formats::write_avro_file(manifest.name, entry_schema(table.kind), head, rows);
  manifest.bytes = std::ssize(content);
  return content;
}

std::vector<uint8_t> write_manifest_list(const Metadata& table, std::span<const Manifest> manifests) {
  std::vector<Row> rows;
  for (const Manifest& one : manifests) {
    Row& row = rows.emplace_back();
    put_bytes(row, as_bytes(table.location + '/' + one.name));
    put_numbers(row, {one.bytes, 0, 0, one.version, one.oldest_version, one.snapshot});
    put_numbers(row, {one.added.files, one.existing.files, one.deleted.files});
    put_numbers(row, {one.added.rows, one.existing.rows, one.deleted.rows});
    put_numbers(row, {1, 1, 0, 1, 0, 1});  // one summary, without null or NaN
    put_bound<int32_t>(row, one.parts.lower);
    put_long(row, 1);
    put_bound<int32_t>(row, one.parts.upper);
    put_long(row, 0);
  }
  const Snapshot& snapshot = table.current();
  const std::string id = std::to_string(snapshot.id), version = std::to_string(snapshot.version),
                    parent = snapshot.parent == 0 ? "null" : std::to_string(snapshot.parent);
  const formats::AvroHead head{{"snapshot-id", id},
                               {"parent-snapshot-id", parent},
                               {"sequence-number", version},
                               {"format-version", "2"}};
  return formats::write_avro_file(snapshot.manifest_list, list_schema(), head, rows);
}

Result<std::vector<DataFile>> read_manifest(ByteView content) { return read_items(content, take_entry); }

Result<std::vector<Manifest>> read_manifest_list(ByteView content) {
  return read_items(content, take_manifest);
}

}  // namespace tributary::table
