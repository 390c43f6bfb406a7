// Prints Avro schemas.
#pragma once
#include "types.h"

namespace tributary::schema::avro {

enum class Style : uint8_t {
  kJava,        // as Schema.toString() of Apache Avro's Java library
  kNormalized,  // with full names, and with properties and aliases sorted
};

// A named type is defined where it is first used, unless it is among `known`.
std::string print_types(const Node& root, Style style, const NamedTypes& known = {});

// Fails if the text would have more than `deepest` levels. References and names that are used before
// their definition can make it deeper than what was parsed.
Status check_depth(const Node& root, size_t deepest);

// Docs and aliases do not count, and the named types within are only compared by their names.
bool is_same_definition(const Node& a, const Node& b);

// For a message: long, record shop.Order, [null, string].
std::string describe(const Node& type);

}  // namespace tributary::schema::avro
