// Reads Parquet files as the specification says, without the code that writes them, and returns each row as
// JSON. It throws if a file is malformed.
#pragma once
#include <fmt/format.h>

#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/wire/compression.h"

namespace tributary::formats::test {

inline void expect(bool condition, const char* what) {
  if (!condition) throw std::runtime_error(what);
}

class ParquetCursor {
 public:
  explicit ParquetCursor(ByteView in) : in_(in) {}

  bool at_end() const { return in_.empty(); }
  size_t left() const { return in_.size(); }
  ByteView take(size_t size) {
    expect(size <= in_.size(), "the data ends too soon");
    const ByteView taken = in_.first(size);
    in_ = in_.subspan(size);
    return taken;
  }
  uint64_t varint() {
    uint64_t value = 0;
    for (int shift = 0;; shift += 7) {
      const uint8_t byte = take(1)[0];
      value |= uint64_t{byte & 0x7fu} << shift;
      if (byte < 0x80) return value;
    }
  }
  template <typename Number>
  Number number() {
    Number value;
    std::memcpy(&value, take(sizeof value).data(), sizeof value);
    return value;
  }

 private:
  ByteView in_;
};

// A value of Thrift's compact protocol.
struct Thrift {
  int64_t number = 0;
  std::string text;
  std::vector<Thrift> items;
  std::map<int, Thrift> fields;

  static Thrift read(ParquetCursor& in, int type = 12) {
    Thrift value;
    if (type == 1 || type == 2) value.number = type == 1;
    if (type >= 4 && type <= 6) {
      const uint64_t raw = in.varint();
      value.number = static_cast<int64_t>(raw >> 1) ^ -static_cast<int64_t>(raw & 1);
    }
    if (type == 8) value.text = as_text(in.take(in.varint()));
    if (type == 9) {
      const int head = in.take(1)[0];
      const uint64_t count = head >> 4 == 15 ? in.varint() : static_cast<uint64_t>(head >> 4);
      for (uint64_t i = 0; i < count; ++i) value.items.push_back(read(in, head & 15));
    }
    for (int id = 0; type == 12;) {
      const int head = in.take(1)[0];
      if (head == 0) break;
      expect(head >> 4 > 0, "a long field header");
      id += head >> 4;
      value.fields.emplace(id, read(in, head & 15));
    }
    return value;
  }
  bool has(int id) const { return fields.contains(id); }
  const Thrift& at(int id) const { return fields.at(id); }
};

// Runs and packed groups, as many as `in` has; there may be a few zeros too many.
inline std::vector<int> read_runs(ParquetCursor in, int width) {
  std::vector<int> values;
  while (!in.at_end()) {
    const uint64_t head = in.varint();
    if (head % 2 == 0) {
      int value = 0;
      for (int shift = 0; shift < width; shift += 8) value |= in.take(1)[0] << shift;
      values.insert(values.end(), head / 2, value);
      continue;
    }
    const ByteView packed = in.take(head / 2 * static_cast<size_t>(width));
    for (size_t i = 0; i < head / 2 * 8; ++i) {
      int value = 0;
      for (size_t k = 0; k < static_cast<size_t>(width); ++k) {
        const size_t bit = i * static_cast<size_t>(width) + k;
        value |= (packed[bit / 8] >> (bit % 8) & 1) << k;
      }
      values.push_back(value);
    }
  }
  return values;
}

// A field of the schema, with what its columns have in one row group.
struct ParquetNode {
  struct Entry {
    int repetition, definition;
    std::string value;
  };

  std::string name;
  int type = -1, logical = 0;
  size_t size = 0;  // of a fixed-length value
  bool is_optional = false, is_repeated = false;
  int repetition = 0, definition = 0;  // the highest levels
  std::vector<ParquetNode> children;
  std::vector<Entry> entries;
  size_t next = 0;

