// Reads what people type into a search, which is more than the language of links (link/filter.h) allows.
// Pure.
//
//   4711 "not found"              words and phrases that the record must contain; also with AND, OR and NOT
//   order.id = 4711 && key = a    names of JSON fields, constants without quotes, and other spellings
//
// Links do not take this: there, a mistake in a filter must not turn it into a search for words.
#pragma once
#include <string>

#include "tributary/link/filter.h"

namespace tributary::ops {

struct TypedFilter {
  std::string text;  // in the language of links; what was typed, if that is in this language
  link::Filter filter;
};

// Fails with kInvalidArgument, and shows examples.
Result<TypedFilter> parse_typed_filter(std::string_view typed);

}  // namespace tributary::ops
