// Fetches partitions in a loop over one connection and follows the offsets; the records themselves are looked
// at once in a thousand answers.
#pragma once
#include <functional>
#include <unordered_map>

#include "fetch_answer.h"
#include "sender.h"

namespace tributary::bench {

struct ConsumeOptions {
  std::vector<FetchTarget> targets;  // where it begins
  FetchLimits limits;
  bool has_session =
      false;  // as the Java client does, it then names only the partitions whose offset has changed
  uint64_t bytes = UINT64_MAX;  // to read in all; at the end of the partitions it begins anew at offset 0
  std::function<bool()> ends_at_end;  // whether to stop once everything there is has been read
  // If set, the consumer is at the end when it has as many records, and waits for no empty answer.
  const Totals* sent = nullptr;
};

class Consumer : public Actor {
 public:
  Consumer(Loop& loop, const Address& address, ConsumeOptions options, Totals& totals);

  void begin(uint64_t now) override { fetch(now); }
  bool done() const override;

 private:
  void fetch(uint64_t now);
  void answer(ByteView body);
  void take(const FetchedPartition& fetched, bool verify);
  size_t index_of(const FetchedPartition& fetched) const;
  std::vector<FetchTarget> changed_targets();
  bool is_at_end() const;

  Connection connection_;
  ConsumeOptions options_;
  Totals& totals_;
  std::vector<FetchTarget> targets_;
  std::vector<int64_t> named_, ends_;  // of each target: the offset in the session, and the high watermark
  FetchSession session_;
  uint64_t asked_ = 0;
  int32_t fetches_ = 0;
  uint64_t bytes_ = 0;
  uint64_t records_ = 0;
  bool last_round_ = false;
  bool finished_ = false;
};

}  // namespace tributary::bench
