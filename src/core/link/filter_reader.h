// Reads what a filter needs of a record's key and value, which may be JSON or have a schema. One thread.
#pragma once
#include <simdjson.h>

#include "filter_program.h"
#include "filter_schemas.h"

namespace tributary::link {

class FilterReader {
 public:
  // `record` must live until the next call, and so do the results of the other functions.
  void begin(const FilteredRecord& record);

  // Reads the value once, when a field is first needed.
  FilterValue field(const Operand& pointer);
  // Returns the JSON of a key or value with a schema, until the next call. Empty: it cannot be decoded.
  std::string_view decoded(schema::Part part);

  // If it is not null, a filter need not go on.
  std::optional<Verdict> failure() const { return failure_; }
  const Error& why_undecided() const { return why_undecided_; }
  void forget_schemas() { schemas_.clear(); }

 private:
  enum class Value : uint8_t { kUnread, kNothing, kJson, kSought };
  struct Typed {
    const schema::Schema* schema = nullptr;  // null: it is unknown
    ByteView data = {};
  };

  // Returns null if the part names no schema.
  std::optional<Typed> typed(schema::Part part, std::vector<uint8_t>& joined);
  Value read_value();
  Value parse(ByteView json, ByteView surroundings);
  Value give_up();

  const FilteredRecord* record_ = nullptr;
  std::optional<Verdict> failure_;
  Value value_ = Value::kUnread;
  simdjson::dom::element root_;             // of kJson
  const schema::Seeker* seeker_ = nullptr;  // of kSought
  ByteView data_;                           // the same
  std::forward_list<std::string> texts_;
  Error why_undecided_{};

  // These are reused from record to record.
  FilterSchemas schemas_;
  simdjson::dom::parser parser_;
  std::vector<uint8_t> padded_, joined_;
  std::string json_;
};

}  // namespace tributary::link