  static ParquetNode read(const std::vector<Thrift>& elements, size_t& at, int repetition, int definition) {
    const Thrift& element = elements.at(at++);
    ParquetNode node;
    node.name = element.at(4).text;
    if (element.has(1)) node.type = static_cast<int>(element.at(1).number);
    if (element.has(2)) node.size = static_cast<size_t>(element.at(2).number);
    if (element.has(10)) node.logical = element.at(10).fields.begin()->first;
    if (element.has(3)) {
      node.is_optional = element.at(3).number == 1;
      node.is_repeated = element.at(3).number == 2;
    }
    node.repetition = repetition + node.is_repeated;
    node.definition = definition + (node.is_optional || node.is_repeated);
    const int64_t count = element.has(5) ? element.at(5).number : 0;
    for (int64_t i = 0; i < count; ++i)
      node.children.push_back(read(elements, at, node.repetition, node.definition));
    return node;
  }
  ParquetNode& first_leaf() { return children.empty() ? *this : children[0].first_leaf(); }
  template <typename Visit>
  void each_leaf(const Visit& visit) {
    if (children.empty()) visit(*this);
    for (ParquetNode& child : children) child.each_leaf(visit);
  }

  // Returns the next value as JSON.
  std::string json() {
    if (is_optional && first_leaf().definition_now() < definition) return skip("null");
    if (children.empty()) return entries.at(next++).value;
    if (logical == 2 || logical == 3) return json_items(children.at(0));
    std::string text;
    for (ParquetNode& child : children)
      text += fmt::format("{}\"{}\":{}", text.empty() ? "" : ",", child.name, child.json());
    return "{" + text + "}";
  }

 private:
  int definition_now() const { return entries.at(next).definition; }
  std::string skip(const char* text) {
    each_leaf([](ParquetNode& leaf) { ++leaf.next; });
    return text;
  }
  std::string json_items(ParquetNode& items) {
    const bool is_map = logical == 2;
    ParquetNode& leaf = items.first_leaf();
    if (leaf.definition_now() < items.definition) return skip(is_map ? "{}" : "[]");
    std::string text;
    do {
      if (!text.empty()) text += ",";
      text += items.children[0].json();
      if (is_map) text += ":" + items.children.at(1).json();
    } while (leaf.next < leaf.entries.size() && leaf.entries[leaf.next].repetition == items.repetition);
    return is_map ? "{" + text + "}" : "[" + text + "]";
  }
};

class ParquetContent {
 public:
  Thrift metadata;
  std::vector<std::string> rows;
  int pages = 0, dictionaries = 0;

  // For the file of a table, `names` has the field of each ID. Then each byte of a string is one character.
  explicit ParquetContent(ByteView file, const std::map<int64_t, std::string>& names = {})
      : file_(file), escapes_(!names.empty()) {
    const std::string_view text = as_text(file);
    expect(text.starts_with("PAR1") && text.ends_with("PAR1"), "no Parquet file");
    ParquetCursor size(file.subspan(file.size() - 8));
    ParquetCursor footer(file.subspan(file.size() - 8 - size.number<uint32_t>()));
    metadata = Thrift::read(footer);
    expect(footer.left() == 8, "the metadata has another size");
    for (Thrift& element : metadata.fields.at(2).items)
      if (escapes_ && element.has(9)) element.fields.at(4).text = names.at(element.at(9).number);
    size_t at = 0;
    ParquetNode root = ParquetNode::read(metadata.at(2).items, at, 0, 0);
    expect(at == metadata.at(2).items.size(), "the schema is no tree");
    for (const Thrift& group : metadata.at(4).items) read_group(group, root);
    expect(rows.size() == static_cast<size_t>(metadata.at(3).number), "another number of rows");
  }

 private:
  void read_group(const Thrift& group, ParquetNode& root) {
    size_t column = 0;
    root.each_leaf([&](ParquetNode& leaf) { read_column(group.at(1).items.at(column++).at(3), leaf); });
    expect(column == group.at(1).items.size(), "another number of columns");
    for (int64_t i = 0; i < group.at(3).number; ++i) rows.push_back(root.json());
    root.each_leaf([](ParquetNode& leaf) { expect(leaf.next == leaf.entries.size(), "values are left"); });
  }

  void read_column(const Thrift& column, ParquetNode& leaf) {
    leaf.entries.clear();
    leaf.next = 0;
    expect(escapes_ || column.at(3).items.back().text == leaf.name, "another path");
    const size_t data = static_cast<size_t>(column.at(9).number);
    const size_t begin = column.has(11) ? static_cast<size_t>(column.at(11).number) : data;
    ParquetCursor in(file_.subspan(begin, static_cast<size_t>(column.at(7).number)));
    dictionary_.clear();
    int64_t plain_size = 0;
    while (!in.at_end()) {
      const size_t before = in.left();
      const Thrift header = Thrift::read(in);
      plain_size += static_cast<int64_t>(before - in.left()) + header.at(2).number;
      const ByteView page = in.take(static_cast<size_t>(header.at(3).number));
      const auto size = static_cast<size_t>(header.at(2).number);
      read_page(header, plain(column.at(4).number, page, size), leaf);
    }
    expect(plain_size == column.at(6).number, "another size without compression");
    expect(leaf.entries.size() == static_cast<size_t>(column.at(5).number), "another number of values");
  }

