// What the coordinators of transactions and of share groups answer if they cannot write.
#pragma once
#include "tributary/wire/error_code.h"

namespace tributary::coordinator {

inline wire::ErrorCode append_error_for_client(wire::ErrorCode error) {
  using enum wire::ErrorCode;
  switch (error) {
    case kNotLeaderOrFollower:
    case kKafkaStorageError:
      return kNotCoordinator;
    case kMessageTooLarge:
    case kRecordListTooLarge:
      return kUnknownServerError;
    default:
      return kCoordinatorNotAvailable;
  }
}

}  // namespace tributary::coordinator
