// Reads the options --from and --to. docs/reference/cli.md has the forms of a time. A pure function.
#pragma once
#include <optional>
#include <string_view>

#include "tributary/base/ids.h"
#include "tributary/base/result.h"

namespace tributary::ops {

struct TypedSpan {
  std::optional<TimestampMs> from, until;  // null if the text is empty
};
// Fails unless the span begins in the past, and ends after that.
Result<TypedSpan> parse_typed_span(std::string_view from, std::string_view to, TimestampMs now);

}  // namespace tributary::ops
