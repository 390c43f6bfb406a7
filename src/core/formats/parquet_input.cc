#include "parquet_input.h"

#include "tributary/wire/compression.h"

namespace tributary::formats {
namespace {

// Reads Thrift's compact protocol, as far as ThriftStruct writes it.
class ThriftInput : public CheckedInput {
 public:
  using CheckedInput::CheckedInput;

  // `read` gets the id of each field. If it returns false, it has not read the field, which is then skipped.
  void read_struct(const std::function<bool(int id)>& read, int depth = 0) {
    int id = 0;
    for (uint64_t head = take_little_endian(1); head != 0; head = take_little_endian(1)) {
      id = head >> 4 == 0 ? static_cast<int16_t>(take_long()) : static_cast<int16_t>(id + (head >> 4));
      if (!read(id)) skip(static_cast<Type>(head & 0x0f), depth);
    }
  }
  void read_list(const std::function<void(ThriftStruct::Type)>& read_item) {
    const uint64_t head = take_little_endian(1);
    uint64_t count = head >> 4 == 0x0f ? take_varint() : head >> 4;
    if (count > size()) return refuse();
    for (; count > 0 && ok(); --count) read_item(static_cast<Type>(head & 0x0f));
  }
  bool read_number(uint64_t& number) {
    number = static_cast<uint64_t>(take_long());
    return true;
  }
  std::string_view take_text() { return as_text(take(take_varint())); }

 private:
  using Type = ThriftStruct::Type;

