// Avro schemas and records for tests: written down, or random.
#pragma once
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "tributary/base/random.h"
#include "tributary/formats/avro_encoding.h"
#include "tributary/schema/schema.h"

namespace tributary::schema::avro_samples {

// The texts have ' in place of ".
inline std::string in_json(std::string text) {
  std::ranges::replace(text, '\'', '"');
  return text;
}

inline Result<SchemaPtr> try_avro(const std::string& text, std::vector<Import> imports = {}) {
  return parse(Type::kAvro, in_json(text), std::move(imports));
}

inline SchemaPtr avro_of(const std::string& text, std::vector<Import> imports = {}) {
  const auto schema = try_avro(text, std::move(imports));
  EXPECT_TRUE(schema) << text << ": " << schema.error().message;
  return schema.value();
}

inline std::string record_of(const std::string& name, const std::string& fields) {
  return "{'type':'record','name':'" + name + "','fields':[" + fields + "]}";
}

// A random type with a value of it.
class RandomAvro {
 public:
  explicit RandomAvro(Random& random, int time_bits = 64) : random_(random), time_bits_(time_bits) {
    type = next(4, data);
  }

  std::string type;
  std::vector<uint8_t> data;

 private:
  std::string next(int depth, std::vector<uint8_t>& out) {
    const uint64_t choice = depth == 0 ? 0 : random_.below(6);
    if (choice < 2) return simple(out);
    if (choice < 4) {
      std::vector<std::string> fields(random_.below(4));
      for (size_t i = 0; i < fields.size(); ++i)
        fields[i] = fmt::format("{{'name':'f{}','type':{}}}", i, next(depth - 1, out));
      return record_of(fmt::format("{}R{}", random_.one_in(2) ? "a.b." : "", names_++),
                       fmt::format("{}", fmt::join(fields, ",")));
    }
    std::vector<uint8_t> item;
    const std::string inner = next(depth - 1, item);
    if (choice == 4 && inner[0] != '[' && inner != "'null'") {
      const bool is_null = random_.one_in(4);
      formats::put_long(out, is_null ? 0 : 1);
      if (!is_null) out.insert(out.end(), item.begin(), item.end());
      return "['null'," + inner + "]";
    }
    const bool is_map = random_.one_in(2);
    const auto count = static_cast<int64_t>(random_.below(3));
    if (count > 0) formats::put_long(out, count);
    for (int64_t i = 0; i < count; ++i) {
      if (is_map) formats::put_bytes(out, as_bytes(fmt::format("f{}", i)));
      out.insert(out.end(), item.begin(), item.end());
    }
    out.push_back(0);
    return (is_map ? "{'type':'map','values':" : "{'type':'array','items':") + inner + "}";
  }

  void put_random(size_t size, std::vector<uint8_t>& out) {
    for (size_t i = 0; i < size; ++i) out.push_back(static_cast<uint8_t>(random_.next()));
  }

  std::string simple(std::vector<uint8_t>& out) {
    const size_t size = 1 + random_.below(12);
    switch (random_.below(11)) {
      case 0:
        return "'null'";
      case 1:
        out.push_back(random_.one_in(2) ? 1 : 0);
        return "'boolean'";
      case 2:
        formats::put_long(out, static_cast<int32_t>(random_.next()));
        return "'int'";
      case 3:
        formats::put_long(out, static_cast<int64_t>(random_.next()) >> (64 - time_bits_));
        return "{'type':'long','logicalType':'timestamp-millis'}";
      case 4:
        put_random(4, out);
        return "'float'";
      case 5:
        put_random(8, out);
        return "'double'";
      case 6:
        formats::put_bytes(out, as_bytes(random_.one_in(2) ? "win" : "\"ä\\\n\x01€"));
        return "'string'";
      case 7:
        formats::put_long(out, static_cast<int64_t>(size));
        put_random(size, out);
        return "'bytes'";
      case 8:
        formats::put_long(out, static_cast<int64_t>(size));
        put_random(size, out);
        return fmt::format("{{'type':'bytes','logicalType':'decimal','precision':30,'scale':{}}}",
                           random_.below(3) * 12);
      case 9:
        put_random(16, out);
        return fmt::format("{{'type':'fixed','name':'F{}','size':16,'logicalType':'uuid'}}", names_++);
      default:
        formats::put_long(out, static_cast<int64_t>(size % 2));
        return fmt::format("{{'type':'enum','name':'E{}','symbols':['win','loss']}}", names_++);
    }
  }

  Random& random_;
  const int time_bits_;
  int names_ = 0;
};

}  // namespace tributary::schema::avro_samples
