// Why a request of the newer group protocols is refused: an error code, and a message for the user.
#pragma once
#include <string>

#include "tributary/base/result.h"
#include "tributary/wire/error_code.h"

namespace tributary::group {

using wire::ErrorCode;

struct Refusal {
  ErrorCode code;
  std::string message;
};
template <typename T>
using Checked = tl::expected<T, Refusal>;

// Messages quote names, which may be as long as a whole string on the wire.
inline std::string shortened(std::string message) {
  constexpr size_t kLongest = 2000;
  if (message.size() > kLongest) message.resize(kLongest);
  return message;
}
inline tl::unexpected<Refusal> refusal(ErrorCode code, std::string message = {}) {
  return tl::unexpected(Refusal{code, shortened(std::move(message))});
}
inline tl::unexpected<Refusal> invalid_request(std::string message) {
  return refusal(ErrorCode::kInvalidRequest, std::move(message));
}

#define TRIBUTARY_CHECKED(expression)                                                           \
  do {                                                                                          \
    if (const auto& checked = (expression); !checked) return ::tl::unexpected(checked.error()); \
  } while (false)

}  // namespace tributary::group
