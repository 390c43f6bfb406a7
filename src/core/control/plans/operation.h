// Common parts of the controller's operations. An operation is a pure function of the image and the request.
// It returns the response and the records to commit; nothing changes before they are committed.
#pragma once
#include <map>
#include <string>

#include "image/record_codec.h"
#include "tributary/base/random.h"
#include "tributary/config/values.h"
#include "tributary/control/image.h"
#include "tributary/wire/arena.h"
#include "tributary/wire/error_code.h"

namespace tributary::control {

// What a broker has told about its log directories.
struct DiskUse {
  int64_t bytes = 0;             // of its logs
  uint64_t inodes = UINT64_MAX;  // free ones and those of its logs, see count_inodes()
  std::vector<Uuid> full_directories = {};
  int64_t capacity = 0, free = 0;  // the bytes of their file systems; 0: it has not told
};
inline const std::map<NodeId, DiskUse> kNoDisks;

struct OperationContext {
  const Image& image;
  const config::Values& values;
  NodeId node;
  std::span<const Uuid> log_directories;
  Random& random;
  wire::Arena& arena;
  const std::map<NodeId, DiskUse>& disks = kNoDisks;  // Apache Kafka's brokers do not tell theirs
  bool one_node = false;                              // the cluster cannot have replicas on other nodes
};

// The error for the client. Code and text are Kafka's.
struct ApiFault {
  wire::ErrorCode code;
  std::optional<std::string> message;
};
template <typename T>
using Checked = tl::expected<T, ApiFault>;

inline tl::unexpected<ApiFault> refuse(wire::ErrorCode code,
                                       std::optional<std::string> message = std::nullopt) {
  return tl::unexpected(ApiFault{code, std::move(message)});
}

template <typename Response>
struct Planned {
  Response response;
  RecordList records;
};

// Limits for one request, so that its batch stays far below the size limit.
inline constexpr size_t kMaxRecordsPerOperation = 10'000;
inline constexpr int64_t kMaxPartitionsPerRequest = 10'000;

// Sets the error code and message of one item of a response. The message lives in the arena.
template <typename Item>
void set_fault(Item& item, ApiFault fault, wire::Arena& arena) {
  item.error_code = fault.code;
  item.error_message = std::nullopt;
  if (fault.message) item.error_message = arena.keep(std::move(*fault.message));
}

template <typename Item>
void set_success(Item& item) {
  item.error_code = wire::ErrorCode::kNone;
  item.error_message = std::nullopt;
}

}  // namespace tributary::control

#define TRIBUTARY_TRY_API(expression)                                        \
  do {                                                                       \
    if (auto tributary_check = (expression); !tributary_check)               \
      return ::tl::unexpected<ApiFault>(std::move(tributary_check).error()); \
  } while (false)
