// Fields may come in any order, and more than once. So a reader first lists the values of a message, and then
// takes them in the order of the declarations. Functions return false after fault(). One thread.
#pragma once
#include "protobuf/library.h"
#include "protobuf/wire_format.h"

namespace tributary::schema::protobuf {

// How one value of the field is written, if it is not packed.
Wire wire_of(const Field& field);

// A field of proto2 that declares a default has that value while it is absent, unless it is part of a oneof.
inline bool reads_as_default(const Field& field) {
  return field.has_default_value() && !field.is_extension() && field.containing_oneof() == nullptr;
}
WireValue default_of(const Field& field);

class FieldList {
 public:
  struct Value {
    const Field* field;
    WireValue wire;
    size_t arrival = 0;
  };
  struct Run {  // in `values`
    size_t begin, end;
    bool empty() const { return begin == end; }
  };
  static constexpr Run kRecord = {0, 1};  // the piece with all bytes

  // `pool` has the extensions, and the types that an Any may name.
  FieldList(const pb::DescriptorPool& pool, ByteView bytes);

  // Lists the values in the pieces of a message, which count as one.
  bool list(const Message& type, Run pieces, Run& listed);
  Run take_run(Run& listed, const Field* field) const {
    const size_t begin = listed.begin;
    while (!listed.empty() && values[listed.begin].field == field) ++listed.begin;
    return {begin, listed.begin};
  }
  WireValue last_of(Run run) const { return run.empty() ? WireValue{} : values[run.end - 1].wire; }

  // Calls `take` with each value of a repeated field that is no message, until that returns false.
  template <typename Take>
  bool take_scalars(const Field& field, Run run, Take take) {
    const Wire wire = wire_of(field);
    for (size_t i = run.begin; i < run.end; ++i) {
      WireValue value = values[i].wire;
      if (value.wire == wire && !take(value)) return false;
      for (ByteView in = value.wire == wire ? ByteView() : value.bytes; !in.empty();) {
        if (!take_value(in, wire, value)) return fault("a packed value is malformed or cut short");
        if (!take(value)) return false;
      }
    }
    return true;
  }

  // `written` is the size of what has been made of the record.
  bool has_room(size_t written) { return std::max(written, visits_) <= limit_ || fault_of_size(); }
  bool fault(std::string why, Errc code = Errc::kCorruption);
  bool fault_in(const Field& field);
  Error error(const Message& type) const;

  const pb::DescriptorPool& pool;
  std::vector<Value> values;  // of all open messages

 private:
  void drop_replaced(const Message& type, size_t begin);
  bool fault_of_size();

  const size_t limit_;
  size_t visits_ = 0;  // of declared fields: those that are absent cost time, too
  Errc code_ = Errc::kCorruption;
  std::string fault_, path_;
};

}  // namespace tributary::schema::protobuf
