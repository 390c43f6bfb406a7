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
  // The JSON parser rounds long fractions. If the value may have one, this parses it again so that all
  // numbers are exact, and returns true.
  bool read_exactly();
  // Returns the JSON of a key or value with a schema, until the next call. Empty: it cannot be decoded.
  std::string_view decoded(schema::Part part);
  // Returns whether decoded() has met a value whose schema is unknown or does not decode it, or a key whose
  // schema cannot be used. A key with an unknown id is more likely a number or a hash.
  bool has_undecoded_part() const { return has_undecoded_part_; }

  // If it is not null, a filter need not go on.
  std::optional<Verdict> failure() const { return failure_; }
  const Error& why_undecided() const { return why_undecided_; }
  void forget_schemas() { schemas_.clear(); }

 private:
  enum class Value : uint8_t { kUnread, kNothing, kJson, kExactJson, kSought };
  struct Typed {
    const schema::Schema* schema = nullptr;  // null: it is unknown
    ByteView data = {};
  };

  // Returns null if the part names no schema.
  std::optional<Typed> typed(schema::Part part, std::vector<uint8_t>& joined);
  Value read_value();
  Value parse(ByteView json, ByteView surroundings);
  Value parse_exactly();
  Value give_up();

  const FilteredRecord* record_ = nullptr;
  std::optional<Verdict> failure_;
  Value value_ = Value::kUnread;
  bool has_undecoded_part_ = false;
  std::string_view source_;                 // of kJson and kExactJson
  simdjson::dom::element root_;             // the same
  const schema::Seeker* seeker_ = nullptr;  // of kSought
  ByteView data_;                           // the same
  std::forward_list<std::string> texts_;
  Error why_undecided_{};

  // These are reused from record to record.
  FilterSchemas schemas_;
  simdjson::dom::parser parser_;
  std::vector<uint8_t> padded_, joined_;
  std::string json_, decoded_;
  std::vector<std::string_view> numbers_;  // of kExactJson: a double in `root_` is an index into these
};

}  // namespace tributary::link
