// What JSON makes of Avro's simple values.
#pragma once
#include "input.h"
#include "tributary/schema/seeker.h"

namespace tributary::schema::avro {

// Replaces what is not UTF-8 by U+FFFD. The result is `text`, or a new element of `texts`.
std::string_view as_utf8(std::string_view text, std::forward_list<std::string>& texts);

// A decimal is a number with all its digits. Bytes are a string with a character for each. A number that JSON
// lacks is the string NaN, Infinity or -Infinity.
void append_scalar(const Node& type, const Scalar& value, std::string& out);
// Returns what a reader of that JSON finds.
FieldValue value_of(const Node& type, const Scalar& value, std::forward_list<std::string>& texts);

}  // namespace tributary::schema::avro
