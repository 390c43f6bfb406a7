// What the share coordinator stores for one share group and one partition (KIP-932), and what others ask it.
// Plain values.
#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/base/uuid.h"
#include "tributary/wire/error_code.h"

namespace tributary::share {

struct Key {
  std::string group;
  Uuid topic;
  int32_t partition = 0;

  // GROUP:TOPIC-ID:PARTITION. Its hash chooses the coordinator.
  std::string text() const;
  static std::optional<Key> parse(std::string_view text);
  auto operator<=>(const Key&) const = default;
};

// The numbers are those in the records. kAcquired is never stored.
enum class RecordState : int8_t { kAvailable, kAcquired, kAcknowledged, kArchiving, kArchived };

struct StateBatch {
  Offset first = 0, last = 0;
  RecordState state = RecordState::kAvailable;
  int16_t deliveries = 0;
  bool operator==(const StateBatch&) const = default;
};

inline constexpr Offset kUndecided = -1;

struct State {
  int32_t state_epoch = 0;
  int32_t leader_epoch = -1;
  Offset start = kUndecided;
  int32_t finished = -1;                 // records from `start` on; Kafka's DeliveryCompleteCount
  std::vector<StateBatch> batches = {};  // ascending, and without overlaps; there may be holes
  bool operator==(const State&) const = default;
};

// One for each API of the coordinator. The comments name the members of the State that count.
enum class Verb : uint8_t {
  kInitialize,  // state_epoch and start
  kRead,        // leader_epoch, which fences older leaders
  kWrite,       // all; `batches` has only what has changed
  kDelete,
  kSummarize,  // like kRead, but it fences nobody, returns no batches, and finds kUndecided if there is no
               // state
};

struct Command {
  Verb verb = Verb::kRead;
  Key key;
  State state = {};
};

struct Outcome {
  wire::ErrorCode error = wire::ErrorCode::kNone;
  std::string message = {};
  State state = {};  // after kRead and kSummarize
};
using Done = std::function<void(Outcome)>;

// True if the same command may succeed later, because the coordinator could not answer.
bool is_retriable(wire::ErrorCode error);

}  // namespace tributary::share
