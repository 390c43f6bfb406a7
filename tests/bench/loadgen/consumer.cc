#include "consumer.h"

#include <algorithm>
#include <utility>

namespace tributary::bench {

Consumer::Consumer(Loop& loop, const Address& address, ConsumeOptions options, Totals& totals)
    : connection_(loop, address, 2 << 20),
      options_(std::move(options)),
      totals_(totals),
      targets_(options_.targets),
      named_(targets_.size()),
      ends_(targets_.size(), INT64_MAX),
      session_{0, options_.has_session ? 0 : -1} {
  connection_.on_frame([this](int32_t, ByteView body) { answer(body); });
}

bool Consumer::done() const {
  return finished_ ||
         (options_.sent != nullptr && records_ >= options_.sent->records && options_.ends_at_end());
}

std::vector<FetchTarget> Consumer::changed_targets() {
  std::vector<FetchTarget> changed;
  for (size_t i = 0; i < targets_.size(); ++i) {
    if (std::exchange(named_[i], targets_[i].offset) != targets_[i].offset || session_.id == 0)
      changed.push_back(targets_[i]);
  }
  return changed;
}

bool Consumer::is_at_end() const {
  return std::ranges::equal(targets_, ends_, std::greater_equal(), &FetchTarget::offset);
}

void Consumer::fetch(uint64_t now) {
  Buffer frame = fetch_request(changed_targets(), options_.limits, session_);
  stamp(frame, fetches_++);
  asked_ = now;
  last_round_ =
      options_.ends_at_end();  // asked before the answer is made: it then covers all that was written
  connection_.send(frame);
}

void Consumer::answer(ByteView body) {
  uint64_t now = now_ns();
  totals_.latency.add(now - asked_);
  bool verify = totals_.requests++ % 1000 == 0;
  session_.id = read_fetch_answer(body, [&](const FetchedPartition& fetched) { take(fetched, verify); });
  if (session_.id != 0) ++session_.epoch;
  const bool at_end = is_at_end();
  if (bytes_ >= options_.bytes || (at_end && last_round_)) {
    finished_ = true;
    return;
  }
  if (at_end && options_.bytes != UINT64_MAX)
    for (FetchTarget& target : targets_) target.offset = 0;
  fetch(now);
}

size_t Consumer::index_of(const FetchedPartition& fetched) const {
  for (size_t i = 0; i < targets_.size(); ++i)
    if (targets_[i].partition.partition == fetched.partition && targets_[i].partition.topic == fetched.topic)
      return i;
  die("an answer for a partition not asked for");
}

void Consumer::take(const FetchedPartition& fetched, bool verify) {
  if (fetched.error != 0) die("Fetch: partition error " + std::to_string(fetched.error));
  const size_t index = index_of(fetched);
  FetchTarget& mine = targets_[index];
  if (verify) verify_batches(fetched.records);
  BatchSpan span = walk_batches(fetched.records);
  if (span.next_offset >= 0) {
    if (span.next_offset <= mine.offset) die("Fetch: no progress");
    mine.offset = span.next_offset;
  }
  totals_.records += uint64_t(span.records);
  records_ += uint64_t(span.records);
  totals_.bytes += fetched.records.size();
  bytes_ += fetched.records.size();
  ends_[index] = fetched.high_watermark;
}

}  // namespace tributary::bench