  static std::vector<uint8_t> plain(int64_t codec, ByteView page, size_t size) {
    static const std::map<int64_t, wire::Codec> codecs = {
        {0, wire::Codec::kNone}, {1, wire::Codec::kSnappy}, {2, wire::Codec::kGzip}, {6, wire::Codec::kZstd}};
    std::vector<uint8_t> out;
    expect(wire::decompress(codecs.at(codec), page, out, size) && out.size() == size, "a malformed page");
    return out;
  }

  void read_page(const Thrift& header, const std::vector<uint8_t>& content, ParquetNode& leaf) {
    ParquetCursor in(content);
    if (header.at(1).number == 2) {
      ++dictionaries;
      while (!in.at_end()) dictionary_.push_back(value(in, leaf));
      expect(std::ssize(dictionary_) == header.at(7).at(1).number,
             "another number of values in a dictionary");
      return;
    }
    ++pages;
    const auto count = static_cast<size_t>(header.at(5).at(1).number);
    const std::vector<int> repetitions = levels(in, leaf.repetition, count);
    const std::vector<int> definitions = levels(in, leaf.definition, count);
    expect(repetitions.at(0) == 0, "a page does not begin with a row");
    const bool has_numbers = header.at(5).at(2).number == 8;
    const int width = has_numbers ? in.take(1)[0] : 0;
    const std::vector<int> numbers =
        has_numbers ? read_runs(ParquetCursor(in.take(in.left())), width) : std::vector<int>();
    bit_ = 0;
    for (size_t i = 0, known = 0; i < count; ++i) {
      const bool is_null = definitions[i] < leaf.definition;
      leaf.entries.push_back({repetitions[i], definitions[i],
                              is_null       ? ""
                              : has_numbers ? dictionary_.at(static_cast<size_t>(numbers.at(known++)))
                                            : value(in, leaf)});
    }
    expect(in.at_end(), "a page has more than its values");
  }

  static std::vector<int> levels(ParquetCursor& in, int highest, size_t count) {
    if (highest == 0) return std::vector<int>(count);
    const auto width = static_cast<int>(std::bit_width(static_cast<unsigned>(highest)));
    std::vector<int> all = read_runs(ParquetCursor(in.take(in.number<uint32_t>())), width);
    expect(all.size() >= count, "levels are missing");
    return all;
  }

  static __int128_t big_endian(ByteView bytes) {
    __int128_t number = bytes[0] < 0x80 ? 0 : -1;
    for (const uint8_t byte : bytes) number = number * 256 + byte;
    return number;
  }

  std::string value(ParquetCursor& in, const ParquetNode& leaf) {
    switch (leaf.type) {
      case 0:
        if (bit_ % 8 == 0) bits_ = in.take(1)[0];
        return (bits_ >> (bit_++ % 8) & 1) != 0 ? "true" : "false";
      case 1:
        return fmt::format("{}", in.number<int32_t>());
      case 2:
        return fmt::format("{}", in.number<int64_t>());
      case 4:
        return fmt::format("{}", in.number<float>());
      case 5:
        return fmt::format("{}", in.number<double>());
      case 7:
        return fmt::format("{}", big_endian(in.take(leaf.size)));
      default:
        return quoted(in.take(in.number<uint32_t>()));
    }
  }

  std::string quoted(ByteView bytes) const {
    std::string text = "\"";
    for (const uint8_t byte : bytes) {
      const bool is_plain = !escapes_ || (byte >= ' ' && byte < 0x7f && byte != '"' && byte != '\\');
      is_plain ? text.push_back(static_cast<char>(byte)) : void(text += fmt::format("\\u{:04x}", byte));
    }
    return text + '"';
  }

  ByteView file_;
  bool escapes_;
  std::vector<std::string> dictionary_;
  int bit_ = 0, bits_ = 0;  // of booleans
};

}  // namespace tributary::formats::test