  void skip(Type type, int depth) {
    constexpr int kDeepest = 16;
    if (depth > kDeepest) return refuse();
    if (type == Type::kStruct) return read_struct([](int) { return false; }, depth + 1);
    if (type == Type::kList) return read_list([&](Type item) { skip(item, depth + 1); });
    if (type == Type::kBinary) take_text();
    if (type == Type::kByte || type == Type::kDouble) take(type == Type::kByte ? 1 : sizeof(double));
    if (type == Type::kInt16 || type == Type::kInt32 || type == Type::kInt64) take_varint();
  }
};

struct StoredPage {
  uint64_t size = 0, values = 0, encoding = 0;
  bool is_dictionary = false;
};

int64_t signed_number(ByteView little_endian) {
  const uint64_t bits = CheckedInput(little_endian).take_little_endian(little_endian.size());
  return little_endian.size() == sizeof(int32_t) ? static_cast<int32_t>(bits) : static_cast<int64_t>(bits);
}

bool read_statistic(ThriftInput& in, int id, ParquetChunk& chunk) {
  if (id == 3) chunk.nulls = in.take_long();
  if (id == 5) chunk.max = signed_number(as_bytes(in.take_text()));
  if (id == 6) chunk.min = signed_number(as_bytes(in.take_text()));
  return id == 3 || id == 5 || id == 6;
}

StoredChunk read_stored_chunk(ThriftInput& in, ByteView file) {
  StoredChunk stored;
  ParquetChunk& chunk = stored.chunk;
  uint64_t values = 0, first_data_page = 0, dictionary_page = 0;
  const auto read_metadata = [&](int id) {
    if (id == 3) in.read_list([&](auto) { stored.path.append("/").append(in.take_text()); });
    if (id == 12) in.read_struct([&](int field) { return read_statistic(in, field, chunk); });
    uint64_t* const number = id == 1    ? &stored.type
                             : id == 4  ? &stored.codec
                             : id == 5  ? &values
                             : id == 6  ? &chunk.plain_size
                             : id == 7  ? &chunk.size
                             : id == 9  ? &first_data_page
                             : id == 11 ? &dictionary_page
                                        : nullptr;
    return id == 3 || id == 12 || (number != nullptr && in.read_number(*number));
  };
  in.read_struct([&](int id) {
    if (id == 3) in.read_struct(read_metadata);
    return id == 3;
  });
  chunk.values = static_cast<int64_t>(values);
  chunk.offset = dictionary_page > 0 ? dictionary_page : first_data_page;
  chunk.dictionary_size = first_data_page - chunk.offset;
  CheckedInput whole(file);
  whole.take(chunk.offset);
  stored.pages = whole.take(chunk.size);
  if (!whole.ok() || values > INT32_MAX || chunk.dictionary_size > chunk.size) in.refuse();
  return stored;
}

StoredGroup read_stored_group(ThriftInput& in, ByteView file) {
  StoredGroup group;
  in.read_struct([&](int id) {
    if (id == 1) in.read_list([&](auto) { group.chunks.push_back(read_stored_chunk(in, file)); });
    if (id == 3) group.rows = in.take_long();
    return id == 1 || id == 3;
  });
  // Each row has an entry in each column.
  const auto lacks_rows = [&](const StoredChunk& one) { return one.chunk.values < group.rows; };
  if (group.rows < 0 || group.chunks.empty() || std::ranges::any_of(group.chunks, lacks_rows)) in.refuse();
  return group;
}

struct StoredElement {
  std::optional<uint64_t> type;  // null: it is a group
  std::string_view name;
  uint64_t size = 0, repetition = 0, children = 0, field_id = 0;
};

StoredElement read_stored_element(ThriftInput& in) {
  StoredElement element;
  in.read_struct([&](int id) {
    if (id == 4) element.name = in.take_text();
    uint64_t* const number = id == 1   ? &element.type.emplace()
                             : id == 2 ? &element.size
                             : id == 3 ? &element.repetition
                             : id == 5 ? &element.children
                             : id == 9 ? &element.field_id
                                       : nullptr;
    return id == 4 || (number != nullptr && in.read_number(*number));
  });
  return element;
}

StoredPage read_stored_page(ThriftInput& in) {
  StoredPage page;
  in.read_struct([&](int id) {
    if (id != 5 && id != 7) return id == 3 && in.read_number(page.size);
    page.is_dictionary = id == 7;
    in.read_struct(
        [&](int field) { return field <= 2 && in.read_number(field == 1 ? page.values : page.encoding); });
    return true;
  });
  return page;
}

Result<ByteView> plain_page(uint64_t codec, ByteView page, std::vector<uint8_t>& scratch, size_t limit) {
  if (codec == 0) return page;
  if (codec != 1 && codec != 2 && codec != 6) return malformed_part("the codec");
  const auto ours = codec == 1 ? wire::Codec::kSnappy : codec == 2 ? wire::Codec::kGzip : wire::Codec::kZstd;
  TRIBUTARY_TRY(wire::decompress(ours, page, scratch, limit));
  return ByteView(scratch);
}

// Other writers use parts of the format that this reader does not know.
Status check_writer(ThriftInput footer) {
  std::string_view writer;
  footer.read_struct([&](int id) {
    if (id == 6) writer = footer.take_text();
    return id == 6;
  });
  if (!footer.ok() || writer.starts_with("tributary ")) return {};
  return fail(Errc::kUnsupported, "another program has written it, so its rows cannot be checked");
}

ParquetRunInput take_levels(CheckedInput& page, uint16_t highest) {
  if (highest == 0) return {};
  return {page.take(page.take_little_endian(sizeof(uint32_t))),
          static_cast<unsigned>(std::bit_width(highest))};
}

}  // namespace

Result<StoredParquet> read_parquet_footer(ByteView file) {
  constexpr size_t kTail = 8;  // the size of the footer, and the magic
  if (file.size() < kTail || !as_text(file).ends_with("PAR1")) return malformed_part("the footer");
  const uint64_t size = CheckedInput(file.last(kTail)).take_little_endian(sizeof(uint32_t));
  if (size > file.size() - kTail) return malformed_part("the footer");
  const ByteView footer = file.last(size + kTail).first(size);
  ThriftInput in(footer);
  TRIBUTARY_TRY(check_writer(in));
  StoredParquet stored;
  bool has_groups = false;
  in.read_struct([&](int id) {
    if (id == 2) {
      size_t left = 0;
      in.read_list([&](auto) {
        left = std::max(left, in.size());
        if (const StoredElement element = read_stored_element(in); element.type)
          stored.column_ids.push_back(static_cast<int32_t>(element.field_id));
      });
      if (left > 0) stored.elements = footer.last(left).first(left - in.size());
    }
    if (id == 4) in.read_list([&](auto) { stored.groups.push_back(read_stored_group(in, file)); });
    has_groups |= id == 4;
    return id == 2 || id == 4;
  });
  const auto lacks_columns = [&](const StoredGroup& one) {
    return one.chunks.size() != stored.column_ids.size();
  };
  if (!in.ok() || !has_groups || std::ranges::any_of(stored.groups, lacks_columns))
    return malformed_part("the footer");
  return stored;
}

Result<ParquetSchema> columns_of(const StoredParquet& file) {
  constexpr uint64_t kRequired = 0, kRepeated = 2;
  constexpr size_t kDeepest = 512;
  struct Group {
    ParquetSchema::Column column;
    uint64_t children_left = 0;
  };
  ParquetSchema schema;
  schema.elements.assign_range(file.elements);
  std::vector<Group> open;
  for (ThriftInput in(file.elements); !in.empty(); ++schema.element_count) {
    const StoredElement element = read_stored_element(in);
    while (!open.empty() && open.back().children_left == 0) open.pop_back();
    if (!in.ok() || open.empty() != (schema.element_count == 0) || open.size() > kDeepest)
      return malformed_part("the schema");
    ParquetSchema::Column column = open.empty() ? ParquetSchema::Column{{}, {}, 0, 0} : open.back().column;
    if (!open.empty()) {
      --open.back().children_left;
      column.path.emplace_back(element.name);
      column.repetition += element.repetition == kRepeated;
      column.definition += element.repetition != kRequired;
    }
    column.type = static_cast<ParquetSchema::Type>(element.type.value_or(0));
    column.size = static_cast<uint8_t>(element.size);
    element.type ? schema.columns.push_back(std::move(column))
                 : open.push_back({std::move(column), element.children});
  }
  return schema;
}

void ParquetRunInput::begin_run() {
  const uint64_t head = in_.take_varint();
  is_packed_ = head % 2 == 1;
  left_ = is_packed_ ? head / 2 * 8 : head / 2;
  bits_ = is_packed_ ? 0 : in_.take_little_endian((width_ + 7) / 8);
  known_ = 0;
  if (left_ > 0) return;
  in_.refuse();
  left_ = 1;
}

ParquetCursor::ParquetCursor(const StoredChunk& stored, const ParquetSchema::Column& column, size_t limit)
    : stored_(stored),
      column_(column),
      limit_(limit),
      pages_(stored.pages),
      left_in_column_(stored.chunk.values) {
  if (stored.type != static_cast<uint64_t>(column.type)) refuse();
  // A few bytes can stand for any number of equal entries.
  if (std::cmp_greater(left_in_column_, limit / sizeof(int64_t)))
    status_ = fail(Errc::kTooLarge, "a column is too large");
}

void ParquetCursor::refuse() {
  if (status_) status_ = malformed_part("a column");
  is_current_ = false;
}

bool ParquetCursor::advance() {
  if (!repetitions_.ok() || !definitions_.ok() || !numbers_.ok() || !plain_.ok()) refuse();
  while (status_ && left_in_page_ == 0 && left_in_column_ > 0) status_ = read_page();
  if (!status_ || left_in_page_ == 0) return false;
  --left_in_page_;
  levels_ = {repetitions_.take(), definitions_.take()};
  return is_current_ = true;
}

Status ParquetCursor::read_page() {
  constexpr unsigned kWidest = 16;
  ThriftInput pages(pages_);
  const StoredPage page = read_stored_page(pages);
  const ByteView packed = pages.take(page.size);
  if (!pages.ok() || std::cmp_greater(page.values, left_in_column_)) return malformed_part("a page");
  pages_ = pages_.last(pages.size());
  if (page.is_dictionary) return read_dictionary(packed, page.values);
  TRIBUTARY_ASSIGN(const ByteView plain, plain_page(stored_.codec, packed, page_, limit_));
  plain_ = CheckedInput(plain);
  repetitions_ = take_levels(plain_, column_.repetition);
  definitions_ = take_levels(plain_, column_.definition);
  booleans_ = 1;
  has_numbers_ = page.encoding != static_cast<uint64_t>(ParquetEncoding::kPlain);
  if (has_numbers_) {
    const auto width = static_cast<unsigned>(plain_.take_little_endian(1));
    if (width == 0 || width > kWidest) return malformed_part("a page");
    numbers_ = {plain_.take(plain_.size()), width};
  }
  left_in_page_ = static_cast<int64_t>(page.values);
  left_in_column_ -= left_in_page_;
  return {};
}

Status ParquetCursor::read_dictionary(ByteView page, uint64_t count) {
  dictionary_.clear();
  TRIBUTARY_ASSIGN(const ByteView plain, plain_page(stored_.codec, page, dictionary_page_, limit_));
  CheckedInput in(plain);
  if (count > UINT16_MAX + 1) in.refuse();
  while (dictionary_.size() < count && in.ok()) dictionary_.push_back(take_plain(in));
  return in.ok() ? Status{} : malformed_part("a dictionary");
}

ByteView ParquetCursor::take_plain(CheckedInput& in) const {
  switch (column_.type) {
    case ParquetSchema::Type::kByteArray:
      return in.take(in.take_little_endian(sizeof(uint32_t)));
    case ParquetSchema::Type::kFixedBytes:
      return in.take(column_.size);
    case ParquetSchema::Type::kInt64:
    case ParquetSchema::Type::kDouble:
      return in.take(sizeof(int64_t));
    default:
      return in.take(sizeof(int32_t));
  }
}

ByteView ParquetCursor::take() {
  static constexpr std::array<uint8_t, 2> kBooleans = {0, 1};
  if (!has_entry() || levels_.definition != column_.definition) return refuse(), ByteView{};
  is_current_ = false;
  if (column_.type == ParquetSchema::Type::kBoolean) {
    if (booleans_ == 1) booleans_ = 0x100 | plain_.take_little_endian(1);
    return ByteView(kBooleans).subspan(std::exchange(booleans_, booleans_ >> 1) & 1, 1);
  }
  if (!has_numbers_) return take_plain(plain_);
  const uint16_t number = numbers_.take();
  return number < dictionary_.size() ? dictionary_[number] : (refuse(), ByteView{});
}

int64_t ParquetCursor::take_number() { return signed_number(take()); }

void ParquetCursor::skip_null() {
  if (!has_entry() || levels_.definition >= column_.definition) refuse();
  is_current_ = false;
}

Status ParquetCursor::finish() {
  if (has_entry()) refuse();
  return status_;
}

}  // namespace tributary::formats
