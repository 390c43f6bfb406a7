// A compiled filter: a tree of conditions on a record's fields.
#pragma once
#include <re2/re2.h>

#include <memory>
#include <optional>
#include <string>
#include <unordered_set>
#include <vector>

#include "filter_value.h"

namespace tributary::link {

enum class Source { kConstant, kKey, kValue, kHeader, kJson, kTimestamp, kPartition, kOffset };

struct Operand {
  Source source = Source::kConstant;
  std::string name;                              // of a header, a JSON pointer, or the text of a constant
  FilterValue constant;                          // for a text or a long number, see `name`
  std::optional<std::vector<std::string>> path;  // the steps of the pointer; null if an escape is invalid

  bool is_read_as_number = false;

  bool is_field() const { return source == Source::kJson; }
  bool is_text_constant() const {
    return source == Source::kConstant && std::holds_alternative<std::string_view>(constant);
  }
};

enum class Test {
  kAny,    // `parts`: or
  kAll,    // `parts`: and
  kNot,    // the only one in `parts`
  kHolds,  // `left` is true
  kEqual,
  kNotEqual,
  kLess,
  kLessEqual,
  kGreater,
  kGreaterEqual,
  kOneOf,  // of `others`
  kMatches,
  kStartsWith,
  kExists,
  kSample,
  kContains,       // the text `right`, which `regex` matches, somewhere in the record
  kFieldContains,  // the same in `left`
};

// Finds a value among many constants in constant time. It points into them.
struct ConstantIndex {
  std::unordered_set<std::string_view> texts;
  std::unordered_set<int64_t> wholes;
  bool has_other_numbers = false;

  // Returns null if only a comparison with each constant can tell.
  std::optional<bool> has(const FilterValue& value) const {
    if (const auto* text = std::get_if<std::string_view>(&value)) return texts.contains(*text);
    const auto* whole = std::get_if<int64_t>(&value);
    if (whole != nullptr && !has_other_numbers) return wholes.contains(*whole);
    return is_there(value) ? std::nullopt : std::optional(false);
  }
};

struct Condition {
  Test test = Test::kHolds;
  std::vector<Condition> parts;
  Operand left;
  Operand right;
  std::vector<Operand> others;
  std::unique_ptr<const ConstantIndex> index;  // of `others`, if they are many
  std::unique_ptr<const re2::RE2> regex;
  uint64_t one_in = 1;
  bool may_be_escaped = false;  // the sought text has characters that writers of JSON may escape
  bool may_be_number = false;   // it may be a number that a record has in binary
};

struct FilterProgram {
  Condition root;
};

}  // namespace tributary::link
