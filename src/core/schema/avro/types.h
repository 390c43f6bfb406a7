// The types of an Avro schema. They point to each other, also in circles and into referenced schemas.
#pragma once
#include <deque>
#include <map>
#include <optional>

#include "json_tree.h"
#include "tributary/formats/value_schema.h"

namespace tributary::schema::avro {

using Kind = formats::ValueSchema::Kind;
using Logical = formats::ValueSchema::Logical;
using formats::kKindNames;

// A longer decimal counts as its underlying type, because no reader of JSON takes it for a number.
inline constexpr int32_t kMostDecimalDigits = 300;
inline constexpr int32_t kLongestDecimal = 127;  // bytes

struct Name {
  std::string space;
  std::string simple;

  std::string full() const { return space.empty() ? simple : space + '.' + simple; }
  auto operator<=>(const Name&) const = default;
};

struct Node;

struct Field {
  const Node* type = nullptr;
  std::string name;
  std::optional<std::string> doc;
  std::optional<JsonTree> default_value;
  std::string order;  // empty: ascending
  std::vector<std::string> aliases;
  std::vector<JsonTree> properties;
};

struct Node {
  Kind kind = Kind::kRecord;
  Logical logical = Logical::kNone;
  int32_t size = 0;  // as in formats::ValueSchema::Type
  int32_t precision = 0;
  int32_t scale = 0;
  std::string unit;                   // the logical type that it declares, even if that is unknown or invalid
  const Node* items = nullptr;        // of an array or a map
  std::vector<const Node*> branches;  // of a union
  std::vector<bool> is_wrapped;       // by branch: JSON names it, as it looks like another
  std::vector<Field> fields;
  std::vector<std::string> symbols;
  std::map<std::string, size_t, std::less<>> places;  // of the fields or symbols
  std::optional<std::string> default_symbol;
  bool is_error = false;        // a record of a protocol
  const Node* outer = nullptr;  // of a record: the one within which it is defined
  Name name;
  std::optional<std::string> doc;
  std::vector<Name> aliases;
  std::vector<JsonTree> properties;

  bool is_named() const { return !name.simple.empty(); }
  // No two branches of a union have the same.
  std::string label() const { return is_named() ? name.full() : std::string(name_of(kind)); }
};

// By their full names.
using NamedTypes = std::map<std::string, const Node*, std::less<>>;

struct Types {
  std::deque<Node> nodes;
  NamedTypes named;  // without those of referenced schemas
  const Node* root = nullptr;
};

}  // namespace tributary::schema::avro
