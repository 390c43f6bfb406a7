// JSON as Avro needs it: members keep their order, numbers keep their digits, and comments are allowed.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/result.h"

namespace tributary::schema::avro {

struct JsonTree {
  enum class Is : uint8_t { kNull, kBoolean, kInteger, kFraction, kString, kArray, kObject };

  Is is = Is::kNull;
  std::string text = {};             // the content of a string, or the literal of another simple value
  std::vector<JsonTree> parts = {};  // of an array or object. Of members with one name, the last one counts.
  std::string key = {};              // of a member

  bool is_number() const { return is == Is::kInteger || is == Is::kFraction; }
  double number() const;  // also of the strings NaN, Infinity and -Infinity
  // These two return null if there is no such member.
  const JsonTree* find(std::string_view name) const;
  const std::string* find_string(std::string_view name) const;
};

// Fails with kInvalidArgument, or with kTooLarge if it has more than `deepest` levels. The message is a
// predicate: "is not JSON".
Result<JsonTree> read_tree(std::string_view text, size_t deepest);

// Appends it as Java's library does.
void append_tree(const JsonTree& json, std::string& out);
// Returns its beginning, for a message.
std::string excerpt_of(const JsonTree& json);

// Appends a string with its quotes. `text` must be UTF-8.
void append_string(std::string_view text, std::string& out);

}  // namespace tributary::schema::avro
