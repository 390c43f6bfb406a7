// A schema or a part of one, in a form that is the same for all drafts. It points into the JSON that it was
// made of. A rule for one kind of value says nothing about other kinds.
#pragma once
#include <map>
#include <set>

#include "tributary/base/json.h"
#include "tributary/schema/schema.h"

namespace tributary::schema::json_schema {

using Json = nlohmann::json;

using Kinds = uint8_t;
inline constexpr Kinds kNull = 1, kBoolean = 2, kInteger = 4, kFraction = 8, kString = 16, kArray = 32,
                       kObject = 64;
inline constexpr Kinds kNumber = kInteger | kFraction, kAnyKind = 127;

Kinds kind_of(const Json& value);
Kinds kinds_named(std::string_view type);  // 0: there is no such type
std::string kinds_text(Kinds kinds);       // "string or null"

// To read or compare so many bytes of a text counts as a step (json/effort.h).
inline constexpr size_t kBytesPerStep = 64;

struct Bound {
  long double value = 0;  // holds every 64-bit integer
  bool is_exclusive = false;
  bool is_upper = false;

  bool admits(long double number) const;
  // Says whether this one admits no more than `other`.
  bool implies(const Bound& other) const;
  std::string text() const;  // "at least 5"
};

long double number_of(const Json& number);
bool is_multiple(long double number, long double factor);

struct Count {
  uint64_t least = 0, most = UINT64_MAX;
  bool operator==(const Count&) const = default;
};

struct Node;
using Nodes = std::vector<const Node*>;
using NamedNodes = std::map<std::string_view, const Node*>;

struct Node {
  uint32_t number = 0;                             // in the order of compiling
  Kinds kinds = kAnyKind;                          // none for the schema `false`
  std::optional<std::vector<const Json*>> values;  // of enum and const, sorted
  bool has_default = false;
  size_t weight = 0;  // the steps that its long names and patterns add to each use

  std::vector<Bound> bounds;
  std::optional<long double> factor;

  Count length;
  std::optional<std::string_view> pattern;

  Count item_count, contained_count = {.least = 1};
  bool has_unique_items = false;
  Nodes first_items;
  const Node *other_items = nullptr, *contains = nullptr, *unevaluated_items = nullptr;

  Count property_count;
  std::set<std::string_view> required;
  std::set<std::pair<std::string_view, std::string_view>> required_with;  // the first demands the second
  NamedNodes properties, pattern_properties, schemas_with;
  const Node *other_properties = nullptr, *property_names = nullptr, *unevaluated_properties = nullptr;

  Nodes all_of, any_of, one_of;  // the targets of references are in `all_of`
  const Node *negated = nullptr, *condition = nullptr, *then = nullptr, *otherwise = nullptr;

  bool lists(const Json& value) const;  // among `values`
  const Node* item(size_t index) const {
    return index < first_items.size() ? first_items[index] : other_items;
  }
  // Returns the schemas that apply to the same value as this one, without `negated`.
  Nodes beside() const;
};

bool is_less(const Json* a, const Json* b);
// Returns the most steps that is_less() takes with this value.
size_t weight_of(const Json& value);

// These return a short text for a message.
std::string shown(const Json& value);
std::string shown_name(std::string_view name);

}  // namespace tributary::schema::json_schema
