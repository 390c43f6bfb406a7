// Records that a log should have and does not. Log::open finds them by comparing the files with the
// checkpoints. A file in the log's directory keeps the finding until the replica has the records again,
// because the next checkpoint would hide it.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "tributary/base/ids.h"

namespace tributary::storage {

inline constexpr std::string_view kLossFile = "missing-records";

struct LogLoss {
  // The numbers are stored, and sent to the controller.
  enum class Kind : int8_t {
    kEnd = 1,   // the log ends too early
    kGap = 2,   // records are missing at the beginning or in the middle
    kDisk = 3,  // the log was on a disk that the broker no longer has, and began again empty
    kCopy = 4,  // the log is in a copy of a running broker's directory, and may lack records
  };

  Kind kind = Kind::kEnd;
  Offset from = 0;       // the first missing offset
  Offset to = 0;         // the offset after the missing ones, as far as it is known
  Offset committed = 0;  // the high watermark that the replica had

  bool is_gap() const { return kind == Kind::kGap; }
  LogLoss without_gap() const { return {Kind::kEnd, from, to, committed}; }
  bool operator==(const LogLoss&) const = default;
};

// For example "offsets 500 to 999 are missing".
std::string describe(const LogLoss& loss);

std::string encode_loss(const LogLoss& loss);
// Returns null if the text is malformed.
std::optional<LogLoss> decode_loss(std::string_view text);

}  // namespace tributary::storage
