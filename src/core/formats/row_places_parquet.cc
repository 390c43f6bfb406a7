#include "parquet_metadata.h"
#include "row_places_input.h"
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

struct StoredChunk {
  std::string path;
  uint64_t type = 0, codec = 0, values = 0, size = 0, first_data_page = 0, dictionary_page = 0;
};

struct StoredPage {
  uint64_t size = 0, values = 0, encoding = 0;
  bool is_dictionary = false;
};

StoredChunk read_stored_chunk(ThriftInput& in) {
  StoredChunk chunk;
  const auto read_metadata = [&](int id) {
    if (id == 3) in.read_list([&](auto) { chunk.path.append("/").append(in.take_text()); });
    uint64_t* const number = id == 1    ? &chunk.type
                             : id == 4  ? &chunk.codec
                             : id == 5  ? &chunk.values
                             : id == 7  ? &chunk.size
                             : id == 9  ? &chunk.first_data_page
                             : id == 11 ? &chunk.dictionary_page
                                        : nullptr;
    return id == 3 || (number != nullptr && in.read_number(*number));
  };
  in.read_struct([&](int id) {
    if (id == 3) in.read_struct(read_metadata);
    return id == 3;
  });
  return chunk;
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

// Appends values up to the size `end`. Their places in the dictionary are in runs, or packed in eights.
void look_up_values(CheckedInput& in, const std::vector<int64_t>& dictionary, size_t end,
                    std::vector<int64_t>& values) {
  constexpr uint64_t kWidest = 16;
  const uint64_t width = in.take_little_endian(1);
  if (width == 0 || width > kWidest) return in.refuse();
  const auto put = [&](uint64_t place, uint64_t count) {
    if (place >= dictionary.size()) return in.refuse();
    values.insert(values.end(), std::min<uint64_t>(count, end - values.size()), dictionary[place]);
  };
  while (values.size() < end && in.ok()) {
    const uint64_t head = in.take_varint();
    if (head % 2 == 0) {
      put(in.take_little_endian((width + 7) / 8), head / 2);
      continue;
    }
    uint64_t bits = 0, known = 0;
    for (uint64_t i = 0; i / 8 < head / 2 && in.ok(); ++i, bits >>= width, known -= width) {
      for (; known < width; known += 8) bits |= in.take_little_endian(1) << known;
      put(bits & ((uint64_t{1} << width) - 1), 1);
    }
  }
}

// The column is required and not repeated, so its pages have no levels.
Result<std::vector<int64_t>> read_number_column(ByteView file, const StoredChunk& chunk, size_t limit) {
  if (chunk.values > limit / sizeof(int64_t)) return fail(Errc::kTooLarge, "a column is too large");
  CheckedInput whole(file);
  whole.take(chunk.dictionary_page > 0 ? chunk.dictionary_page : chunk.first_data_page);
  ThriftInput pages(whole.take(chunk.size));
  const size_t width = chunk.type == static_cast<uint64_t>(ParquetSchema::Type::kInt32) ? 4 : 8;
  std::vector<int64_t> dictionary, values;
  for (std::vector<uint8_t> scratch; !pages.empty();) {
    const StoredPage page = read_stored_page(pages);
    TRIBUTARY_ASSIGN(const ByteView plain, plain_page(chunk.codec, pages.take(page.size), scratch, limit));
    std::vector<int64_t>& into = page.is_dictionary ? dictionary : values;
    if (page.values > chunk.values - into.size()) return malformed_part("a page");
    CheckedInput in(plain);
    if (page.encoding == static_cast<uint64_t>(ParquetEncoding::kPlain)) {
      for (uint64_t i = 0; i < page.values && in.ok(); ++i)
        into.push_back(static_cast<int64_t>(in.take_little_endian(width)));
    } else {
      look_up_values(in, dictionary, values.size() + page.values, values);
    }
    if (!in.ok() || values.size() > chunk.values) return malformed_part("a page");
  }
  if (!pages.ok() || values.size() != chunk.values) return malformed_part("a column");
  return values;
}

Status read_row_group(ThriftInput& in, ByteView file, size_t limit, const VisitRow& visit) {
  constexpr std::array<std::string_view, 3> kPaths = {"/partition", "/offset", "/timestamp"};
  std::array<std::optional<StoredChunk>, kPaths.size()> chunks;
  const auto read_chunk = [&](auto) {
    StoredChunk chunk = read_stored_chunk(in);
    const auto place = static_cast<size_t>(std::ranges::find(kPaths, chunk.path) - kPaths.begin());
    if (place < chunks.size()) chunks[place] = std::move(chunk);
  };
  in.read_struct([&](int id) {
    if (id == 1) in.read_list(read_chunk);
    return id == 1;
  });
  std::array<std::vector<int64_t>, kPaths.size()> columns;
  for (size_t i = 0; i < columns.size(); ++i) {
    if (!in.ok() || !chunks[i] || chunks[i]->values != chunks[0]->values)
      return malformed_part("a row group");
    TRIBUTARY_ASSIGN(columns[i], read_number_column(file, *chunks[i], limit));
  }
  for (size_t row = 0; row < columns[0].size(); ++row)
    visit({static_cast<int32_t>(columns[0][row]), columns[1][row], columns[2][row]});
  return {};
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

}  // namespace

Status read_parquet_places(ByteView file, size_t memory_limit, const VisitRow& visit) {
  constexpr size_t kTail = 8;  // the size of the footer, and the magic
  if (file.size() < kTail || !as_text(file).ends_with("PAR1")) return malformed_part("the footer");
  const uint64_t size = CheckedInput(file.last(kTail)).take_little_endian(sizeof(uint32_t));
  if (size > file.size() - kTail) return malformed_part("the footer");
  ThriftInput in(file.last(size + kTail).first(size));
  TRIBUTARY_TRY(check_writer(in));
  Status read;
  bool has_groups = false;
  in.read_struct([&](int id) {
    if (id != 4) return false;
    in.read_list([&](auto) {
      read = read_row_group(in, file, memory_limit, visit);
      if (!read) in.refuse();
    });
    return has_groups = true;
  });
  return !read || (in.ok() && has_groups) ? read : malformed_part("the footer");
}

}  // namespace tributary::formats
