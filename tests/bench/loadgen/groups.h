// Loads of consumer groups: what is sent over and over, and what must be there before.
#pragma once
#include "group_requests.h"
#include "socket.h"
#include "traffic.h"

namespace tributary::bench {

// Frames in turns, each answer read for its error.
class Rotate : public Traffic {
 public:
  using ReadError = int16_t (*)(ByteView body);
  Rotate(std::vector<Buffer> frames, ReadError read_error)
      : frames_(std::move(frames)), read_error_(read_error) {}
  MutableBytes next_frame() override { return frames_[turn_++ % frames_.size()]; }
  void answered(ByteView body, Totals& totals) override;

 private:
  std::vector<Buffer> frames_;
  ReadError read_error_;
  size_t turn_ = 0;
};

// "group-7"
std::string group_name(int index);
// Returns once the broker has a coordinator for each of the first `groups` groups.
void await_coordinator(const Address& address, int groups);

// Commits of connection `index`, for a group of its own.
std::unique_ptr<Traffic> commits(const std::string& topic, int32_t partitions, int index);
// What the same group has committed; commits it first.
std::unique_ptr<Traffic> offset_fetches(const Address& address, const std::string& topic, int32_t partitions,
                                        int index);
// The commits of groups [first, last), each group once.
std::unique_ptr<Traffic> fill(const std::string& topic, int32_t partitions, int first, int last);
// Heartbeats of groups [first, last), in turns; each gets its one member first.
std::unique_ptr<Traffic> heartbeats(const Address& address, int first, int last);

// One group of `members`, all of which join and sync again, `rounds` times.
struct RebalanceFacts {
  double seconds = 0;
  uint64_t rounds = 0;
};
RebalanceFacts rebalance(const Address& address, int members, uint64_t rounds);

// Tries every millisecond until the last group of fill() has its offsets; when that was.
uint64_t first_offset_fetch(const Address& address, const std::string& topic, int32_t partitions, int groups,
                            double seconds);

}  // namespace tributary::bench
