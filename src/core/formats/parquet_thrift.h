// Writes structs in Thrift's compact protocol, which Parquet's metadata has:
//
//   {
//     ThriftStruct page(out);
//     page.put_int32(1, type);                  // the fields' ids must rise
//     ThriftStruct header = page.put_struct(5); // ends before `page` does
//     ...
//   }
#pragma once
#include <vector>

#include "tributary/formats/avro_encoding.h"

namespace tributary::formats {

class ThriftStruct {
 public:
  enum class Type : uint8_t {
    kTrue = 1,
    kFalse,
    kByte,
    kInt16,
    kInt32,
    kInt64,
    kDouble,
    kBinary,
    kList,
    kStruct = 12
  };

  explicit ThriftStruct(std::vector<uint8_t>& out) : out_(out) {}
  ThriftStruct(const ThriftStruct&) = delete;
  ThriftStruct& operator=(const ThriftStruct&) = delete;
  ~ThriftStruct() { out_.push_back(0); }

  void put_flag(int id, bool value) { begin_field(id, value ? Type::kTrue : Type::kFalse); }
  void put_int32(int id, int32_t value) {
    begin_field(id, Type::kInt32);
    put_long(out_, value);
  }
  void put_int64(int id, int64_t value) {
    begin_field(id, Type::kInt64);
    put_long(out_, value);
  }
  void put_binary(int id, ByteView value) {
    begin_field(id, Type::kBinary);
    put_item(value);
  }
  ThriftStruct put_struct(int id) {
    begin_field(id, Type::kStruct);
    return ThriftStruct(out_);
  }
  // The items must follow.
  void begin_list(int id, Type items, size_t count) {
    begin_field(id, Type::kList);
    const auto type = static_cast<uint8_t>(items);
    if (count < 15) return out_.push_back(static_cast<uint8_t>(count << 4 | type));
    out_.push_back(0xf0 | type);
    put_varint(out_, count);
  }
  void put_item(ByteView value) {
    put_varint(out_, value.size());
    out_.insert(out_.end(), value.begin(), value.end());
  }
  void put_item(int32_t value) { put_long(out_, value); }

 private:
  void begin_field(int id, Type type) {
    out_.push_back(static_cast<uint8_t>((id - last_) << 4 | static_cast<int>(type)));
    last_ = id;
  }

  std::vector<uint8_t>& out_;
  int last_ = 0;
};

}  // namespace tributary::formats
