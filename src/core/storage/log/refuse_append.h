// The error with which the validator or the log refuses a batch.
#pragma once
#include "tributary/storage/log.h"

namespace tributary::storage {

inline tl::unexpected<AppendError> refuse(wire::ErrorCode code, std::string message) {
  return tl::unexpected<AppendError>(AppendError{code, std::move(message), {}});
}

}  // namespace tributary::storage
