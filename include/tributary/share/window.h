// The records of one partition that a share group has in flight (KIP-932): who holds them, how often they
// were delivered, and which are finished. Everything below the window is finished, and everything above it is
// new. No IO and no clock. One thread.
//
// A change counts at once. The owner stores what take_changes() returns, one write after the other, and
// answers an acknowledgement when its write is done.
#pragma once
#include <span>
#include <tl/expected.hpp>

#include "tributary/share/state.h"

namespace tributary::share {

enum class Holder : uint64_t {};  // a share session
inline constexpr int64_t kNoLock = INT64_MAX;

enum class AckType : int8_t { kGap, kAccept, kRelease, kReject, kRenew };
struct Ack {
  Offset first = 0, last = 0;
  AckType type = AckType::kAccept;
};

struct Refusal {
  wire::ErrorCode code = wire::ErrorCode::kNone;
  std::string_view message = {};  // a literal
};

// The group's settings, and the time.
struct Terms {
  int32_t delivery_limit = 5;
  int32_t most_locks = 2000;
  bool has_dead_letters = false;
  int64_t locked_until_ms = 0;  // for a lock that begins now
};

// A void one has no records for clients: it is a control batch, empty, or aborted.
struct LogBatch {
  Offset first = 0, last = 0;
  bool is_void = false;
};

struct Wish {
  Holder holder{};
  int32_t records = 0;
  int32_t batch_size = 0;   // cuts the acquired ranges, at the borders of batches
  bool is_exact = false;    // otherwise the last batch is acquired whole (KIP-1206)
  bool has_others = false;  // the response has records of another partition already
};

struct Acquired {
  Offset first = 0, last = 0;
  int16_t deliveries = 0;
  bool operator==(const Acquired&) const = default;
};

struct Acquisition {
  std::vector<Acquired> ranges;
  // It has come to records that have failed several times. These get a response to themselves: if it has
  // acquired them, the response is complete; otherwise they wait for the next one.
  bool met_suspects = false;
};

// Records that wait for their dead letters.
struct Failed {
  Offset first = 0, last = 0;
  int16_t deliveries = 0;
  bool is_rejected = false;  // false also if that is no longer known
  bool operator==(const Failed&) const = default;
};

// Counts the unfinished records of a window.
struct InFlight {
  int64_t locked = 0, awaiting_redelivery = 0, awaiting_dead_letter = 0;
  int16_t most_deliveries = 0;
  Offset most_delivered = -1;  // the first record with that many deliveries
  bool operator==(const InFlight&) const = default;
};

class Window {
 public:
  explicit Window(const State& stored);

  Offset start() const { return start_; }
  Offset end() const { return ranges_.empty() ? start_ : ranges_.back().last + 1; }
  // Returns where the next fetch should read. Null: the window is full, and nothing in it is available.
  std::optional<Offset> next_offset(const Terms& terms) const;
  // `batches` are what a read at `from` has found, which must not be above end(). Offsets between them are
  // archived, like those of void batches.
  Acquisition acquire(Offset from, std::span<const LogBatch> batches, const Wish& wish, const Terms& terms);
  // The log no longer has the records from `first` to `last`. Those that a member holds stay with it.
  void skip(Offset first, Offset last);

  // Applies all or none. They are ascending, and do not overlap.
  tl::expected<void, Refusal> acknowledge(Holder holder, std::span<const Ack> acks, const Terms& terms);
  // Both return the number of records.
  int64_t release(Holder holder, const Terms& terms);
  int64_t expire_locks(int64_t now_ms, const Terms& terms);
  int64_t next_expiry_ms() const;
  InFlight in_flight() const;

  // Returns only records whose state take_changes() has returned.
  std::vector<Failed> awaiting_dead_letters() const;
  // The first record that has reached the delivery limit while there was no dead-letter topic, or -1.
  Offset first_given_up() const { return first_given_up_; }
  void archive(Offset first, Offset last);  // their dead letters are written

  bool has_changes() const { return has_changes_; }
  State take_changes();    // without epochs
  void restore_changes();  // their write has failed, so the next one has the whole window

  void check_invariants() const;

 private:
  struct Range {
    Offset first = 0, last = 0;
    RecordState state = RecordState::kAvailable;
    bool is_changed = false;
    bool is_rejected = false;
    int16_t deliveries = 0;
    // The records that were first acquired together. Redeliveries of failing ones take ever smaller parts of
    // them.
    int32_t origin_size = 0;
    Offset origin = 0;
    Holder holder{};
    int64_t locked_until_ms = kNoLock;

    int64_t size() const { return last - first + 1; }
    bool is_finished() const {
      return state == RecordState::kAcknowledged || state == RecordState::kArchived;
    }
    bool absorb(const Range& next);
  };
  class Acquirer;

  size_t index_of(Offset offset) const;  // of the first range that does not end below it
  size_t split_at(Offset offset);
  std::span<Range> isolate(Offset first, Offset last);
  void change(Range& range, RecordState state);
  void give_back(Range& range, const Terms& terms);
  void apply(Range& range, AckType type, const Terms& terms);
  tl::expected<void, Refusal> check(Holder holder, const Ack& ack) const;
  template <typename Predicate>
  int64_t give_back_if(const Terms& terms, Predicate is_meant);
  void advance_start();
  void tidy();

  Offset start_;
  std::vector<Range> ranges_;  // from start_ on, without holes; neighbours that are alike are one
  bool has_changes_ = false;
  Offset first_given_up_ = -1;
};

}  // namespace tributary::share
